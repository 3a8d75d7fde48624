// What a message's text means. Servers find mentions with the parser that clients draw it with.
export { isCodeOpen } from "./blocks.ts";
export { NOTICE_PREFIX } from "./bot-notice.ts";
export { toCsvLine } from "./csv.ts";
export { directionOf } from "./direction.ts";
export { EMOJI_CODE } from "./emoji-code.ts";
export { rolesOfMarks } from "./emphasis.ts";
export { findOtherByFullName } from "./full-name.ts";
export { AFTER_ADDRESS, parseInline, UNSPACED } from "./inline.ts";
export { keepsWritten, type Notation, RENDERED_TEXT } from "./keeps-written.ts";
export { isPlainLine, MAYBE_MARKED } from "./maybe-marked.ts";
export { withMemo } from "./memo.ts";
export { hasMentionSign } from "./mention-sign.ts";
export * from "./mentions.ts";
export * from "./names.ts";
export { normalize } from "./normalize.ts";
export { formatNumber, type Numbering, parseNumber } from "./numbering.ts";
export { type Format, formatsIn } from "./outline.ts";
export { lineOf, linksIn, type MessageText, parse, proseOf } from "./read.ts";
export * from "./rewrite.ts";
export { findRoom, linkMatcher, ROOM_SIGN, roomKeyOf } from "./room-names.ts";
export { markerAsText } from "./runs.ts";
export { searchedTextOf } from "./searched.ts";
export {
  childrenOf,
  DEPTH_MAX,
  isLinkUrl,
  isTooIntricate,
  kindOf,
  type Syntax,
  textIn,
} from "./tree.ts";
export { typedFormOf, write } from "./write.ts";
