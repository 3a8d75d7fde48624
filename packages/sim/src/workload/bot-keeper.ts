// Somebody who has a bot in two private rooms. They write in one. The bot posts in the other, where
// they only react, because the other checkers account only for what a client has sent.
import { AppUse, BotTokenKind, type ListAppsResponse, RoomVisibility } from "@parley/protocol";
import type { Prng } from "../world/prng.ts";
import type { Visitor } from "./visitor.ts";

const ACCOUNT = { username: "keeper", password: "the password of a keeper" };
const BOT = "robot";
const SECRET = "the-secret-of-a-robot-0";
/** A bot that is made before the upgrade has the strict order anyway. */
const STRICT_CHANCE = 0.3;
const SCHEDULE_CHANCE = 0.2;
const FORM_CHANCE = 0.2;
const STREAM_CHANCE = 0.3;
const AHEAD_MS_MAX = 3_000;

export interface BotKeeperParts {
  readonly visitor: Visitor;
  readonly random: Prng;
  /** Between two of their acts. */
  readonly gapUsMean: number;
  /** Of the instance's owner; empty until there is one. */
  ownerToken(): string;
  /** By the clock of some node. */
  dateMs(): number;
  onListed(listed: ListAppsResponse): void;
  /** The revisions of those that succeeded, of two updates that named the same version. */
  onStoredTwice(revisions: readonly number[]): void;
  onReady(appToken: string, roomIds: readonly number[]): void;
}

export class BotKeeper {
  readonly #parts: BotKeeperParts;

  constructor(parts: BotKeeperParts) {
    this.#parts = parts;
  }

  /** Lives until the visitor is stopped. */
  async start(): Promise<void> {
    const { visitor, random, gapUsMean } = this.#parts;
    await this.#createBot();
    // The answer to an earlier registration may have been lost.
    const made = await this.#insist(
      async () => (await visitor.ask("register", ACCOUNT)) ?? (await visitor.ask("login", ACCOUNT)),
    );
    const keeper = { id: made?.account?.id ?? 0, token: made?.token ?? "" };
    const talkId = await this.#openRoom("talk with a bot", keeper.token);
    const roomId = await this.#openRoom("posts of a bot", keeper.token);
    if (!visitor.isStopped) this.#parts.onReady(`xapp-${SECRET}`, [talkId, roomId]);
    const post = async () => {
      const fields = { roomId, body: "beep", clientMessageId: visitor.uuid() };
      const seq = (await visitor.ask("post", fields, `xoxb-${SECRET}`))?.message?.seq;
      if (seq) await visitor.ask("react", { roomId, seq, emoji: "👍", add: true }, keeper.token);
      if (seq && random.chance(STREAM_CHANCE)) await this.#storeTwice(roomId, seq);
    };
    const schedule = async () => {
      const dueAtMs = Math.floor(this.#parts.dateMs() + random.between(0, AHEAD_MS_MAX));
      const fields = { roomId, body: "beep later", dueAtMs, requestId: visitor.uuid() };
      await visitor.ask("schedulePost", fields, `xoxb-${SECRET}`);
    };
    const fillInForm = async () => {
      await visitor.once("runCommand", { roomId: talkId, name: "form" }, keeper.token);
      const listed = await visitor.ask("listApps", {}, keeper.token);
      if (listed === undefined) return;
      this.#parts.onListed(listed);
      const use = random.pick([AppUse.APP_USE_SUBMIT, AppUse.APP_USE_CLOSE]);
      for (const { id } of listed.modals)
        await visitor.ask("useApp", { use, viewId: id }, keeper.token);
    };
    while (!visitor.isStopped) {
      if (random.chance(FORM_CHANCE)) await fillInForm();
      if (random.chance(SCHEDULE_CHANCE)) await schedule();
      await (random.chance(0.5) ? visitor.send(keeper, talkId, "hello") : post());
      await visitor.pause(random.exponential(gapUsMean));
    }
  }

  /** As two nodes do that hold the same streamed answer. */
  async #storeTwice(roomId: number, seq: number): Promise<void> {
    const { visitor, onStoredTwice } = this.#parts;
    const stores = ["beep b", "beep bee"].map((body) =>
      visitor.ask(
        "updatePost",
        { roomId, seq, body, version: 0, partial: body === "beep b", requestId: visitor.uuid() },
        `xoxb-${SECRET}`,
      ),
    );
    onStoredTwice((await Promise.all(stores)).flatMap((done) => done?.revision ?? []));
  }

  async #createBot(): Promise<void> {
    const { visitor, random, ownerToken } = this.#parts;
    const asOwner = <N extends "createBot" | "createBotToken" | "updateBot">(
      name: N,
      fields: Parameters<typeof visitor.ask<N>>[1],
    ) => {
      const request = { ...fields, requestId: visitor.uuid() };
      return this.#insist(async () =>
        ownerToken() === "" ? undefined : await visitor.ask(name, request, ownerToken()),
      );
    };
    const botId = (await asOwner("createBot", { name: BOT }))?.account?.id ?? 0;
    await asOwner("updateBot", { botId, commands: { commands: [{ name: "form", about: "" }] } });
    if (random.chance(STRICT_CHANCE)) await asOwner("updateBot", { botId, strictOrder: true });
    for (const kind of [BotTokenKind.BOT_TOKEN_KIND_API, BotTokenKind.BOT_TOKEN_KIND_APP]) {
      await asOwner("createBotToken", { botId, kind, secret: SECRET });
    }
  }

  async #openRoom(name: string, token: string): Promise<number> {
    const { visitor } = this.#parts;
    const room = { name, visibility: RoomVisibility.ROOM_VISIBILITY_PRIVATE };
    const made = await this.#insist(() => visitor.ask("createRoom", room, token));
    const roomId = made?.room?.id ?? 0;
    await this.#insist(() => visitor.ask("inviteMember", { roomId, username: BOT }, token));
    return roomId;
  }

  async #insist<T>(ask: () => Promise<T | undefined>): Promise<T | undefined> {
    const { visitor, gapUsMean } = this.#parts;
    while (!visitor.isStopped) {
      const answer = await ask();
      if (answer !== undefined) return answer;
      await visitor.pause(gapUsMean);
    }
    return undefined;
  }
}
