// Shows who is typing, and tells others when the user is.
import type { Feature } from "../../../core/feature.ts";
import { tellsTyping, typistsOf } from "./state.ts";
import { TypingLine } from "./typing-line.tsx";
import "./typing.css";

export const typing: Feature = {
  onChat: typistsOf,
  onType: ({ client }, roomId, threadRootSeq) => {
    if (tellsTyping()) client.typing(roomId, threadRootSeq);
  },
  underMessages: [{ rank: 10, View: TypingLine }],
  deferred: () => import("./deferred.tsx"),
};
