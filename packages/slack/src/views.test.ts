import { ParleyError, ViewContent } from "@parley/protocol";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { NO_NAMES } from "./draft.ts";
import { stateOf } from "./inputs.ts";
import { listOf } from "./values.ts";
import { cleanView, contentOfView, elementsOf } from "./views.ts";

const IDS = { numberOf: () => 1, ofPerson: String, ofRoom: String };
const TYPES = `button overflow static_select multi_static_select checkboxes multi_external_select
  users_select plain_text_input rich_text_input number_input datetimepicker image unknown`;
const FIELDS = `text placeholder options option_groups initial_option initial_options initial_value
  initial_user max_selected_items min_length confirm url style action_id`;

const oneOf = (words: string) => fc.constantFrom(...words.split(/\s+/));
const element = fc
  .tuple(oneOf(TYPES), fc.dictionary(oneOf(FIELDS), fc.jsonValue({ maxDepth: 3 })))
  .map(([type, fields]) => ({ ...fields, type }));
const block = fc.tuple(oneOf("section actions input"), element).map(([type, one]) => {
  return { type, accessory: one, element: one, elements: [one, one] };
});

test("any view is converted and read back, or refused with a sentence", async () => {
  const property = fc.property(fc.array(block, { maxLength: 4 }), fc.json(), (blocks, value) => {
    try {
      const view = cleanView({
        type: "modal",
        title: { text: "T" },
        submit: { text: "S" },
        blocks,
      });
      ViewContent.encode(contentOfView(view, NO_NAMES, IDS)).finish();
      for (const one of listOf(view.blocks).flatMap(elementsOf)) stateOf(one, [value], IDS);
    } catch (cause) {
      expect(cause).toBeInstanceOf(ParleyError);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
