// Prints reminders as they come due, and scheduled messages that could not be sent.

import { supportFor } from "@parley/client";
import { SINCE_0_3_0 } from "@parley/protocol";
import { laterLine } from "../text/later.ts";
import type { ChatParts } from "./parts.ts";
import type { ChatScreen } from "./screen/screen.ts";

interface Parts extends Pick<ChatParts, "client" | "book" | "out"> {
  readonly screen: Pick<ChatScreen, "ring">;
}

export class DueItems {
  readonly #parts: Parts;
  #shownUpTo = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Shows what has not been shown yet, each once. Never rejects: /later has the list too. */
  async show(): Promise<void> {
    const { client, book, out, screen } = this.#parts;
    if (supportFor(client, SINCE_0_3_0) !== "supported") return;
    const listed = await client.call("listLater", {}).catch(() => undefined);
    const due = listed?.items.filter(({ dueRevision }) => dueRevision > this.#shownUpTo) ?? [];
    if (due.length === 0) return;
    this.#shownUpTo = Math.max(...due.map(({ dueRevision }) => dueRevision));
    out.list(due.map((item) => laterLine(item, book.title(item.roomId))));
    out.note("/later remove ID when you are done, or /later move ID WHEN");
    screen.ring(false);
  }
}
