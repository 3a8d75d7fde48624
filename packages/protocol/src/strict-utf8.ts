// Makes decoding refuse invalid UTF-8 instead of replacing it (P11). Imported for this effect.
import { configureTextEncoding } from "@bufbuild/protobuf/wire";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

configureTextEncoding({
  checkUtf8: (text) => text.isWellFormed(),
  encodeUtf8: (text) => encoder.encode(text),
  encodeUtf8Into: (text, target) => encoder.encodeInto(text, target),
  decodeUtf8: (bytes) => decoder.decode(bytes),
});
