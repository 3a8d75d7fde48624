// Suggests members after `@` and emoji after `:`.
import { type Completable, candidates, completableAt, completed } from "@parley/client/browser";
import { type KeyboardEvent, useMemo, useState, useSyncExternalStore } from "react";
import { t } from "../../text/t.ts";
import { useChat } from "../common/chat-context.ts";
import { plainName } from "../common/format.ts";
import { useLoaded } from "../common/hooks.ts";
import { isComposing } from "../common/keyboard.ts";
import { Listbox, useListbox } from "../common/listbox.tsx";
import type { EmojiFinder } from "../emoji/emoji.ts";
import type { Draft } from "./draft.ts";

interface Offer {
  /** What is inserted. */
  readonly word: string;
  readonly sign: string;
  readonly name: string;
}

export function useCompletion(roomId: number, draft: Draft) {
  const begun = completableAt(draft.text, draft.cursor);
  const list = useListbox(useOffers(roomId, begun));
  const [first] = list.items;
  const complete = ({ word }: Offer) => begun && draft.put(completed(draft.text, begun, word));
  /** Returns whether it used the key. */
  const onKey = (event: KeyboardEvent): boolean => {
    if (first === undefined || isComposing(event)) return false;
    if (event.key === ":" && first.name === `:${begun?.begun}:`) complete(first);
    else if (event.key === "Tab" || event.key === "Enter") complete(list.active ?? first);
    else if (event.key === "Escape") draft.setCursor(0);
    else return list.onArrow(event);
    return true;
  };
  const label = begun?.kind === "emoji" ? "composer.offersEmoji" : "composer.offersMembers";
  const popup = first && (
    <Listbox list={list} className="names" label={t(label)} onPick={complete}>
      {({ sign, name }) => (
        <>
          {sign}
          <bdi>{name}</bdi>
        </>
      )}
    </Listbox>
  );
  return { popup, onKey, reset: list.reset, aria: first && list.aria };
}

function useOffers(roomId: number, at: Completable | undefined): readonly Offer[] {
  const { people } = useChat();
  const members = useSyncExternalStore(people.subscribe, () => people.of(roomId));
  const [find, setFind] = useState<EmojiFinder>();
  const { kind, begun = "" } = at ?? {};
  // The table loads at the first `:`. If that fails, nothing is offered.
  useLoaded(async () => {
    if (kind !== "emoji") return;
    const finder = await (await import("../emoji/emoji.ts")).emojiFinder();
    setFind(() => finder);
  }, kind);
  return useMemo(() => {
    if (kind === undefined) return [];
    if (kind === "member") {
      const names = candidates([...members.map(({ username }) => username), "room"], begun);
      return names.map((name) => ({ word: `@${name}`, sign: "@", name: plainName(name) }));
    }
    return (find?.(begun) ?? []).map(({ emoji, names }) => {
      const name = names.find((one) => one.startsWith(begun)) ?? names[0];
      return { word: emoji, sign: emoji, name: `:${name}:` };
    });
  }, [kind, begun, members, find]);
}
