// Caps the time per property in a quick run. A full run uses each test's own count.
import fc from "fast-check";
import { TestRunner } from "vitest";

const PROPERTY_MS_MAX = 3_000;

if (!TestRunner.matchesTags(["slow"])) {
  fc.configureGlobal({ interruptAfterTimeLimit: PROPERTY_MS_MAX });
}
