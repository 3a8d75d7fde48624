import { type Completed, LIMITS } from "@parley/client/browser";
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { flushSync } from "react-dom";
import { draftOf, saveDraft } from "../../chat/saved.ts";
import { sayProblem } from "../../text/problem-text.ts";
import { useChat } from "../common/chat-context.ts";
import { tooLongText } from "../common/format.ts";
import type { Writing } from "./writing.ts";

const HEIGHT_PX_MAX = 240;

export type Draft = ReturnType<typeof useDraft>;

/** The text and files in a composer. The text is saved on every key. */
export function useDraft({ room, threadRootSeq, editing }: Writing) {
  const chat = useChat();
  const [text, setText] = useState(() =>
    editing === undefined
      ? draftOf(chat.scope, room.id, threadRootSeq)
      : (chat.subjects.of(room.id, threadRootSeq).changed ?? editing.body),
  );
  const [cursor, setCursor] = useState(0);
  const [problem, setProblem] = useState("");
  /** Send once the uploads finish. Typing calls that off. */
  const [awaitsFiles, setAwaitsFiles] = useState(false);
  const field = useGrowingField(text);
  const uploads = chat.uploads(room.id, threadRootSeq);
  const fail = (cause: unknown) => sayProblem(cause, setProblem);
  const change = (next: string) => {
    setText(next);
    setProblem("");
    setAwaitsFiles(false);
    if (editing === undefined) saveDraft(chat.scope, room.id, threadRootSeq, next);
    else chat.subjects.set(room.id, threadRootSeq, { editing, changed: next });
  };
  const put = (next: Completed) => {
    // The next key may arrive before the next frame.
    flushSync(() => {
      change(next.text);
      setCursor(next.cursor);
    });
    field.current?.focus();
    field.current?.setSelectionRange(next.cursor, next.cursor);
  };
  const insert = (piece: string) => {
    const { selectionStart: from = 0, selectionEnd: to = 0 } = field.current ?? {};
    put({ text: text.slice(0, from) + piece + text.slice(to), cursor: from + piece.length });
  };
  const attach = (list: FileList | null) => {
    if (editing !== undefined || list === null || list.length === 0) return;
    try {
      uploads.add([...list]);
      setProblem("");
    } catch (cause) {
      fail(cause);
    }
  };
  const tooLong = tooLongText(text, LIMITS.bodyBytesMax);
  const state = { field, text, cursor, tooLong, problem, uploads, awaitsFiles };
  return { ...state, change, put, insert, attach, fail, setCursor, setAwaitsFiles };
}

function useGrowingField(text: string) {
  const field = useRef<HTMLTextAreaElement>(null);
  useEffect(() => {
    // On a phone the keyboard would cover the room that was just opened.
    if (matchMedia("(pointer: fine)").matches) field.current?.focus();
    const { length } = field.current?.value ?? "";
    field.current?.setSelectionRange(length, length);
  }, []);
  useLayoutEffect(() => {
    const element = field.current;
    if (element === null) return;
    element.style.height = "auto";
    // Measuring a huge text would force a slow layout.
    const heightPx = text.length > LIMITS.bodyBytesMax ? HEIGHT_PX_MAX : element.scrollHeight + 2;
    element.style.height = `${Math.min(heightPx, HEIGHT_PX_MAX)}px`;
  }, [text]);
  return field;
}
