import { type Event, PEOPLE_SINCE } from "@parley/protocol";
import type { ParleyClient } from "../../client.ts";
import { supportFor } from "../../state-version.ts";
import { IdSet, type Listed } from "../../views/id-set.ts";

/** The messages that the account has saved for later, as a set of `Message.id`. */
export class SavedMessages extends IdSet {
  protected list(client: ParleyClient): Promise<Listed> | undefined {
    if (supportFor(client, PEOPLE_SINCE) !== "supported") return undefined;
    return client
      .call("listSaved", { idsOnly: true })
      .then((it) => ({ ...it, ids: it.messageIds }));
  }

  protected idsIn({ event }: Event): readonly number[] | undefined {
    return event?.$case === "saved" ? event.value.messageIds : undefined;
  }
}
