// Emoji by Slack's names, and by GitHub's, which some senders use.
import GITHUB from "emojibase-data/en/shortcodes/github.json" with { type: "json" };
import SLACK from "emojibase-data/en/shortcodes/iamcal.json" with { type: "json" };

type Shortcodes = Readonly<Record<string, string | readonly string[]>>;

/**
 * The pattern of shortcodes in a row, such as `:tada::tada:`. As in the page, none begins after
 * another colon, so `std::thread::spawn` and `fe80::a:1` have none. Nor has `example.org/:x:/r`.
 */
export const SHORTCODES: string = /(?<!:|\.\w{1,24}\/)(?::[\w+-]{1,80}:)+/.source;
const SHORTCODE = /:([\w+-]+(?:::skin-tone-\d)?):/g;

const AS_PICTURE = /\ufe0f/g;
const TONE = /\p{EMod}/u;
const EMOJI = /\p{RGI_Emoji}/gv;
const BY_NAME = new Map<string, string>();
/** By the emoji without its variation selectors. */
const NAMES = new Map<string, string>();

for (const [hexcode, codes] of [GITHUB, SLACK].flatMap((one) =>
  Object.entries(one as Shortcodes),
)) {
  const bare = String.fromCodePoint(...hexcode.split("-").map((one) => Number.parseInt(one, 16)));
  const emoji = /^\P{EPres}$/u.test(bare) ? `${bare}\ufe0f` : bare;
  const names = [codes].flat();
  for (const name of names) BY_NAME.set(name, emoji);
  NAMES.set(emoji.replace(AS_PICTURE, ""), names[0] ?? "");
}

/** Such as `tada`, or `+1::skin-tone-4`. */
export function emojiNamed(name: string): string | undefined {
  const [base = "", tone = ""] = name.toLowerCase().split("::");
  const [emoji, modifier] = [BY_NAME.get(base), BY_NAME.get(tone)];
  if (modifier === undefined) return emoji;
  return emoji?.replace(/^(\p{EBase})\ufe0f?/u, `$1${modifier}`);
}

/** `codes` is a match of `SHORTCODES`. Unknown ones stay. */
export function toEmoji(codes: string, find: typeof emojiNamed = emojiNamed): string {
  return codes.replace(SHORTCODE, (code, name: string) => find(name) ?? code);
}

/** Each emoji in the text becomes `:name:`. */
export function withEmojiNames(text: string): string {
  return text.replace(EMOJI, (emoji) => {
    const name = nameOfEmoji(emoji);
    return name === emoji ? emoji : `:${name}:`;
  });
}

/** An emoji that has no name stands for itself. One of the team's own is stored as `:name:`. */
export function nameOfEmoji(emoji: string): string {
  if (/^:.+:$/.test(emoji)) return emoji.slice(1, -1);
  const name = NAMES.get(emoji.replace(AS_PICTURE, "").replace(TONE, ""));
  const tone = NAMES.get(TONE.exec(emoji)?.[0] ?? "");
  return name === undefined ? emoji : tone === undefined ? name : `${name}::${tone}`;
}
