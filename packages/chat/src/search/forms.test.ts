import * as fc from "fast-check";
import { expect, test } from "vitest";
import { withForms } from "./forms.ts";
import { findPhrases, lookupsOf, type Phrase } from "./phrases.ts";
import { find, invert } from "./postings.ts";
import { indexedForm, wordsOf } from "./words.ts";

const phraseOf = (typed: string, tags: string) =>
  withForms({ words: wordsOf(typed), isBegun: false, typed }, tags);

/** Whether the index, and the scan of what it lacks, would both offer the text. */
function isCandidate(phrase: Phrase, text: string): boolean {
  const indexed = indexedForm(text);
  const buckets = invert(new Map([[0, indexed]]), Buffer.byteLength(indexed));
  const isListed = lookupsOf(phrase).every((lookups) => {
    const ids = [];
    for (const lookup of lookups) {
      for (const bucket of buckets.filter((_, at) => lookup.isInner || at === lookup.bucket))
        find(bucket, 0, lookup, (id) => ids.push(id));
    }
    return ids.length > 0;
  });
  const outline = new RegExp((phrase.forms?.outline ?? "").replace(/ +/g, ".*"), "i");
  return isListed && (/[^ -~]/.test(text) || outline.test(text.replace(/['-]/g, "")));
}

test.for([
  ["en", "invoices", "invoice invoiced invoicing", "voice invoke"],
  ["en", "company", "companies company's", "companion"],
  ["en", "hope", "hoping hoped", "hopping"],
  ["en", "port", "ports", "report portable"],
  ["en", "e-mails", "e-mail e-mailed emails", "mail"],
  ["en", "wifi", "Wi-Fi Wi\u2011Fi wifi", "wi.fi"],
  ["en", "Wi-Fi", "wifi wi.fi", "fi"],
  ["en", "oreilly", "O'Reilly-Verlag", "reilly"],
  ["en", "20260131", "20260131", "2026-01-31"],
  ["en", "Mueller", "Müller MÜLLER Mu\u0308ller", "Muller"],
  ["en", "Müller", "Mueller Muller", "Miller"],
  ["en", "poet", "poets", "pot"],
  ["en", "Rechnung", "Kundenrechnungen", "Rechner"],
  ["de-CH", "Rechnungen", "Rechnung Rechnungsnummer Kundenrechnungsnummer", "Berechnung"],
  ["de", "Vertrag", "Verträge Vertraege Mietverträgen Vertragsende", "Vortrag"],
  ["de", "Häuser", "Haus Haeuser Krankenhaus", "Hase"],
  ["de", "Steuerpruefung", "Steuerprüfungen", "Steuer"],
  ["de", "Kraftfahrzeughaftpflichtversicherung", "Kraftfahrzeughaftpflichtversicherungen", "Kraft"],
  ["de", "Rat", "Rates", "Apparat"],
  ["es", "reunion", "reuniones reunión", "región"],
  ["es", "pagar", "pagó pagaría pagarán pagados", "página"],
  ["fr", "réserver", "réservées reservee réservons", "préserver"],
  ["fr", "journal", "journaux", "journée"],
  ["fr", "écoles", "l'école", "écologie"],
  ["pl", "faktura", "faktury fakturę fakturami faktur", "fakt"],
  ["pl", "zaplacic", "zapłaciła zapłaciliśmy", "zapach"],
  ["pt-BR", "reunião", "reuniões reunioes", "região"],
  ["pt-BR", "mensagens", "mensagem", "mensal"],
  ["en", "فاتورة", "الفاتورة بالفاتورة للفاتورة وفاتورة", "دكتورة"],
  ["ar", "الاجتماعات", "اجتماع والاجتماع", "جامعة"],
  ["ja", "食べる", "昼を食べました 食べない", "食堂"],
  ["ja", "送りました", "送る 送って", "送料"],
  ["ja", "高い", "高かった 高くない", "高校"],
  ["ja", "確認する", "確認しました", "確定する"],
  ["zh-Hans", "发票", "请把发票寄来", "发车票"],
  ["xx,,constructor", "invoices", "invoices", "invoice"],
] as const)("%s: %s finds %s, and not %s", ([tags, typed, forms, others]) => {
  const phrase = phraseOf(typed, tags);
  const texts = `${forms} ${others}`.split(" ");
  const found = texts.filter((text) => findPhrases(text, [phrase]));
  expect(found.join(" ")).toBe(forms);
  expect(found.filter((text) => !isCandidate(phrase, text))).toEqual([]);
});

test("whatever matches is a candidate, for any words", async () => {
  const pieces =
    "haus|häus|haeus|rechn|ung|en|e|s|ü|ue|a|ing|y|ies|ção|ów|ée|'|-|ال|كتب|ة|و|書|く|いた|½";
  const piece = fc.constantFrom(...pieces.split("|"));
  const some = fc.array(piece, { maxLength: 2 }).map((all) => all.join(""));
  let withOtherForms = 0;
  const property = fc.property(piece, some, some, some, some, (first, rest, end, head, tail) => {
    const typed = first + rest + end;
    fc.pre(wordsOf(typed) !== "");
    const phrase = phraseOf(typed, "de,en,es,fr,pl,pt");
    const text = head + first + rest + tail;
    if (!findPhrases(text, [phrase]) || findPhrases(text, [{ ...phrase, forms: undefined }]))
      return;
    withOtherForms += 1;
    expect(isCandidate(phrase, text)).toBe(true);
  });
  await fc.assert(property, { numRuns: 3_000, seed: 1 });
  expect(withOtherForms).toBeGreaterThan(50);
});

test("no letters make a stemmer fail, and a word always finds itself", async () => {
  const letters = (all: string) => fc.string({ unit: fc.constantFrom(...all), minLength: 1 });
  const word = fc.oneof(letters("aeiouylcsnrqäł"), letters("البوفكستنيهةمءأ\u{1ee00}"));
  const property = fc.property(word, fc.string({ unit: "binary" }), (typed, more) => {
    const phrase = phraseOf(typed, "de,en,es,fr,pl,pt");
    expect(findPhrases(`${typed}${more} ${typed}`, [phrase])).toBeDefined();
  });
  await fc.assert(property, { numRuns: 2_000, seed: 1 });
});
