// Decides when the terminal's bell rings: by the account's settings, unless this machine differs.
import {
  LEVELS,
  type Listening,
  type Notify,
  type Occasion,
  OwnNotifications,
  type ParleyClient,
  whyToldHere,
} from "@parley/client";
import { serverTime } from "../connect/connection.ts";
import { type BellChoice, notifyChoice } from "./kept.ts";

export class Bell {
  readonly account: OwnNotifications;
  choice: BellChoice = notifyChoice();
  readonly #client: ParleyClient;

  constructor(client: ParleyClient) {
    this.#client = client;
    this.account = new OwnNotifications(client);
  }

  ringsFor(occasion: Occasion, at: Pick<Listening, "accountId" | "room" | "blockedIds">): boolean {
    const shared = this.account.getSnapshot();
    const isOwn = this.choice !== "default";
    const choice: Notify = this.choice === "default" ? "mentions" : this.choice;
    // Without a level of the account, the rule goes by the device's.
    const settings = isOwn ? { ...shared, level: LEVELS.default } : shared;
    const nowMs = serverTime(this.#client);
    return whyToldHere(occasion, { ...at, settings, choice, nowMs }) !== undefined;
  }
}
