// The most expensive messages that are known, each as long as the limit allows.
import { LIMITS } from "@parley/protocol";
import { textOfBytes } from "./texts.ts";

/** The chat has so many rooms, people and user groups, such as `room-0` and `person-0`. */
export const CHAT_SIZE = 500;
export const CHAT_HOST = "chat.example.org";
/** Leaves space for the words that make each copy unique. */
const BYTES = LIMITS.bodyBytesMax - 32;

/** 100 bytes of words. Of every ten, one each has a mention, a URL, an emoji and bold text. */
export function ordinaryMessage(number: number): string {
  const start = ["@person-1 ", "https://example.org/a ", "🎉 ", "*note* "][number % 10] ?? "";
  return start + textOfBytes(100 - Buffer.byteLength(start));
}

function fill(unit: string | ((number: number) => string), bytes = BYTES): string {
  const units: string[] = [];
  for (let left = bytes; ; ) {
    const next = typeof unit === "string" ? unit : unit(units.length);
    left -= Buffer.byteLength(next);
    if (left < 0) return units.join("");
    units.push(next);
  }
}

const ideograph = (number: number) => String.fromCodePoint(0x4e00 + number);

/** Each kind has several messages, since what is worst differs between an export and a search. */
export const WORST_MESSAGES: Readonly<Record<string, readonly string[]>> = {
  "ordinary text": [fill((number) => `${ordinaryMessage(number)}\n`)],
  "room links": [
    fill("#a "),
    fill((number) => `#room-${number} `),
    fill((number) => `#${ideograph(number)}${".".repeat(76)} `),
    fill(`#${"\ufdfa".repeat(26)} `),
  ],
  "mentions and groups": [
    fill("@a "),
    fill((number) => `@person-${number} `),
    fill((number) => `@group-${number} `),
    fill(`@a${".".repeat(64)} `),
    fill(`@${"\ufdfa".repeat(20)} `),
  ],
  "message links and URLs": [
    fill(`https://${CHAT_HOST}/r/7/3 `),
    `#a ${fill("www.a ")}`,
    `#a ${fill("a@b.cd ")}`,
    `#a https://${fill("a")}`,
  ],
  "unclosed links and code": [
    `#a ${fill("[")}`,
    `#a ${fill("[](/r/1")}`,
    `#a ${fill("<http://")}`,
    `#a ${fill(" ``a`")}`,
    `#a ${fill(" \\*a")}`,
    `#a ${fill(`${"a".repeat(63)}__`)}`,
  ],
  emoji: [fill("🎉"), fill("👩🏽‍❤️‍💋‍👨"), fill("🇩"), fill("1"), fill("©")],
  emphasis: [`#a ${fill("*_")}`, `#a ${fill("*a* ")}`, `#a ${fill("*abc*\n")}`],
  "lists, tables and nesting": [
    `#a\n${fill("- a\n")}`,
    `#a\n${fill(`${"> - ".repeat(6)}a\n`)}`,
    `#a\n${"- ".repeat(12)}a${fill("\n", BYTES - 32)}`,
    `#a\n${fill("- *abcdefg*\n+ a\n")}`,
    `#a|b\n-|-\n${fill("|")}`,
    `#a\n${fill("a\n")}`,
    `#a\n${fill("a\n\n")}`,
  ],
  "distinct or short words": [
    fill((number) => `${number.toString(36)} `),
    fill(ideograph),
    fill("ё "),
    fill("é'"),
  ],
  "combining marks and ligatures": [
    `a${fill("\u0301", BYTES / 2)}${fill("\u0316", BYTES / 2)}`,
    fill("\ufdfa"),
    fill("㌖"),
  ],
};

/** Bodies in the exact form. With a link to this chat, an export also has to write them anew. */
export const WORST_EXACT_BODIES: readonly string[] = [
  "**a**bcd",
  "**_~~a~~_**bcdefghi",
  "\\*a\\* \n",
  "\\@abcde",
  "[](/r/1",
  "[",
  "\\``` ",
  "mmmdccclxxxviii. a\n",
  `${"> - ".repeat(6)}${"a".repeat(99)}\n\n`,
  "| a<br>b | cdefghi |\n",
].map((unit) => `<https://${CHAT_HOST}/r/7>\n\n${fill(unit, BYTES - 64)}`);

/** Encoding lengthens the address, and each line of the label repeats it. */
const LONG_LINK = {
  type: "link",
  url: `https://a.example/${"é".repeat(2_970)}`,
  text: "a\n".repeat(16),
};
const LONG_LINKS = [
  { type: "text", text: "a", style: { bold: true } },
  ...Array.from({ length: 170 }, () => LONG_LINK),
];

/** What an app posts, in Slack's shapes. */
export const WORST_POSTS: readonly Record<string, unknown>[] = [
  { text: fill("*a* b ") },
  { blocks: Array.from({ length: 900 }, () => ({ type: "header", text: "a" })) },
  {
    blocks: [
      { type: "rich_text", elements: [{ type: "rich_text_section", elements: LONG_LINKS }] },
    ],
  },
  { attachments: Array.from({ length: 2_000 }, () => ({ text: "a" })) },
];
