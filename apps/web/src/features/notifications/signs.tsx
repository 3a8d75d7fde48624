// The sound and the toast of a focused page. There is one toast at a time, which counts the rest.
import { ObservableValue } from "@parley/client/browser";
import { directionOf } from "@parley/protocol/text";
import { type MouseEvent, useEffect, useState } from "react";
import { Avatar } from "../../core/people/avatar.tsx";
import { useStore } from "../../ui/hooks.ts";
import { closeLayers, linkOf, pathOf, useRoute } from "../../ui/route.ts";
import { toast } from "../../ui/toast.tsx";
import { chime } from "./chime.ts";
import type { Notice } from "./notice.ts";
import { hasSound } from "./notify-choice.ts";
import { t } from "./texts.ts";

/** What comes this soon after a sign joins it. Most of the toast's time is left to read that. */
const BURST_MS = 4_000;
/** Talk that never pauses for `BURST_MS` sounds again after this long. */
const LONG_BURST_MS = 30_000;

interface Burst {
  /** The one that is shown. */
  readonly notice: Notice;
  readonly more: number;
}

interface Sign {
  readonly burst: ObservableValue<Burst>;
  readonly atMs: number;
  readonly remove: () => void;
}

export class Signs {
  #shown: Sign | undefined;
  #noticedAtMs = Number.NEGATIVE_INFINITY;
  #soundedAtMs = Number.NEGATIVE_INFINITY;

  show(notice: Notice): void {
    const nowMs = performance.now();
    this.#sound(nowMs);
    const before = this.#shown;
    const { notice: earlier = notice, more = -1 } = before?.burst.getSnapshot() ?? {};
    const isOutranked = earlier.isPersonal && !notice.isPersonal;
    const next = { notice: isOutranked ? earlier : notice, more: more + 1 };
    // Talk must not keep an old personal notice up for ever.
    if (before !== undefined && (isOutranked || nowMs - before.atMs < BURST_MS)) {
      before.burst.set(next);
      return;
    }
    this.close();
    const burst = new ObservableValue(next);
    const remove = toast({
      text: <BurstLink burst={burst} onDone={() => this.close()} />,
      onGone: () => {
        this.#shown = undefined;
      },
    });
    this.#shown = { burst, atMs: nowMs, remove };
  }

  close(): void {
    this.#shown?.remove();
  }

  #sound(nowMs: number): void {
    const isNew =
      nowMs - this.#noticedAtMs >= BURST_MS || nowMs - this.#soundedAtMs >= LONG_BURST_MS;
    this.#noticedAtMs = nowMs;
    if (!isNew || !hasSound()) return;
    this.#soundedAtMs = nowMs;
    chime();
  }
}

function BurstLink({ burst, onDone }: Pick<Sign, "burst"> & { readonly onDone: () => void }) {
  const { notice, more } = useStore(burst);
  const { title, body, from, route } = notice;
  const link = linkOf(route);
  const here = useRoute();
  const [atFirst] = useState(here);
  // The user has gone there by another way.
  const isThere = here !== atFirst && pathOf({ ...here, seq: 0 }) === pathOf({ ...route, seq: 0 });
  useEffect(() => void (isThere && more === 0 && onDone()));
  const open = (event: MouseEvent) => {
    closeLayers();
    link.onClick(event);
    onDone();
  };
  return (
    <a className="notice-link" href={link.href} onClick={open}>
      {from && <Avatar {...from} />}
      <span>
        <strong>{title}</strong>
        <bdi dir={directionOf([body])}>{body}</bdi>
        {more > 0 && <small>{t("notification.more", { count: more })}</small>}
      </span>
    </a>
  );
}
