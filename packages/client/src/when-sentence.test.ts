import { LIMITS, timeOfDay } from "@parley/protocol";
import * as fc from "fast-check";
import { afterAll, beforeEach, describe, expect, test, vi } from "vitest";
import { localStamp, readReminder, readScheduledMessage, reminderOf } from "./when.ts";
import { TIME_FORMS } from "./when-languages.ts";

/** A Thursday, at 12:17 in Berlin. */
const NOW_MS = Date.parse("2026-12-31T11:17Z");
const FREQUENCIES = ["", "daily", "weekdays", "weekly", "monthly"];

beforeEach(() => void vi.stubEnv("TZ", "Europe/Berlin"));
afterAll(() => void vi.unstubAllEnvs());

const stamp = (ms: number) => localStamp(ms).slice(5).replace("T", " ");

function read(line: string, language = "en"): string {
  const { when, repeat, text, unread } = readReminder(line, NOW_MS, language);
  if (when.kind !== "at") return unread.length > 0 ? `asks: ${unread.join(" + ")}` : when.kind;
  const other = when.otherAtMs === undefined ? "" : ` or ${stamp(when.otherAtMs)}`;
  if (repeat === undefined) return `${stamp(when.atMs)}${other} | ${text}`;
  const { frequency, daysOfWeek, dayOfMonth, minute } = repeat;
  const parts = [FREQUENCIES[frequency], ...daysOfWeek, dayOfMonth, timeOfDay(minute)];
  return `${parts.filter(Boolean).join(" ")}${other} | ${text}`;
}

const EXAMPLES = {
  en: `
    me in 10 minutes to call Tom → 12-31 12:27 | call Tom
    friday call Ann at 4pm → 01-01 16:00 | call Ann
    me to file taxes 3 April at 10am → 04-03 10:00 | file taxes
    me to call Ann day after tomorrow → 01-02 09:00 | call Ann
    me to send the report every friday at 4pm → weekly 5 16:00 | send the report
    me every Monday at 9am to send the report → weekly 1 09:00 | send the report
    every thursday and monday at noon lunch → weekly 1 4 12:00 | lunch
    every weekday at 9:30 stand up → weekdays 09:30 | stand up
    every month on the 31st pay → monthly 31 09:00 | pay
    pay on the 1st of every month → monthly 1 09:00 | pay
    every day at 3 tea → daily 03:00 or 12-31 15:00 | tea
    every month on the 32nd pay → asks: every month on the 32nd
    every other friday at 4pm pay → asks: every other friday at 4pm
    stand up on workdays at 9am → weekdays 09:00 | stand up
    stand up M-F at 9am → asks: M-F at 9am
    plan every sprint at 9am → asks: every sprint at 9am
    pay alternate fridays at 9am → asks: alternate fridays at 9am
    every day at 9am EET sync → asks: every day at 9am EET
    call tommorow at 3pm → asks: tommorow at 3pm
    call on wendesday at 3pm → asks: on wendesday at 3pm
    every 2 weeks pay → asks: every 2 weeks
    9am drink every hour → asks: every hour
    every day at 9 run until friday → asks: until friday
    call Ann fri at 4pm → asks: fri at 4pm
    tomorrow half past 3 tea → asks: tomorrow half past 3
    tomorrow 10 dentist → 01-01 10:00 | dentist
    tomorrow at 10 to 3 tea → asks: tomorrow at 10 to 3
    pay 4/5 at 10am → asks: 4/5 at 10am
    join the daily at 9am → asks: the daily at 9am
    send the Monday report → asks: the Monday
    20m prepare the talk at 4pm → asks: at 4pm
    20m "prepare the talk at 4pm" → 12-31 12:37 | prepare the talk at 4pm
    20m "Dune" → 12-31 12:37 | "Dune"
    in 1h a second opinion → 12-31 13:17 | a second opinion
    in 1h about the sun cream → 12-31 13:17 | about the sun cream
    1h check every server, it may fail → 12-31 13:17 | check every server, it may fail
    1h ask @april in #daily: https://a.org/4/5 → 12-31 13:17 | ask @april in #daily: https://a.org/4/5
    tomorrow #12 → 01-01 09:00 | #12
    2020-01-01 Too late → past
    water the fern → unknown
    tomorrow call Bob around 3 → asks: around 3
    tomorrow call Bob @3pm → asks: @3pm
    tomorrow call Bob after lunch → asks: after lunch
    at 10am pay rent by the 1st → asks: by the 1st
    in an hour and a half tea → asks: an hour and a half
    tonight at 1 bins → asks: tonight at 1
    tonight at 1am bins → asks: tonight at 1am
    bins tonight at midnight → asks: tonight at midnight
    tonight at 8 bins → 12-31 20:00 | bins
    tomorrow at midnight deploy → asks: tomorrow at midnight
    friday Jan 12 at 9 talk → asks: friday Jan 12 at 9
    tuesday Jan 12 at 9 talk → 01-12 09:00 | talk
    monday 9am London time sync → asks: monday 9am London time
    every monday at 9am PT sync → asks: every monday at 9am PT
    every monday-friday at 9 run → asks: every monday-friday at 9
    pills twice daily → asks: twice daily
    20m tea time → 12-31 12:37 | tea time
    tomorrow dentist 1415 → asks: 1415
    tomorrow roughly eleven call → asks: eleven
    tomorrow at dusk walk → asks: tomorrow at dusk
    cancel the 25th or so at 10am → asks: 25th
    tomorrow "buy 2 cables" → 01-01 09:00 | buy 2 cables
    tomorrow at 10 buy 2 cables → 01-01 10:00 | buy 2 cables
    20m buy 2 cables → 12-31 12:37 | buy 2 cables
    tomorrow ship Q3 fix 481 as 1.2.3 → 01-01 09:00 | ship Q3 fix 481 as 1.2.3`,
  de: `
    morgen um halb 8 Zug → 01-01 07:30 | Zug
    morgen um halb drei Zug → 01-01 02:30 or 01-01 14:30 | Zug
    am 12.01. um 14 Uhr Termin → 01-12 14:00 | Termin
    am 15.1. Miete → 01-15 09:00 | Miete
    2h so schnell wie möglich anrufen → 12-31 14:17 | so schnell wie möglich anrufen
    Anna übermorgen um 8 Uhr abends anrufen → 01-02 20:00 | Anna anrufen
    in 10 Minuten Tee → 12-31 12:27 | Tee
    in drei Tagen um 10 Tee → 01-03 10:00 | Tee
    15:00 am Bahnhof sein → 12-31 15:00 | am Bahnhof sein
    tomorrow at 9am Tee → 01-01 09:00 | Tee
    jeden Montag um 9 Bericht → weekly 1 09:00 | Bericht
    jeden Monat am 31. Miete → monthly 31 09:00 | Miete
    14-tägig montags um 9 Bericht → asks: 14-tägig montags um 9
    immer Montag um 9 Bericht → asks: immer Montag um 9
    am 31.2. Miete → invalid
    Montag, 12.1. Termin → asks: Montag, 12.1.
    jeden zweiten Montag Bericht → asks: jeden zweiten Montag
    morgen viertel nach 8 Zug → asks: morgen viertel nach 8
    15:00 Tee nächste Woche → asks: nächste Woche
    morgen zehn vor acht Zug → asks: morgen zehn vor
    um 10 Uhr 2. Mahnung → asks: um 10 Uhr 2.
    morgen 14.30 Zahnarzt → asks: morgen 14.30
    morgen Zahnarzt 14.30 → asks: 14.30
    Fr. 13 Uhr Kantine → asks: Fr. 13 Uhr
    Steuer 31.5 abgeben um 10 Uhr → asks: 31.5
    Anna um 15 Uhr anrufen → 12-31 15:00 | Anna anrufen`,
  es: `
    pasado mañana llamar a Ana → 01-02 09:00 | llamar a Ana
    mañana a las 8 de la tarde cena → 01-01 20:00 | cena
    manana a las 8 de la noche cena → 01-01 20:00 | cena
    mañana por la mañana té → 01-01 09:00 | té
    el 3 de abril a las diez y media té → 04-03 10:30 | té
    mañana a las 8 p. m. cena → 01-01 20:00 | cena
    a las 9 todos los días hábiles té → weekdays 09:00 | té
    en 10 minutos té → 12-31 12:27 | té
    cada lunes a las 9 informe → weekly 1 09:00 | informe
    mañana a las 2 de la noche té → asks: mañana a las 2 de la noche
    a las 8 menos cuarto té → asks: a las 8 menos cuarto
    mañana a las 9 y diez té → asks: mañana a las 9 y diez
    el sábado partido 19.00 → asks: 19.00
    mñn a las 12 pagar → asks: mñn a las 12
    pagar a las 15 → 12-31 15:00 | pagar`,
  fr: `
    15h appeler Anne → 12-31 15:00 or 01-01 03:17 | appeler Anne
    à 15h appeler Anne → 12-31 15:00 | appeler Anne
    après-demain 10h dentiste → 01-02 10:00 | dentiste
    le 1er avril à 8h30 du soir thé → 04-01 20:30 | thé
    dans 10 minutes appeler mon père → 12-31 12:27 | appeler mon père
    tous les lundis à 9h rapport → weekly 1 09:00 | rapport
    in 8h thé → 12-31 20:17 | thé
    à 9h tous les jours ouvrables thé → asks: à 9h tous les jours ouvrables
    demain soir thé → asks: demain soir
    à dix-sept heures thé → asks: à dix-sept heures`,
  "pt-BR": `
    depois de amanhã ligar → 01-02 09:00 | ligar
    amanhã às 15h ligar → 01-01 15:00 | ligar
    em 10 minutos chá → 12-31 12:27 | chá
    em 1h30 chá → asks: em 1h30
    na sexta-feira ao meio-dia chá → 01-01 12:00 | chá
    toda segunda às 9h relatório → weekly 1 09:00 | relatório
    15:00 chá semana que vem → asks: semana que vem
    amanhã às 14hrs ligar → 01-01 14:00 | ligar`,
  pl: `
    15:00 jutro zadzwonić → 01-01 15:00 | zadzwonić
    w środę o 8 wieczorem kino → 01-06 20:00 | kino
    3 kwietnia podatki → 04-03 09:00 | podatki
    za 10 minut herbata → 12-31 12:27 | herbata
    o 9 każdego dnia roboczego raport → weekdays 09:00 | raport
    za godzinę herbata → 12-31 13:17 | herbata
    co poniedziałek o 9 raport → weekly 1 09:00 | raport
    w przyszły piątek kino → asks: w przyszły piątek
    jutro godz. 15 kino → asks: jutro godz. 15`,
  ar: `
    غدًا الساعة ٣ مساءً اجتماع → 01-01 15:00 | اجتماع
    بعد غد اجتماع → 01-02 09:00 | اجتماع
    بعد 10 دقائق شاي → 12-31 12:27 | شاي
    كل يوم الساعة 9 تقرير → daily 09:00 | تقرير
    غدا الساعة 8 إلا ربع شاي → asks: غدا الساعة 8 إلا ربع
    بعد ساعة ونص شاي → asks: بعد ساعة ونص`,
  ja: `
    30分後 お茶 → 12-31 12:47 | お茶
    明日の15時に資料を送る → 01-01 15:00 | 資料を送る
    明後日 10時 歯医者 → 01-02 10:00 | 歯医者
    １５：００　明日　会議 → 01-01 15:00 | 会議
    4月3日午後3時半に日報 → 04-03 15:30 | 日報
    毎週月曜9時 会議 → weekly 1 09:00 | 会議
    来週の月曜 会議 → asks: 来週の月曜
    3日以内に返信 → asks: 3日以内に`,
  "zh-Hans": `
    明天下午 开会 → asks: 明天下午
    明天下午三点开会 → 01-01 15:00 | 开会
    后天十一点半开会 → 01-02 11:30 | 开会
    10分钟后喝茶 → 12-31 12:27 | 喝茶
    每周一9点开会 → weekly 1 09:00 | 开会
    每月31号交房租 → monthly 31 09:00 | 交房租
    双周一9点开会 → asks: 双周一9点
    下周一9点开会 → asks: 下周一9点
    明天八点零五开会 → asks: 明天八点零五
    明天10点过5分抢票 → asks: 明天10点过5
    提醒我下午3点开会 → 12-31 15:00 | 开会`,
};

describe.each(Object.entries(EXAMPLES))("in %s", (language, examples) => {
  const rows = examples
    .trim()
    .split(/\n */)
    .map((row) => row.split(" → "));
  const lines = rows.map(([line = ""]) => line);

  test.each(rows)("%s is %s", (line = "", expected = "") => {
    expect(read(line, language)).toBe(expected);
  });

  test("a further day in the text is never ignored", async () => {
    const date = fc.nat(365).map((days) => days * 86_400_000);
    const relative = new Intl.RelativeTimeFormat(language, { numeric: "auto" });
    const day = fc.oneof(
      date.map(new Intl.DateTimeFormat(language, { weekday: "long" }).format),
      date.map(new Intl.DateTimeFormat(language, { day: "numeric", month: "long" }).format),
      fc
        .tuple(fc.integer({ min: -1, max: 12 }), fc.constantFrom("day", "week", "month"))
        .map(([count, unit]) => relative.format(count, unit)),
    );
    const timed = lines.filter((line) => read(line, language).includes("|"));
    await fc.assert(
      fc.property(fc.constantFrom(...timed), day, (line, words) => {
        expect(read(`${line} xx ${words} yy`, language)).toMatch(/^asks: /);
      }),
      { seed: 1, numRuns: 150 },
    );
  });

  test("any words give a time that the servers take, or lose nothing", async () => {
    const known = fc.constantFrom(...lines.flatMap((line) => line.split(" ")));
    const word = fc.oneof(
      known,
      known,
      known,
      fc.nat(99).map(String),
      fc.string({ unit: "binary" }),
    );
    await fc.assert(
      fc.property(fc.array(word, { maxLength: 6 }), fc.constantFrom(" ", ""), (words, gap) => {
        const { when, text, unread } = readReminder(`${words.join(gap)} xx`, NOW_MS, language);
        expect(text).toMatch(/xx$/);
        for (const part of unread) expect(text).toContain(part);
        if (when.kind !== "at") return;
        expect(unread).toEqual([]);
        expect(when.atMs).toBeGreaterThan(NOW_MS);
        expect(when.atMs).toBeLessThanOrEqual(NOW_MS + LIMITS.laterMsMax);
      }),
      { seed: 1, numRuns: 300 },
    );
  });
});

test("each language has examples, and any other is read as English", () => {
  expect(Object.keys(EXAMPLES).map((tag) => tag.slice(0, 2))).toEqual(Object.keys(TIME_FORMS));
  expect(read("20m thee", "nl")).toBe("12-31 12:37 | thee");
});

test.each([
  ["Asia/Shanghai", "12-31 23:00 or 01-01 09:00"],
  ["America/Chicago", "12-31 09:00"],
  ["Europe/Berlin", "12-31 16:00"],
])("in %s, 9am CST is %s", (zone, expected) => {
  vi.stubEnv("TZ", zone);
  expect(read("9am CST 开会", "zh-Hans")).toBe(`${expected} | 开会`);
});

test.each([
  ["@ben tomorrow at 10am to sign", "other"],
  ["#sales tomorrow sign", "other"],
  ["@room tomorrow sign", "room"],
  ["#12 tomorrow", "me"],
  ["tomorrow ask @ben", "me"],
])("%j is for %s", (line, target) => {
  expect(readReminder(line, NOW_MS).target).toBe(target);
});

test.each([
  ["monday 9:00 Good morning, see you on Friday", "at", "Good morning, see you on Friday"],
  ["4pm every friday Hello", "unknown", "4pm every friday Hello"],
  ['tomorrow "Morning all"', "at", "Morning all"],
])("the time of the message %j is %s", (line, kind, text) => {
  expect(readScheduledMessage(line, NOW_MS)).toMatchObject({ when: { kind }, text });
});

test.each([
  ["me to file taxes 3 April at 10am", "04-03 10:00"],
  ["me to call Ann day after tomorrow", "01-02 09:00"],
  ["me to send the report every friday at 4pm", "unknown"],
  ["me to prepare Black Friday at 4pm", "12-31 16:00"],
  ["me to send Engineering Weekly at 4pm", "12-31 16:00"],
  ["me to watch The Day After tomorrow", "01-01 09:00"],
  ["me to book a table for 3 April at 4pm", "12-31 16:00"],
  ["me to check backup 2026-12-30 at 4pm", "12-31 16:00"],
  ["me to plan 3 April in 2 hours", "12-31 14:17"],
  ["plan for monday at 4pm", "12-31 16:00"],
  ["me to move the meeting to friday at 4pm", "12-31 16:00"],
  ["me to plan monday on friday", "01-01 09:00"],
  ["me tomorrow to plan friday at 4pm", "01-01 16:00"],
  ["1h read the daily report", "12-31 13:17"],
  ["friday prepare monday's talk at 4pm", "01-01 16:00"],
  ["10am daily at 4pm", "01-01 10:00"],
])("for a program, %j is %s", (line, expected) => {
  const { when } = reminderOf(line, NOW_MS);
  expect(when.kind === "at" ? stamp(when.atMs) : when.kind).toBe(expected);
});
