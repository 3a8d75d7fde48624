// The team's settings, kept current.

import { ObservableValue, SINCE_0_3_0, supportFor, type Team } from "@parley/client/browser";
import type { Chat } from "../../../chat/chat.ts";
import { keepLoading } from "../../../chat/network.ts";
import { perChat } from "../../../chat/per-chat.ts";
import { hasBots, setBrand, teamLanguage } from "../../../chat/team.ts";
import { useChat } from "../../../ui/chat-context.ts";
import { useStore } from "../../../ui/hooks.ts";

class OwnTeam extends ObservableValue<Team | undefined> {
  #revision = 0;
  #stopLoading = () => {};

  constructor({ client, sync }: Chat) {
    super(undefined);
    const load = () => {
      this.#stopLoading();
      this.#stopLoading = keepLoading(async () => {
        await client.online();
        // Older servers have no settings, and the first change comes as an event.
        if (supportFor(client, SINCE_0_3_0) === "unsupported") return;
        const { team, revision, ...answer } = await client.call("getTeam");
        if (answer.hasBots) hasBots.set(true);
        this.#take(team, revision);
      });
    };
    this.onClose.push(
      () => this.#stopLoading(),
      sync.onReset(load),
      sync.onEvents((events) => {
        for (const { event, revision } of events)
          if (event?.$case === "team") this.#take(event.value, revision);
      }),
    );
    load();
  }

  /** An answer may arrive after a newer event. */
  #take(team: Team | undefined, revision: number): void {
    if (team === undefined || revision < this.#revision) return;
    this.#revision = revision;
    this.set(team);
    setBrand(team.name, team.logoVersion);
    teamLanguage.set(team.language ?? "");
  }
}

const teamOf = perChat((chat) => new OwnTeam(chat));

export const useTeam = (): Team | undefined => useStore(teamOf(useChat()));
