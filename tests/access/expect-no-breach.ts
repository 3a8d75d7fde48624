import { expect } from "vitest";
import { STATE_VERSION } from "../../packages/chat/src/state-version.ts";
import type { Company } from "./company.ts";
import { play, type Story } from "./play.ts";

/** Plays the story under the present rules. A failure tells the whole story. */
export async function expectNoBreach(story: Story, stepsPerSearch: number): Promise<Company> {
  const { company, breach } = await play(story, STATE_VERSION, stepsPerSearch);
  expect(breach?.message, [...company.story, breach?.cause].join("\n")).toBeUndefined();
  expect(() => company.world.log.checkReplay(3), company.story.join("\n")).not.toThrow();
  return company;
}
