// Text that was typed into a form and not saved. It outlives its dialog or panel, so that no way of
// leaving them drops it.
import { type ChangeEvent, type MouseEvent, useSyncExternalStore } from "react";
import { perChat } from "../chat/per-chat.ts";
import { Store } from "../chat/store.ts";
import { t } from "../text/texts.ts";
import { useChat } from "./chat-context.ts";
import { useWindowEvent } from "./hooks.ts";
import { PrimaryButton, QuietButton } from "./parts.tsx";

class TypedTexts extends Store {
  readonly byKey = new Map<string, string>();

  set(key: string, text: string | undefined): void {
    if (text === undefined) this.byKey.delete(key);
    else this.byKey.set(key, text);
    this.notify();
  }
}

const textsOf = perChat(() => new TypedTexts());

export type Typed = ReturnType<typeof useTyped>;

/** Spread `field` on an input. It follows `saved` until somebody types. `key` names it for good. */
export function useTyped(key: string, saved: string) {
  const texts = textsOf(useChat());
  const value = useSyncExternalStore(texts.subscribe, () => texts.byKey.get(key)) ?? saved;
  const set = (text: string) => texts.set(key, text === saved ? undefined : text);
  const isUnsaved = value !== saved;
  useWindowEvent("beforeunload", (event) => isUnsaved && event.preventDefault());
  return {
    field: { value, onChange: ({ target }: ChangeEvent<HTMLInputElement>) => set(target.value) },
    isUnsaved,
    set,
    /** Call it once the text is saved. Whatever was typed during the request stays. */
    forget: () => texts.byKey.get(key) === value && texts.set(key, undefined),
  };
}

/** Tells that a form shows more than is saved, and offers to save it or to go back. */
export function Unsaved({ texts }: { readonly texts: readonly Typed[] }) {
  if (!texts.some(({ isUnsaved }) => isUnsaved)) return null;
  const discard = ({ currentTarget }: MouseEvent<HTMLButtonElement>) => {
    currentTarget.form?.querySelector("input")?.focus();
    for (const text of texts) text.forget();
  };
  return (
    <p className="unsaved">
      <span>{t("app.unsaved")}</span> <PrimaryButton type="submit" label={t("app.save")} />
      <QuietButton label={t("app.discard")} onClick={discard} />
    </p>
  );
}
