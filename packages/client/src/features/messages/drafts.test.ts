import { type Draft, type Event, SINCE_0_4_0 } from "@parley/protocol";
import fc from "fast-check";
import { expect, test } from "vitest";
import { team } from "../../../../chat/test/support/team.ts";
import type { EventFeed } from "../../views/event-feed.ts";
import { Listeners } from "../../waiting.ts";
import { type DraftStore, DraftSync, mergedDraft } from "./drafts.ts";

/** Three devices of one account on a real chat. Their clocks stand still: they save when told. */
async function devices() {
  const { ann } = await team();
  const place = { roomId: await ann.room("hall", 1), threadRootSeq: 0 };
  const start = async (deviceId: string) => {
    const device = { text: "", link: "up", saves: 0, base: undefined as Draft | undefined };
    const [events, resets] = [new Listeners<readonly Event[]>(), new Listeners<void>()];
    const store: DraftStore = {
      deviceId,
      places: () => [place],
      get: () => ({ text: device.text, replyToSeq: 0 }),
      set: (_, { text }) => Object.assign(device, { text }),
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
    const client = { call, stateVersion: SINCE_0_4_0, onState: () => () => {} };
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
    return Object.assign(device, { type, catchUp, save: () => sync.save(), resets });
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
  const property = fc.asyncProperty(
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
