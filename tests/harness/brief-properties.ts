// A quick run tries the same cases every time, and caps the time per property. A full run draws new
// cases, as many as each test asks for.
import fc from "fast-check";
import { TestRunner } from "vitest";

const PROPERTY_MS_MAX = 3_000;

if (!TestRunner.matchesTags(["slow"])) {
  fc.configureGlobal({ seed: 1, interruptAfterTimeLimit: PROPERTY_MS_MAX });
}
