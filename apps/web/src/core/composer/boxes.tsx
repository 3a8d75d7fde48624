// The two kinds of field. They get their keys, pastes and drops from `TextField`.
import { LIMITS } from "@parley/client/browser";
import { foldName, ROOM_WORDS } from "@parley/protocol/text";
import { type DOMAttributes, type RefObject, useEffectEvent, useLayoutEffect, useRef } from "react";
import { flushSync } from "react-dom";
import type { Chat } from "../../chat/chat.ts";
import { useChat } from "../../ui/chat-context.ts";
import { isDirect, personName } from "../../ui/format.ts";
import { createEditor, type Editor } from "./editor-view.ts";
import type { Field, FieldRef } from "./field.ts";

export interface BoxProps {
  readonly field: FieldRef;
  readonly roomId: number;
  readonly value: string;
  readonly label: string;
  readonly placeholder?: string;
  readonly isReadOnly?: boolean;
  readonly onText: (text: string) => void;
  readonly events: DOMAttributes<Field>;
}

/** An empty field has the page's direction. Detecting that of very many lines is slow. */
const directionOf = ({ length }: string) =>
  length === 0 || length > LIMITS.bodyBytesMax ? undefined : "auto";

export function EditorBox(props: BoxProps) {
  const { field, roomId, value, label, placeholder, isReadOnly = false, events } = props;
  const chat = useChat();
  const editor = useRef<Editor>(undefined);
  // At once, or a later text from outside could be taken for the one before this key.
  const onText = useEffectEvent((text: string) => flushSync(() => props.onText(text)));
  const options = {
    onText,
    isReadOnly: useEffectEvent(() => isReadOnly),
    chips: (word: string) => chipOf(chat, roomId, word),
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: the next effect follows the text
  useLayoutEffect(() => {
    if (field.current === null) return;
    const created = createEditor(field.current, value, options);
    editor.current = created;
    return () => created.destroy();
  }, [field]);
  useLayoutEffect(() => editor.current?.show(value), [value]);
  return (
    // biome-ignore lint/a11y: the editor makes it editable, and so focusable
    <div
      ref={field as RefObject<HTMLDivElement | null>}
      role="textbox"
      dir={directionOf(value)}
      aria-label={label}
      aria-multiline
      aria-autocomplete="list"
      aria-placeholder={placeholder}
      aria-readonly={isReadOnly}
      data-field
      data-empty={value === ""}
      {...(events as DOMAttributes<HTMLElement>)}
    />
  );
}

function chipOf({ people, sync }: Chat, roomId: number, word: string): string | undefined {
  const key = foldName(word.slice(1));
  if (word.startsWith("#")) {
    const { rooms } = sync.rooms.getSnapshot();
    return rooms.some((room) => !isDirect(room) && room.name === word.slice(1)) ? word : undefined;
  }
  const person = people.of(roomId).find(({ username }) => username.toLowerCase() === key);
  return person ? `@${personName(person)}` : ROOM_WORDS.includes(key) ? word : undefined;
}

export function PlainBox({
  field,
  value,
  label,
  placeholder,
  isReadOnly,
  onText,
  events,
}: BoxProps) {
  useLayoutEffect(() => {
    const end = field.current?.value.length ?? 0;
    field.current?.setSelectionRange(end, end);
  }, [field]);
  useLayoutEffect(() => {
    const element = field.current;
    if (element === null || CSS.supports("field-sizing", "content")) return;
    element.style.height = "auto";
    // Measuring a huge text would force a slow layout. The styles cap the height.
    const isHuge = value.length > LIMITS.bodyBytesMax;
    element.style.height = isHuge ? "100vh" : `${element.scrollHeight + 1}px`;
  }, [field, value]);
  return (
    <textarea
      ref={field as RefObject<HTMLTextAreaElement | null>}
      rows={1}
      dir={directionOf(value)}
      aria-label={label}
      aria-autocomplete="list"
      placeholder={placeholder}
      readOnly={isReadOnly}
      data-field
      data-empty={value === ""}
      value={value}
      onChange={({ target }) => onText(target.value)}
      {...events}
    />
  );
}
