import { type Event, LIMITS, type SearchHit, searchLocalDays } from "@parley/client/browser";
import { useEffect, useEffectEvent } from "react";
import { useChat } from "../../ui/chat-context.ts";
import { useAction } from "../../ui/hooks.ts";
import { useWhileTyping } from "../../ui/while-typing.ts";

/** The hits of a query while it is typed. An empty one asks nothing. */
export function useSearch(query: string) {
  const { client, sync } = useChat();
  const more = useAction();
  const page = (typed: string, pageToken: string, signal?: AbortSignal) =>
    searchLocalDays(
      (request) => client.search({ ...request, pageSize: LIMITS.searchPageMax }, { signal }),
      typed,
      pageToken,
    );
  const first = useWhileTyping(query, async (signal) => {
    if (query === "") return undefined;
    more.dismiss();
    return await page(query, "", signal);
  });
  const { value: found, setValue, whenFound } = first;
  // The list stays open for long, and must not keep what was deleted or is out of reach now.
  const follow = useEffectEvent(({ event }: Event) => {
    if (event?.$case !== "roomRemoved" && event?.$case !== "messageChanged") return;
    const after = (hit: SearchHit): SearchHit | [] => {
      if (event.$case === "roomRemoved")
        return hit.message?.roomId === event.value.roomId ? [] : hit;
      const { id, deleted, version } = event.value;
      if (hit.message?.id !== id) return hit;
      if (deleted) return [];
      return hit.message.version === version ? hit : { message: event.value, ranges: [] };
    };
    setValue((now) => now && { ...now, hits: now.hits.flatMap(after) });
  });
  useEffect(() => sync.onEvents((events) => events.forEach(follow)), [sync]);
  const loadMore = () =>
    found &&
    more.run(async () => {
      const next = await page(found.query, found.pageToken);
      setValue((now) =>
        now?.pageToken === found.pageToken ? { ...next, hits: [...now.hits, ...next.hits] } : now,
      );
    });
  return { found, whenFound, loadMore, isBusy: more.isBusy, why: first.problem || more.problem };
}
