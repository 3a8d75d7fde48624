// There is no local storage here, so everything falls back to memory.
import { afterAll, expect, test, vi } from "vitest";
import {
  draftedRooms,
  draftsOf,
  draftsOfOthers,
  forgetDrafts,
  forgetOthers,
  keeping,
  roomsOfDrafts,
  savedDraft,
  write,
} from "./local-storage.ts";

// Other test files share the module.
afterAll(() => {
  forgetOthers("nobody:0");
  keeping.set("");
});

test("what was written in a room is forgotten with its threads and what is kept aside, and nothing of others", () => {
  savedDraft("c:1", 1, 0).set({ body: "in the room" });
  savedDraft("c:1", 1, 7).set({ body: "in a thread" });
  savedDraft("c:1", 1, 0).aside.set("aside");
  savedDraft("c:1", 12, 0).set({ body: "elsewhere" });
  savedDraft("c:12", 1, 0).set({ body: "somebody else's" });
  expect([...roomsOfDrafts("c:1")].sort()).toEqual([1, 12]);
  forgetDrafts("c:1", 1);
  expect([
    savedDraft("c:1", 1, 0).get().body,
    savedDraft("c:1", 1, 7).get().body,
    savedDraft("c:1", 1, 0).aside.get(),
  ]).toEqual(["", "", ""]);
  expect(savedDraft("c:1", 12, 0).get().body).toBe("elsewhere");
  expect(savedDraft("c:12", 1, 0).get().body).toBe("somebody else's");
});

test("a draft comes back with the line ends that a text field has", () => {
  const draft = savedDraft("lines:1", 1, 0);
  draft.prepend({ body: "one\r\ntwo\rthree" });
  expect(draft.get().body).toBe("one\ntwo\nthree");
});

test("what was written for other clusters or as other accounts is told, and forgotten; one's own stays", () => {
  forgetOthers("mine:1");
  savedDraft("mine:1", 1, 0).set({ body: "mine" });
  savedDraft("mine:12", 1, 0).set({ body: "of another account" });
  savedDraft("old:1", 3, 0).aside.set("of another cluster");
  expect([...draftsOfOthers("mine:1")].sort()).toEqual([
    "of another account",
    "of another cluster",
  ]);
  expect(draftsOf("mine:1")).toEqual(["mine"]);
  forgetOthers("mine:1");
  expect(draftsOfOthers("mine:1")).toEqual([]);
  expect(savedDraft("mine:1", 1, 0).get().body).toBe("mine");
});

test("the sidebar hears when a draft appears or goes, but not of every key", () => {
  const heard: boolean[] = [];
  const stop = draftedRooms.subscribe(() => heard.push(draftedRooms.has("d:1", 4)));
  for (const text of ["a", "ab", "abc", ""]) savedDraft("d:1", 4, 0).set({ body: text });
  stop();
  expect(heard).toEqual([true, false]);
});

test.each(["QuotaExceededError", "NS_ERROR_DOM_QUOTA_REACHED"])("%s means full storage", (name) => {
  const setItem = () => {
    throw new DOMException("", name);
  };
  vi.stubGlobal("localStorage", { setItem });
  savedDraft("f:1", 1, 0).set({ body: name });
  vi.unstubAllGlobals();
  expect([keeping.getSnapshot(), savedDraft("f:1", 1, 0).get().body]).toEqual(["full", name]);
});

test("a draft keeps its flag, but a text that 0.4.0 has stored is an ordinary one", () => {
  const draft = savedDraft("exact:1", 1, 0);
  draft.set({ body: "**to**day", exact: true });
  expect(draft.get()).toEqual({ body: "**to**day", exact: true });
  write(draft.key, "2**3**4");
  expect(draft.get()).toEqual({ body: "2**3**4", exact: false });
});
