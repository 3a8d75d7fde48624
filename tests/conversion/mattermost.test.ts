// Imports and webhooks of Mattermost, beside Mattermost's own parser.
import { write } from "@parley/protocol/text";
import { Draft, NO_NAMES } from "@parley/slack";
import {
  cleanMattermostMessage,
  fromMattermost,
  type MattermostNames,
  sectionsOfMattermost,
} from "@parley/slack/mattermost";
import { describe, type TestContext, test } from "vitest";
import type { Post } from "../../packages/import/src/mattermost/posts.ts";
import { readWording } from "../../packages/import/src/mattermost/wording.ts";
import { IS_SOAK } from "../harness/soak.ts";
import { hardTexts, plainTexts } from "./markdown-texts.ts";
import { MARKED, shownByMattermost } from "./mattermost-parser.ts";
import { draw, PATHS } from "./phrases.ts";
import { NO_REAL_TEXTS, realTexts } from "./real-texts.ts";
import { shownOf, shownOfCard } from "./shown.ts";
import { expectAllArrive, expectFormatted, expectIntact, type Trial } from "./verdict.ts";

const NAMES: MattermostNames = { person: () => undefined, channel: () => undefined };
const HARD = await draw(hardTexts, IS_SOAK ? 10_000 : 400);
const PLAIN = await draw(plainTexts, 100);
const REAL = realTexts();

const ROUTES: Record<string, (text: string) => string> = {
  "an import": (text) => shownOf(readWording({ text } as Post, [], NAMES)),
  "a webhook": (text) => {
    const mentions = { mentionIds: new Set<number>(), mentionsRoom: false };
    return shownOf(write(fromMattermost(cleanMattermostMessage({ text }).text, NAMES, mentions)));
  },
  "a webhook's card": (given) => {
    const { text } = cleanMattermostMessage({ text: given });
    const sections = sectionsOfMattermost(new Draft(NO_NAMES, false), NAMES, text);
    return shownOfCard({ sender: "", sections });
  },
};

describe.for(Object.entries(ROUTES))("%s", ([, convert]) => {
  function trialsOf(texts: readonly string[], { skip }: TestContext): Trial[] {
    const marked = MARKED ?? skip("PARLEY_TEST_DATA has no conformance/mattermost-marked");
    return texts.map((source) => {
      const pieces = shownByMattermost(marked, source);
      return { source, written: source, pieces, shown: convert(source) };
    });
  }

  test("keeps what Mattermost shows of generated texts", (context) => {
    expectAllArrive(trialsOf(HARD, context));
  });

  test("keeps what Mattermost shows of real texts", (context) => {
    expectAllArrive(trialsOf(REAL ?? context.skip(NO_REAL_TEXTS), context));
  });

  test("formats plainly formatted texts", (context) => {
    const trials = trialsOf(PLAIN, context);
    expectFormatted(trials);
    expectAllArrive(trials);
  });

  // Mattermost's page drops some of these signs too, but Mattermost keeps the source.
  test("keeps the signs of paths and amounts", () => {
    const parts = [...PATHS, "2*3*4", "+ 5 plus\n- 3 minus"];
    expectIntact(parts, HARD.slice(0, 200), convert);
  });
});
