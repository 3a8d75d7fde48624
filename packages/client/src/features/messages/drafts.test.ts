import { type Draft, type DraftFile, type Event, SINCE_0_4_0, SINCE_0_5_0 } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { team } from "../../../../chat/test/support/team.ts";
import { plainTextOf } from "../../../../protocol/test/trees.ts";
import type { EventFeed } from "../../views/event-feed.ts";
import { Listeners } from "../../waiting.ts";
import { mergedDraft } from "./draft-merge.ts";
import { type DraftStore, DraftSync } from "./drafts.ts";

/** Three devices of one account on a real chat. Their clocks stand still: they save when told. */
async function devices(stateVersion = SINCE_0_5_0) {
  const { ann } = await team();
  const place = { roomId: await ann.room("hall", 1), threadRootSeq: 0 };
  const start = async (deviceId: string) => {
    const device = {
      text: "",
      exact: false,
      files: [] as DraftFile[],
      isOld: false,
      isUploading: false,
      link: "up",
      saves: 0,
      base: undefined as Draft | undefined,
    };
    const [events, resets] = [new Listeners<readonly Event[]>(), new Listeners<void>()];
    const store: DraftStore = {
      deviceId,
      places: () => [place],
      get: () => ({
        text: device.text,
        replyToSeq: 0,
        ...(!device.isOld && { exact: device.exact, attached: { files: device.files } }),
      }),
      set: (_, { text, exact = false, attached }) =>
        Object.assign(device, { text, exact, files: attached?.files }),
      hasPendingFiles: () => device.isUploading,
      baseOf: () => device.base,
      setBase: (_, base) => Object.assign(device, { base }),
    };
    const call = async (name: "saveDraft" | "listDrafts", fields: object) => {
      if (device.link === "down") throw new Error("It is offline.");
      const response = await ann.call(name, fields);
      if (name === "saveDraft") device.saves += 1;
      if (device.link === "lossy" && name === "saveDraft") throw new Error("The answer is lost.");
      return response;
    };
    const client = { call, stateVersion, onState: () => () => {} };
    const feed: EventFeed = {
      onEvents: (listener) => events.listen(listener),
      onReset: (listener) => resets.listen(listener),
    };
    const clock = { after: () => ({ cancel() {} }) };
    const sync = new DraftSync(client as never, feed, store, clock as never);
    const type = (text: string) => {
      device.text = text;
      sync.edited(place);
    };
    const catchUp = async () => {
      const { drafts, revision } = await ann.call("listDrafts");
      events.emit(drafts.map((value) => ({ revision, event: { $case: "draft", value } })));
    };
    await sync.save();
    const isTold = () => sync.hasFilesElsewhere(place);
    return Object.assign(device, { isTold, type, catchUp, save: () => sync.save(), resets });
  };
  return [await start("desk"), await start("phone"), await start("tablet")] as const;
}

test("keys cost no save, and a sent draft leaves the other device", async () => {
  const [desk, phone] = await devices();
  for (const text of ["H", "He", "Hello"]) desk.type(text);
  await desk.save();
  await phone.catchUp();
  await phone.save();
  expect([phone.text, desk.saves, phone.saves]).toEqual(["Hello", 1, 0]);
  phone.type("");
  await phone.save();
  await desk.catchUp();
  expect(desk.text).toBe("");
});

test("a save whose answer was lost does not bring back what was sent since", async () => {
  const [desk] = await devices();
  desk.type("Hello");
  desk.link = "lossy";
  await desk.save();
  desk.type("");
  desk.link = "up";
  await desk.save();
  expect(desk).toMatchObject({ text: "", base: { text: "" } });
});

test("a draft that the servers have lost is saved again", async () => {
  const [desk, phone] = await devices();
  Object.assign(desk, { text: "Hello", base: { text: "Hello", replyToSeq: 0, revision: 1 } });
  desk.resets.emit();
  await desk.save();
  await phone.catchUp();
  expect(phone.text).toBe("Hello");
});

test("whatever the links do, the devices end with one draft that has every word", async () => {
  const steps = fc.constantFrom("append", "prepend", "save", "catchUp", "up", "down", "lossy");
  const property = fc.property(
    fc.array(fc.tuple(fc.constantFrom(0, 1, 2), steps), { minLength: 15, maxLength: 40 }),
    async (story) => {
      const all = await devices();
      const words: string[] = [];
      for (const [at, step] of story) {
        const device = all[at];
        const word = `<${words.length}>`;
        if (step === "append" || step === "prepend") {
          device.type(step === "append" ? device.text + word : `${word}\n${device.text}`);
          words.push(word);
        } else if (step === "save" || step === "catchUp") await device[step]();
        else device.link = step;
      }
      for (const device of [...all, ...all]) {
        device.link = "up";
        await device.catchUp();
        await device.save();
      }
      expect(new Set(all.map(({ text }) => text)).size).toBe(1);
      expect(words.filter((word) => !all[0].text.includes(word))).toEqual([]);
    },
  );
  await fc.assert(property, { numRuns: 30 });
});

test.each([
  ["Dear all,\nthe plan", "Dear all,\nthe date\nAnn", "Dear all,\nthe plan\nthe date\nAnn"],
  ["One\nAnn", "Two\nAnn", "One\nTwo\nAnn"],
  ["", "Kept", "Kept"],
  ["Kept", "", "Kept"],
])("%j and %j merge into %j", (mine, theirs, merged) => {
  expect(mergedDraft("Dear", mine, theirs)).toBe(merged);
});

test("changes to different lines both apply, and double nothing", () => {
  const base = "Agenda\n- budget\n\n- hiring\nThanks";
  const merged = mergedDraft(base, `${base} all`, base.replace("Agenda", "Monday"));
  expect(merged).toBe("Monday\n- budget\n\n- hiring\nThanks all");
});

const file = (name: string) => ({ clientFileId: name, name, size: 1, atMs: 1 });
const signed = () => ({ text: "**to**day", exact: true, files: [file("contract.pdf")] });

test("a draft follows with its flag and its files, and they leave with it", async () => {
  const [desk, phone] = await devices();
  await Object.assign(phone, signed()).save();
  await desk.catchUp();
  expect(desk).toMatchObject(signed());
  await Object.assign(desk, { text: "", exact: false, files: [] }).save();
  phone.files.push(file("annex.pdf"));
  await phone.catchUp();
  expect(phone).toMatchObject({ text: "", files: [file("annex.pdf")] });
});

test("an exact draft and an ordinary one merge, and each keeps its meaning", async () => {
  const [desk, phone] = await devices();
  await Object.assign(phone, signed()).save();
  desk.type("2**3**4 in C:\\*");
  await desk.catchUp();
  const lines = plainTextOf({ body: desk.text, exact: desk.exact }).split(/\n+/);
  expect(lines).toEqual(["2**3**4 in C:\\*", "today"]);
});

test("a store that keeps only the text takes nothing away, and gets the rest later", async () => {
  const [desk, phone] = await devices();
  await Object.assign(phone, signed()).save();
  await Object.assign(desk, { isOld: true }).catchUp();
  await desk.save();
  expect(desk.saves).toBe(0);
  const base = { ...desk.base, exact: undefined, attached: undefined };
  await Object.assign(desk, { isOld: false, exact: false, files: [], base }).catchUp();
  expect(desk).toMatchObject(signed());
});

test("before the upgrade, an exact text and files stay on their device", async () => {
  const [desk, phone] = await devices(SINCE_0_4_0);
  await Object.assign(phone, signed()).save();
  expect(phone.saves).toBe(0);
  await Object.assign(phone, { text: "today", exact: false }).save();
  await desk.catchUp();
  expect(desk).toMatchObject({ text: "today", files: [] });
  expect(phone.files).toHaveLength(1);
});

test.each([
  ["an unfinished upload", { isUploading: true }],
  ["too many files", { files: Array.from({ length: 99 }, (_, at) => file(`${at}`)) }],
])("the other device is told of %s, for as long as that holds", async (_, more) => {
  const [desk, phone] = await devices();
  await Object.assign(phone, { text: "See these" }, more).save();
  await desk.catchUp();
  await Object.assign(desk, { text: "See these, Bob" }).save();
  await phone.catchUp();
  await phone.save();
  expect([desk.isTold(), phone.isTold(), phone.saves]).toEqual([true, false, 1]);
  await Object.assign(phone, { isUploading: false, files: [file("0")] }).save();
  await desk.catchUp();
  expect(desk.isTold()).toBe(false);
});

test("two uploading devices come to rest, and the notice ends with the draft", async () => {
  const [desk, phone] = await devices();
  await Object.assign(phone, { text: "See these", isUploading: true }).save();
  await Object.assign(desk, { isUploading: true }).catchUp();
  await desk.save();
  await Object.assign(desk, { text: "" }).save();
  await phone.catchUp();
  await phone.save();
  expect([desk.isTold(), desk.saves, phone.saves]).toEqual([false, 1, 1]);
});
