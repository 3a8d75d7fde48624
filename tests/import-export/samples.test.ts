// Real exports, and a program that counts them independently.
import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { outsideData } from "../harness/outside-data.ts";
import { home } from "./home.ts";

const SAMPLES = outsideData("company/slack-exports");
const COUNTER = outsideData("company/count-slack-export.mjs") ?? "";

function countsOf(...folders: string[]) {
  const counted = execFileSync(process.execPath, [COUNTER, ...folders], { encoding: "utf8" });
  const { people, rooms, messages, replies, reactions } = JSON.parse(counted);
  return { people, rooms, messages, replies, reactions };
}

test
  .skipIf(!SAMPLES || !COUNTER)
  .for([["houston-datavis"], ["viewer-sample"], ["racket-sample/first", "racket-sample/second"]])(
  "%s arrives whole",
  { timeout: 180_000 },
  async (names) => {
    const { json } = await home();
    const folders = names.map((name) => `${SAMPLES}/${name}`);
    // Their files are on Slack's hosts, which no test may ask.
    for (const folder of folders)
      expect(await json(`import slack ${folder} --no-files`)).toMatchObject(countsOf(folder));
    const { people, ...stored } = countsOf(...folders);
    expect(await json("export --all")).toMatchObject(stored);
  },
);
