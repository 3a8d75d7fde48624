import { EMOJI_CODE, NAMINGS_MAX } from "@parley/protocol/text";
import type { ReactNode } from "react";
import { partOnDemand } from "../lazy.tsx";

const CustomEmoji = partOnDemand(
  async () => (await import("./on-demand/custom-emoji.tsx")).CustomEmoji,
  ({ code }) => code,
);

/** A plain text with its pictures. Further codes stay text (P11). */
export function withCustomEmoji(text: string): ReactNode {
  return text.split(EMOJI_CODE).map((piece, at) =>
    // biome-ignore lint/suspicious/noArrayIndexKey: the pieces have no other identity
    at % 2 === 1 && at < 2 * NAMINGS_MAX ? <CustomEmoji key={at} code={piece} /> : piece,
  );
}

/** `:name:` becomes the team's picture of that name, if there is one. */
export function shownEmoji(emoji: string): ReactNode {
  return /^:.+:$/.test(emoji) ? <CustomEmoji key={emoji} code={emoji} /> : emoji;
}
