// Buttons and menus. A button's action is what Slack would send for it, as JSON. So a click needs
// nothing but the card.
import { type CardButton, CardButtonStyle, type CardPart, CardPartKind } from "@parley/protocol";
import { OVERFLOW_LABEL } from "@parley/protocol/cards";
import { type Draft, partWith, urlOf } from "./draft.ts";
import { spansOfMrkdwn } from "./mrkdwn.ts";
import { type Fields, fieldsOf, isFields, textOf } from "./values.ts";

export const STYLES = new Map<unknown, CardButtonStyle>([
  ["primary", CardButtonStyle.CARD_BUTTON_STYLE_PRIMARY],
  ["danger", CardButtonStyle.CARD_BUTTON_STYLE_DANGER],
]);
const BUTTONS = ["button", "feedback_buttons", "icon_button"];
const MENUS = ["static_select", "overflow", "radio_buttons", "select"];

/** `place` is the `block_id` of a block's elements, or the `callback_id` of an attachment's. */
export function partsOfButtons(draft: Draft, elements: unknown, place: Fields): CardPart[] {
  const buttons = draft.list(elements).map((one, at) => buttonOf(draft, one, place, at));
  if (buttons.length === 0) return [];
  return [partWith({ kind: CardPartKind.CARD_PART_KIND_BUTTONS, buttons })];
}

/** An element that we lack, such as a date picker, shows its words on a disabled button. */
function buttonOf(draft: Draft, element: Fields, place: Fields, at: number): CardButton {
  const type = textOf(element.type);
  const isLegacy = "callback_id" in place;
  const name = isLegacy
    ? { name: draft.text(element.name) }
    : { action_id: draft.text(element.action_id) || `${place.block_id}-${at}` };
  const actionOf = (fields: Fields) => JSON.stringify({ type, ...place, ...name, ...fields });
  const initial = fieldsOf(element.initial_option ?? draft.list(element.selected_options)[0]);
  const label = wordsOf(draft, initial.text ?? element.text ?? element.placeholder);
  const menuLabel = type === "overflow" ? OVERFLOW_LABEL : "Choose";
  const url = urlOf(element.url);
  const groups = draft.list(element.option_groups).map(({ options }) => options);
  const choices = [element.options, ...groups].flatMap((options) => draft.list(options));
  const value = draft.text(element.value);
  const isPressed = BUTTONS.includes(type) && url === "";
  return {
    label: label || (choices.length > 0 ? menuLabel : draft.text(type).replaceAll("_", " ")),
    url,
    action: isPressed ? actionOf({ value, text: asWritten(element.text) }) : "",
    style: STYLES.get(element.style) ?? CardButtonStyle.CARD_BUTTON_STYLE_UNSPECIFIED,
    confirm: questionOf(draft, element),
    choices: choices.map((option) => {
      const [words, value] = [wordsOf(draft, option.text), draft.text(option.value)];
      const chosen = isLegacy
        ? { selected_options: [{ value }] }
        : { selected_option: { text: asWritten(option.text), value } };
      return { label: words, action: MENUS.includes(type) ? actionOf(chosen) : "" };
    }),
  };
}

/** What to ask before an element counts. Its first line is the title. */
export function questionOf(draft: Draft, element: Fields): string {
  const { title, text } = fieldsOf(element.confirm);
  return `${wordsOf(draft, title)}\n${wordsOf(draft, text)}`.trim();
}

/** Apps compare it with what they sent. */
export function asWritten(given: unknown): Fields {
  const { type = "plain_text", text = given, emoji } = fieldsOf(given);
  return { type: textOf(type), text: textOf(text), ...(typeof emoji === "boolean" && { emoji }) };
}

/** Of a text object, or of a string. */
export function wordsOf(draft: Draft, given: unknown): string {
  const text = draft.text(isFields(given) ? given.text : given);
  return spansOfMrkdwn(draft, text, fieldsOf(given).type === "mrkdwn" ? "label" : "plain")
    .map((one) => one.text)
    .join("");
}

/** What Slack sends for a click. A card from Parley's own API may have any action. */
export function slackActionOf(action: string): Fields {
  try {
    const parsed = JSON.parse(action);
    if (isFields(parsed) && ("block_id" in parsed || "callback_id" in parsed)) return parsed;
  } catch {
    // It is not one of ours.
  }
  return { type: "button", block_id: "card", action_id: action, value: action };
}
