import { ParleyError } from "@parley/client/browser";
import { expect, test } from "vitest";
import { keepingText } from "./keeping-notice.tsx";

test("says what a reload takes, and nothing where all is kept", () => {
  const full = new ParleyError("STORAGE_FULL", "full");
  const forbidden = new ParleyError("STORAGE_UNAVAILABLE", "no");
  expect(keepingText(undefined, "")).toBe("");
  expect(keepingText(full, "")).toBe(
    "Your browser's storage is full. You can still chat, but closing or reloading this tab will lose your unsent messages.",
  );
  expect(keepingText(undefined, "full")).toContain("will lose your drafts.");
  expect(keepingText(forbidden, "forbidden")).toBe(
    "Your browser is blocking storage for this site. You can still chat, but closing or reloading this tab will lose your unsent messages, drafts and session.",
  );
});
