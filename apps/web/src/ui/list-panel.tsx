// The frame of a list beside the conversation; see open-panel.ts.
import {
  type KeyboardEvent,
  type PropsWithChildren,
  type RefObject,
  useEffect,
  useRef,
  useState,
  useSyncExternalStore,
} from "react";
import { t } from "../text/texts.ts";
import { onResize, useStore, useWindowEvent } from "./hooks.ts";
import { IconButton } from "./icon.tsx";
import { isFreeEscape } from "./modal.tsx";
import { closePanel, isNarrow, openPanel, setBehind } from "./open-panel.ts";
import { returnFocus } from "./regions.ts";
import { pathOf, useCloseOnBack, useRoute } from "./route.ts";

export function ListPanel({ title, children }: PropsWithChildren<{ readonly title: string }>) {
  const ref = useRef<HTMLElement>(null);
  const { isHidden, onBack } = useCovering();
  useFocus(ref, isHidden);
  const onKeyDown = (event: KeyboardEvent) => {
    if (!isFreeEscape(event)) return;
    event.preventDefault();
    closePanel();
  };
  return (
    <section
      ref={ref}
      className="list-panel"
      role="dialog"
      aria-label={title}
      tabIndex={-1}
      hidden={isHidden}
      onKeyDown={onKeyDown}
    >
      <header>
        <h1>{title}</h1>
        <IconButton icon="close" label={t("app.close")} onClick={closePanel} />
      </header>
      {children}
      {onBack && <OnBack run={onBack} />}
    </section>
  );
}

function OnBack({ run }: { readonly run: () => void }) {
  useCloseOnBack(run);
  return null;
}

/**
 * In a narrow window the panel covers the room. It hides behind a message that is opened from it,
 * and `behind` has that room and the address that was left. Back to that address shows the panel
 * again, and going to another room closes it. If there is an `onBack`, Back calls only that.
 */
function useCovering(): { isHidden: boolean; onBack?: (() => void) | undefined } {
  const route = useRoute();
  const path = pathOf(route);
  const behind = useStore(openPanel)?.behind;
  const isCovering = useSyncExternalStore(onResize, isNarrow);
  const [popCount, setPopCount] = useState(0);
  useWindowEvent("popstate", () => setPopCount(popCount + 1));
  const last = useRef({ path, popCount });
  useEffect(() => {
    const before = last.current;
    last.current = { path, popCount };
    if (!isCovering) setBehind(undefined);
    else if (path !== behind?.path) {
      if (path !== before.path && route.roomId !== behind?.roomId) closePanel();
    } else if (popCount !== before.popCount) setBehind(undefined);
  }, [path, route.roomId, popCount, behind, isCovering]);
  if (!isCovering) return { isHidden: false };
  if (behind === undefined) return { isHidden: false, onBack: closePanel };
  // If the opened message was at that address already, the history has no step to go back.
  return { isHidden: true, onBack: path === behind.path ? () => setBehind(undefined) : undefined };
}

/** Takes the focus whenever the panel comes into view, and gives it back at the end. */
function useFocus(ref: RefObject<HTMLElement | null>, isHidden: boolean): void {
  useEffect(() => {
    const opener = document.activeElement as HTMLElement;
    (ref.current?.querySelector<HTMLElement>("[data-first-focus]") ?? ref.current)?.focus();
    return () => returnFocus(opener);
  }, [ref]);
  useEffect(() => {
    // Not the field, since a phone's keyboard would cover the list.
    if (!isHidden && !ref.current?.contains(document.activeElement)) ref.current?.focus();
  }, [ref, isHidden]);
}
