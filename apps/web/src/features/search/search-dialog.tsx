import {
  type Room,
  type SearchHit,
  type SnippetPart,
  searchLocalDays,
  snippetOf,
} from "@parley/client/browser";
import { memo, useEffect, useEffectEvent, useLayoutEffect, useRef, useState } from "react";
import type { Chat } from "../../chat/chat.ts";
import { Excerpt } from "../../core/messages/excerpt.tsx";
import { useChat } from "../../ui/chat-context.ts";
import { isDirect, roomName } from "../../ui/format.ts";
import { useAction } from "../../ui/hooks.ts";
import { Combobox, Listbox, useListbox } from "../../ui/listbox.tsx";
import { lineOf } from "../../ui/markdown/blocks.ts";
import { Modal } from "../../ui/modal.tsx";
import type { DialogProps } from "../../ui/open-dialog.ts";
import { QuietButton, Status } from "../../ui/parts.tsx";
import { goToMessage } from "../../ui/route.ts";
import { useWhileTyping } from "../../ui/while-typing.ts";
import { type PlainKey, t } from "./later-texts.ts";

const FILTERS: readonly (readonly [filter: string, what: PlainKey])[] = [
  ["from:@", "search.from"],
  ["in:#", "search.in"],
  ["before:", "search.before"],
  ["has:link", "search.has"],
];

function useSearch(query: string) {
  const chat = useChat();
  const more = useAction();
  const first = useWhileTyping(query, async (signal) => {
    if (query === "") return undefined;
    more.dismiss();
    return await searchLocalDays((request) => chat.client.search(request, { signal }), query);
  });
  const { value: found, setValue, whenFound } = first;
  const forget = useEffectEvent((roomId: number) => {
    const isKept = ({ message }: SearchHit) => message?.roomId !== roomId;
    setValue((now) => now && { ...now, hits: now.hits.filter(isKept) });
  });
  useEffect(() => chat.onRoomGone(forget), [chat]);
  const loadMore = () =>
    found &&
    more.run(async () => {
      const next = await searchLocalDays(
        (request) => chat.client.search(request),
        found.query,
        found.pageToken,
      );
      setValue((now) => (now === found ? { ...next, hits: [...found.hits, ...next.hits] } : now));
    });
  return { found, whenFound, loadMore, isBusy: more.isBusy, why: first.problem || more.problem };
}

/** Only the question is kept. Its hits are fetched again, as some may be deleted by now. */
const lastSearches = new WeakMap<Chat, { readonly text: string; readonly at: number }>();

export function SearchDialog(props: DialogProps) {
  return <RoomSearchDialog {...props} room={undefined} />;
}

/** With a `room`, the field starts with a filter for it. */
export function RoomSearchDialog({ room, text: typed, onClose }: DialogProps) {
  const chat = useChat();
  const filter = filterOf(room, chat.accountId);
  const last = typed ? { text: filter + typed, at: 0 } : lastSearches.get(chat);
  const start = last?.text.startsWith(filter) ? last : { text: filter, at: 0 };
  const [text, setText] = useState(start.text);
  const { found, whenFound, loadMore, isBusy, why } = useSearch(text.trim());
  const list = useListbox(found?.hits ?? [], start.at);
  const field = useRef<HTMLInputElement>(null);
  // Typing replaces the remembered words.
  useLayoutEffect(
    () => field.current?.setSelectionRange(filter.length, field.current.value.length),
    [filter],
  );
  const change = (next: string) => {
    setText(next);
    list.reset();
    lastSearches.set(chat, { text: next, at: 0 });
  };
  const open = (hit: SearchHit | undefined) => {
    if (hit?.message === undefined) return;
    lastSearches.set(chat, { text, at: Math.max(0, list.items.indexOf(hit)) });
    onClose();
    goToMessage(hit.message);
  };
  const add = (filter: string) => {
    change(`${text.trimEnd()} ${filter}`.trimStart());
    field.current?.focus();
  };
  const isCurrent = found?.query === text.trim();
  return (
    <Modal title={t("search.title")} onClose={onClose} className="wide">
      <Combobox
        ref={field}
        list={list}
        aria-label={t("search.field")}
        value={text}
        onText={change}
        onEnter={async () => open(isCurrent ? list.active : (await whenFound())?.hits[0])}
        placeholder={t("search.example")}
        spellCheck="false"
      />
      {/* Not an alert: half-typed filters fail all the time. */}
      <Status text={why} />
      {list.items.length === 0 && (
        <div className="search-help">
          {found && why === "" && (
            <p role="status">{t(found.pageToken ? "search.nothingYet" : "search.nothing")}</p>
          )}
          <Filters onAdd={add} />
        </div>
      )}
      <Listbox list={list} className="picks hits" label={t("search.found")} onPick={open}>
        {(hit) => <Hit hit={hit} />}
      </Listbox>
      {found?.pageToken && (
        <QuietButton
          label={t(isBusy ? "search.looking" : "search.more")}
          disabled={isBusy}
          onClick={loadMore}
        />
      )}
    </Modal>
  );
}

function Filters({ onAdd }: { readonly onAdd: (filter: string) => void }) {
  return (
    <>
      <p>{t("search.help")}</p>
      <ul>
        {FILTERS.map(([filter, what]) => (
          <li key={filter}>
            <button type="button" className="quiet" onClick={() => onAdd(filter)}>
              <code>{filter}</code>
            </button>{" "}
            {t(what)}
          </li>
        ))}
      </ul>
    </>
  );
}

const Hit = memo(function Hit({ hit }: { readonly hit: SearchHit }) {
  if (hit.message === undefined) return null;
  return (
    <Excerpt message={hit.message}>
      {wordsOfHit(hit).map(({ text, isMatch }, at) =>
        // biome-ignore lint/suspicious/noArrayIndexKey: parts never move
        isMatch ? <mark key={at}>{text}</mark> : <span key={at}>{text}</span>,
      )}
    </Excerpt>
  );
});

/**
 * Noncharacters that bracket matches while formatting is stripped. Markdown treats them as letters.
 */
const [OPEN, CLOSE] = ["\ufdd0", "\ufdd1"];
const MATCH = /\ufdd0([^\ufdd0\ufdd1]*)\ufdd1/;

export function wordsOfHit(hit: SearchHit): readonly SnippetPart[] {
  const written = snippetOf(hit);
  const marked = written.map(({ text, isMatch }) => (isMatch ? OPEN + text + CLOSE : text));
  const pieces = lineOf(marked.join("")).split(MATCH);
  // The match may be in hidden text, such as a link's address.
  if (pieces.length === 1 && hit.ranges.length > 0) return written;
  return pieces.map((text, at) => ({ text, isMatch: at % 2 === 1 }));
}

/** A name with a quotation mark can't be written as a filter. */
function filterOf(room: Room | undefined, ownAccountId: number): string {
  if (room === undefined) return "";
  if (isDirect(room)) return room.peer === undefined ? "" : `in:@${room.peer.username} `;
  const name = roomName(room, ownAccountId);
  if (name.includes('"')) return "";
  return /\s/.test(name) ? `in:"${name}" ` : `in:#${name} `;
}
