// There is no local storage here, so everything falls back to memory.
import { expect, test, vi } from "vitest";
import {
  draftedRooms,
  draftOf,
  draftsOf,
  draftsOfOthers,
  forgetDrafts,
  forgetOthers,
  keeping,
  roomsOfDrafts,
  saveDraft,
  saveTextAside,
  textAside,
} from "./saved.ts";

test("what was written in a room is forgotten with its threads and what is kept aside, and nothing of others", () => {
  saveDraft("c:1", 1, 0, "in the room");
  saveDraft("c:1", 1, 7, "in a thread");
  saveTextAside("c:1", 1, 0, "aside");
  saveDraft("c:1", 12, 0, "elsewhere");
  saveDraft("c:12", 1, 0, "somebody else's");
  expect([...roomsOfDrafts("c:1")].sort()).toEqual([1, 12]);
  forgetDrafts("c:1", 1);
  expect([draftOf("c:1", 1, 0), draftOf("c:1", 1, 7), textAside("c:1", 1, 0)]).toEqual([
    "",
    "",
    "",
  ]);
  expect(draftOf("c:1", 12, 0)).toBe("elsewhere");
  expect(draftOf("c:12", 1, 0)).toBe("somebody else's");
});

test("what was written for other clusters or as other accounts is told, and forgotten; one's own stays", () => {
  forgetOthers("mine:1");
  saveDraft("mine:1", 1, 0, "mine");
  saveDraft("mine:12", 1, 0, "of another account");
  saveTextAside("old:1", 3, 0, "of another cluster");
  expect([...draftsOfOthers("mine:1")].sort()).toEqual([
    "of another account",
    "of another cluster",
  ]);
  expect(draftsOf("mine:1")).toEqual(["mine"]);
  forgetOthers("mine:1");
  expect(draftsOfOthers("mine:1")).toEqual([]);
  expect(draftOf("mine:1", 1, 0)).toBe("mine");
});

test("the sidebar hears when a draft appears or goes, but not of every key", () => {
  const heard: boolean[] = [];
  const stop = draftedRooms.subscribe(() => heard.push(draftedRooms.has("d:1", 4)));
  for (const text of ["a", "ab", "abc", ""]) saveDraft("d:1", 4, 0, text);
  stop();
  expect(heard).toEqual([true, false]);
});

test.each(["QuotaExceededError", "NS_ERROR_DOM_QUOTA_REACHED"])("%s means full storage", (name) => {
  const setItem = () => {
    throw new DOMException("", name);
  };
  vi.stubGlobal("localStorage", { setItem });
  saveDraft("f:1", 1, 0, name);
  vi.unstubAllGlobals();
  expect([keeping.getSnapshot(), draftOf("f:1", 1, 0)]).toEqual(["full", name]);
});
