// The apps that the user can open, and the modals that are open for them.
import {
  type AppView,
  type ListedApp,
  ObservableValue,
  SINCE_0_4_0,
  supportFor,
} from "@parley/client/browser";
import type { Chat } from "../../../chat/chat.ts";
import { perChat } from "../../../chat/per-chat.ts";
import { hasBots } from "../../../chat/team.ts";

interface Listed {
  readonly apps: readonly ListedApp[];
  readonly modals: readonly AppView[];
  readonly revision: number;
}

class Apps extends ObservableValue<Listed> {
  readonly #chat: Chat;
  #isOutdated = true;
  #isLoading = false;

  constructor(chat: Chat) {
    super({ apps: [], modals: [], revision: 0 });
    this.#chat = chat;
    const isListed = (id: number) => this.getSnapshot().apps.some((it) => it.account?.id === id);
    this.onClose.push(
      chat.sync.onReset(this.reload),
      chat.sync.onEvents((events) => {
        const isNews = events.some(({ event }) =>
          event?.$case === "accountChanged"
            ? event.value.bot || isListed(event.value.id)
            : event?.$case === "views",
        );
        if (!isNews) return;
        hasBots.set(true);
        this.reload();
      }),
      hasBots.subscribe(() => void this.#load()),
      // Tries again after a failure or an upgrade.
      chat.client.onState(() => void this.#load()),
    );
    void this.#load();
  }

  readonly reload = (): void => {
    this.#isOutdated = true;
    void this.#load();
  };

  /** One read at a time, however many events there are. */
  async #load(): Promise<void> {
    const { client, sync } = this.#chat;
    const mayLoad =
      hasBots.getSnapshot() && supportFor(client, SINCE_0_4_0) === "supported" && !sync.isReloading;
    if (this.#isLoading || !this.#isOutdated || !mayLoad) return;
    [this.#isLoading, this.#isOutdated] = [true, false];
    const listed = await client.call("listApps", {}).catch(() => undefined);
    this.#isLoading = false;
    if (listed === undefined) this.#isOutdated = true;
    else {
      this.set(listed);
      await this.#load();
    }
  }
}

export const appsOf = perChat((chat) => new Apps(chat));
