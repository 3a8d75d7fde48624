// Searching messages.
import { type SearchFields, searchLocalDays } from "@parley/client";
import { LIMITS, type SearchResponse } from "@parley/protocol";
import { signedIn } from "../connect/kinds.ts";
import { listRooms } from "../connect/lookups.ts";
import { limitOption, TOKEN } from "../connect/options.ts";
import { type Commands, rest } from "../framework/entry.ts";
import { slash } from "../terminal/slash.ts";
import { staleRemark } from "../text/format.ts";
import { searchLine } from "../text/messages.ts";
import { roomTitle, titlesOf } from "../text/rooms.ts";

const SEARCH_PAGE = 10;

export const commands: Commands = {
  search: signedIn({
    help: "search messages, newest first",
    takes: {
      words: rest(
        "<query...>",
        'words, "exact phrases", prefixes* and filters: from:@name in:#room before:2026-01-31 after:2026-01-31 (local days; UTC if piped or with --json) has:link|mention|reaction|pin',
      ),
      pageSize: limitOption(LIMITS.searchPageMax, LIMITS.searchPageDefault),
      pageToken: TOKEN,
    },
    async run({ words, pageSize, pageToken, json }, { client, deadlineMs, call, print }) {
      const query = words.join(" ");
      const search = (page: SearchFields) => client.search({ ...page, pageSize }, { deadlineMs });
      const local = () => searchLocalDays(search, query, pageToken);
      // Programs get the API's days, wherever they run.
      const reply = await (process.stdout.isTTY && !json ? local() : search({ query, pageToken }));
      const titles = titlesOf(json ? [] : (await listRooms({ call })).rooms);
      print(reply, searchLines(reply, titles, process.stdout.isTTY));
    },
  }),
};

export const slashCommands = [
  slash(
    "/search WORDS",
    "filters: from:@name in:#room before: after: has:link",
    async ({ client, book, cursors, named, out }, args) => {
      const page =
        args.all === ""
          ? (cursors.of("search") ?? args.fail())
          : { query: args.all, pageToken: "" };
      const search = (one: SearchFields) => client.search({ ...one, pageSize: SEARCH_PAGE });
      const { hits, nextPageToken } = await searchLocalDays(search, page.query, page.pageToken);
      cursors.set("search", nextPageToken, page.query);
      if (hits.length === 0) out.note("no results");
      // The newest hit comes last, next to the input.
      for (const hit of hits.toReversed()) {
        const room = book.get(hit.message?.roomId ?? 0);
        const message = hit.message && named(hit.message);
        out.print(searchLine({ ...hit, message }, room === undefined ? "" : roomTitle(room)));
      }
      if (nextPageToken !== "") out.note("type /search for older results");
    },
  ),
];

/** Scripts expect no output when nothing is found. */
export function searchLines(
  { hits, nextPageToken, staleMs }: SearchResponse,
  titles: ReadonlyMap<number, string>,
  isTerminal: boolean,
): readonly string[] {
  const isNothing = hits.length === 0 && nextPageToken === "";
  return [
    ...staleRemark(staleMs),
    ...hits.map((hit) => searchLine(hit, titles.get(hit.message?.roomId ?? 0) ?? "")),
    ...(isNothing && isTerminal ? ["No results."] : []),
    ...(nextPageToken === "" ? [] : [`More with --token ${nextPageToken}`]),
  ];
}
