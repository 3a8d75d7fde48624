// Suggests people after `@`, rooms after `#`, emoji after `:` and commands after `/`.
import { useEffect, useState } from "react";
import { useChat } from "../../ui/chat-context.ts";
import { customNames, emojiFinder } from "../../ui/emoji/emoji.ts";
import { shownEmoji } from "../../ui/emoji/shown-emoji.tsx";
import { isDirect, plainName } from "../../ui/format.ts";
import { useLoaded, useWindowEvent } from "../../ui/hooks.ts";
import { Listbox, useListbox } from "../../ui/listbox.tsx";
import { usageOf, useCommands } from "./commands.tsx";
import { completeToken, textBeforeCursor } from "./cursor.ts";
import type { FieldKey, FieldRef } from "./field.ts";
import { keepFocus } from "./format-bar.tsx";
import { usePeopleOffers } from "./people-offers.tsx";
import { matching, type Offer, tokenOf } from "./suggest.ts";
import { t } from "./texts.ts";

const LOW_SCREEN_MAX = 4;

export function useCompletion(field: FieldRef, roomId: number, hasCommands: boolean) {
  const [token, setToken] = useState("");
  const [dismissed, setDismissed] = useState("");
  const isOff = token === dismissed || (token.startsWith("/") && !hasCommands);
  const isCommand = token !== "" && field.current?.value.startsWith("/") === true;
  const offers = useOffers(roomId, isOff ? "" : token, isCommand);
  const list = useListbox(
    matchMedia("(max-height: 34rem)").matches ? offers.slice(0, LOW_SCREEN_MAX) : offers,
  );
  const look = () => {
    const { current } = field;
    const now =
      current && document.activeElement === current ? tokenOf(textBeforeCursor(current)) : "";
    if (now === token) return;
    setToken(now);
    setDismissed("");
    list.reset();
  };
  useWindowEvent("input", look);
  useWindowEvent("keyup", look);
  useWindowEvent("click", look);
  // biome-ignore lint/correctness/useExhaustiveDependencies: catches up with what is already typed
  useEffect(look, []);
  const { active } = list;
  useEffect(() => {
    for (const [name, value] of Object.entries(list.aria)) {
      if (active && value) field.current?.setAttribute(name, value);
      else field.current?.removeAttribute(name);
    }
  });
  const complete = ({ word, label }: Offer) =>
    field.current !== null && completeToken(field.current, token, word, label);
  /** Returns whether it used the key. */
  const onKey = (event: FieldKey): boolean => {
    const { key, shiftKey, ctrlKey, metaKey, altKey } = event;
    if (active === undefined || shiftKey || ctrlKey || metaKey || altKey) return false;
    if (key === "Tab" || (key === "Enter" && active.word !== token)) return complete(active);
    if (key === "Escape" || key === "Enter") setDismissed(token);
    return key === "Escape" || list.onArrow(event);
  };
  const popup = active && (
    <div className="suggestions" onMouseDownCapture={keepFocus}>
      <Listbox list={list} className="names" label={t("composer.offers")} onPick={complete}>
        {offerView}
      </Listbox>
    </div>
  );
  return { popup, onKey };
}

function offerView({ sign, name, hint }: Offer) {
  return (
    <>
      {sign} <bdi>{name}</bdi>{" "}
      {hint && (
        <span className="hint">
          <bdi>{hint}</bdi>
        </span>
      )}
    </>
  );
}

function useOffers(roomId: number, token: string, isCommand: boolean): readonly Offer[] {
  const { client, sync } = useChat();
  const [sign, typed] = [token[0]?.replace("＠", "@"), token.slice(1)];
  const commands = useCommands(sign === "/" ? roomId : 0);
  const people = usePeopleOffers(roomId, sign === "@" ? typed : undefined, isCommand);
  // The table loads at the first `:`. If that fails, nothing is offered.
  const { value: findEmoji } = useLoaded(
    async () => (sign === ":" ? await emojiFinder(await customNames(client)) : undefined),
    sign === ":",
  );
  const best = (offers: readonly Offer[]) =>
    matching(offers, typed, ({ word, name }) => [word.slice(1), sign === "@" ? name : ""]);
  switch (sign) {
    case "@":
      return best(people);
    case "#": {
      // "#12" is more likely a ticket than part of a room's name.
      if (/^\d+$/.test(typed)) return [];
      const rooms = sync.rooms.getSnapshot().rooms.filter((room) => !isDirect(room));
      return best(
        rooms.map(({ name }) => ({
          word: `#${name}`,
          name: `#${plainName(name)}`,
          label: `#${plainName(name)}`,
        })),
      );
    }
    case "/":
      return best(
        commands.map((one) => ({ word: `/${one.name}`, name: usageOf(one), hint: one.about() })),
      );
    case ":":
      return (findEmoji?.(typed.toLowerCase()) ?? []).map(({ emoji, names }) => {
        const name = names.find((one) => one.startsWith(typed)) ?? names[0];
        return { word: emoji, sign: shownEmoji(emoji), name: `:${name}:` };
      });
    default:
      return [];
  }
}
