// What a message's text means. Servers find mentions with the parser that clients draw it with.
export { isCodeOpen, lineOf, linksIn, parse, proseOf } from "./blocks.ts";
export { NOTICE_PREFIX } from "./bot-notice.ts";
export { escapeFormulas, toCsvLine } from "./csv.ts";
export { parseInline, type Syntax, UNSPACED } from "./inline.ts";
export { hasMentionSign } from "./mention-sign.ts";
export * from "./mentions.ts";
export * from "./names.ts";
export { type Format, formatsIn } from "./outline.ts";
export { findRoom, ROOM_SIGN, roomKeyOf } from "./room-names.ts";
