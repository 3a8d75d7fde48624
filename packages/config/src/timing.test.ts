import { electionTicksAt, inheritedSettings, settingsOf } from "@parley/cluster/config";
import { expect, test } from "vitest";
import { parseConfig } from "./load.ts";

const tuningOf = (timing: string) =>
  parseConfig("parley.yaml", `join: ["localhost:1"]\ntiming: {${timing}}`).tuning;

test.for([
  ["", 250, 250],
  ["heartbeat_ms: 100", 250, 250],
  ["tick_ms: 50", 60, 60],
  ["election_ms: 1000", 100, 250],
  ["election_ms: 1500", 150, 150],
] as const)(
  "with {%s} at 250 ms, the timeout is %i ticks, or %i after joining 0.4.0",
  ([timing, ticks, ticksFromRelease]) => {
    const told = settingsOf(tuningOf(timing));
    const { isElectionTimeoutFixed: _, ...toldByRelease } = told;
    const joined = [told, toldByRelease].map((settings) =>
      electionTicksAt({ ...tuningOf(""), ...inheritedSettings(settings, ["timing"]) }, 250),
    );
    expect(electionTicksAt(tuningOf(timing), 250)).toBe(ticks);
    expect(joined).toEqual([ticks, ticksFromRelease]);
  },
);
