// The field of the composer and the editor. Typing and sending work before its tools have loaded.
import { LIMITS } from "@parley/client/browser";
import { isCodeOpen } from "@parley/protocol/text";
import {
  type ClipboardEvent,
  type ComponentProps,
  type KeyboardEvent,
  type RefObject,
  useLayoutEffect,
  useRef,
} from "react";
import { isComposing } from "../../ui/keyboard.ts";
import { lazyPart } from "../../ui/lazy.tsx";

const Tools = lazyPart(async () => (await import("./tools.tsx")).Tools);

/** In UTF-16 units. Browsers take minutes to lay out a huge text. */
const PASTE_MAX = 4 * LIMITS.bodyBytesMax;

export type FieldRef = RefObject<HTMLTextAreaElement | null>;
export type FieldKey = KeyboardEvent<HTMLTextAreaElement>;

/** Each returns whether it handled the event. */
export interface FieldHandlers {
  onKey(event: FieldKey): boolean;
  onPaste(data: DataTransfer): boolean;
}

interface TextFieldProps extends ComponentProps<"textarea">, Pick<FieldHandlers, "onKey"> {
  readonly field: FieldRef;
  readonly value: string;
  readonly roomId: number;
  readonly hasCommands?: boolean;
  readonly onEnter: () => void;
  readonly onHugeText: (text: string) => void;
  readonly onFiles?: (files: FileList) => void;
}

/** `children` are extra buttons. */
export function TextField(props: TextFieldProps) {
  const { field, roomId, hasCommands = false, children, ...others } = props;
  const { onKey, onEnter, onHugeText, onFiles, ...rest } = others;
  const tools = useRef<FieldHandlers>(null);
  useGrowth(field, rest.value);
  const onKeyDown = (event: FieldKey) => {
    // Escape must not reach the thread, which would close.
    if (isComposing(event)) return event.stopPropagation();
    const isHandled = tools.current?.onKey(event) || onKey(event);
    if (!isHandled && !isSendKey(event)) return;
    event.preventDefault();
    event.stopPropagation();
    if (!isHandled) onEnter();
  };
  const takeHuge = (data: DataTransfer) => {
    const text = data.getData("text/plain");
    if (text.length > PASTE_MAX) onHugeText(text);
    return text.length > PASTE_MAX;
  };
  const onPaste = (event: ClipboardEvent) => {
    const data = event.clipboardData;
    if (onFiles && isFilePaste(data)) onFiles(data.files);
    else if (!takeHuge(data) && !tools.current?.onPaste(data)) return;
    event.preventDefault();
  };
  return (
    <div className="text-field">
      <textarea
        ref={field}
        rows={1}
        // Detecting the direction of very many lines is slow.
        dir={rest.value.length > LIMITS.bodyBytesMax ? undefined : "auto"}
        aria-autocomplete="list"
        onKeyDown={onKeyDown}
        onPaste={onPaste}
        onDrop={(event) => takeHuge(event.dataTransfer) && event.preventDefault()}
        {...rest}
      />
      <Tools handlers={tools} field={field} roomId={roomId} hasCommands={hasCommands} />
      {children}
    </div>
  );
}

/** Office programs add a picture to copied text. A copied file comes with its name or URL. */
function isFilePaste(data: DataTransfer): boolean {
  const [file] = data.files;
  if (file === undefined) return false;
  const text = data.getData("text/plain").trim();
  const isRendering = file.type.startsWith("image/") && !text.includes(file.name);
  return !isRendering || /^(?:(?:https?|file|blob|data):\S+\s*)?$/.test(text);
}

function isSendKey(event: FieldKey): boolean {
  if (event.key !== "Enter" || event.shiftKey) return false;
  if (event.ctrlKey || event.metaKey) return true;
  const { value, selectionStart } = event.currentTarget;
  // Enter breaks the line in code, and on touch keyboards, which have no Shift Enter.
  return !matchMedia("(pointer: coarse)").matches && !isCodeOpen(value.slice(0, selectionStart));
}

function useGrowth(field: FieldRef, text: string): void {
  useLayoutEffect(() => {
    const end = field.current?.value.length ?? 0;
    field.current?.setSelectionRange(end, end);
  }, [field]);
  useLayoutEffect(() => {
    const element = field.current;
    if (element === null || CSS.supports("field-sizing", "content")) return;
    element.style.height = "auto";
    // Measuring a huge text would force a slow layout. The styles cap the height.
    const isHuge = text.length > LIMITS.bodyBytesMax;
    element.style.height = isHuge ? "100vh" : `${element.scrollHeight + 1}px`;
  }, [field, text]);
}
