// Random but ordinary user behaviour, through the SDK: who acts when, and how often at what.
import type { ClientHost } from "../client-host.ts";
import type { WorldOptions } from "../options.ts";
import type { Prng } from "../world/prng.ts";
import type { Scheduler } from "../world/scheduler.ts";
import { ABSENTEES } from "./activities/absentees.ts";
import { ACCOUNTS } from "./activities/identity.ts";
import { MESSAGES } from "./activities/messages.ts";
import { CATCHING_UP } from "./activities/notifications.ts";
import { type Activity, type Company, Person } from "./activities/person.ts";
import { POLLS } from "./activities/polls.ts";
import { ROOMS } from "./activities/rooms.ts";

const ACTIVITIES = { ...ABSENTEES, ...ACCOUNTS, ...CATCHING_UP, ...MESSAGES, ...POLLS, ...ROOMS };

const WEIGHTS: Record<keyof typeof ACTIVITIES, number> = {
  send: 56,
  reply: 4,
  "reply-in-thread": 5,
  "follow-thread": 2,
  "read-thread": 3,
  history: 9,
  "history-linearizable": 5,
  unread: 2,
  "unread-linearizable": 1,
  "mark-read": 6,
  delete: 4,
  edit: 4,
  react: 5,
  vote: 4,
  pin: 3,
  prefer: 2,
  "create-room": 2,
  "join-room": 4,
  "leave-room": 1,
  invite: 2,
  "invite-by-link": 2,
  "join-by-link": 2,
  kick: 1,
  ban: 1,
  meet: 1,
  "mute-member": 3,
  block: 2,
  "send-file": 3,
  "read-file": 3,
  "set-role": 1,
  "update-room": 1,
  "open-history": 2,
  "turn-public": 1,
  "open-direct": 2,
  "open-group": 1,
  save: 3,
  "update-profile": 2,
  "set-receipts": 1,
  "set-registration": 2,
  "link-password": 3,
  "deal-with-absentee": 3,
  "list-rooms": 2,
  "list-accounts": 1,
  "list-members": 3,
  "list-pins": 1,
  search: 5,
  "search-linearizable": 2,
  activity: 4,
  threads: 2,
  "arrange-sidebar": 2,
  "save-draft": 2,
  "set-notifications": 2,
  "set-details": 1,
  "set-pinning": 2,
};

export class People implements Company {
  readonly all: readonly Person[];
  readonly options: WorldOptions;
  readonly rooms: number[] = [];
  readonly publicRooms: number[] = [];
  readonly invites: string[] = [];
  readonly links: string[] = [];
  texts = 0;
  readonly #random: Prng;
  readonly #scheduler: Scheduler;
  #stopped = false;

  constructor(
    clients: readonly ClientHost[],
    random: Prng,
    scheduler: Scheduler,
    options: WorldOptions,
  ) {
    this.all = clients.map((client) => new Person(client, this));
    this.options = options;
    this.#random = random;
    this.#scheduler = scheduler;
  }

  someSecret(random: Prng): string | undefined {
    return this.invites.length === 0 ? undefined : random.pick(this.invites);
  }

  /** The secret of a recent password reset link, if any. */
  someLink(random: Prng): string | undefined {
    return this.links.length === 0 ? undefined : random.pick(this.links);
  }

  owner(): ClientHost | undefined {
    const clients = this.all.map(({ client }) => client);
    if (clients.some(({ accountId }) => accountId === 0)) return undefined;
    return clients.reduce((first, one) => (one.accountId < first.accountId ? one : first));
  }

  start(): void {
    for (const person of this.all) {
      this.#scheduler.after(this.#random.int(500_000), () => this.#live(person));
    }
  }

  stop(): void {
    this.#stopped = true;
  }

  /** Every client that can sends one message, even after the workload has ended. */
  everybodySpeaks(roomId?: number): void {
    for (const person of this.all) {
      const { client, random } = person;
      const rooms = [...person.rooms];
      if (rooms.length === 0 || !client.isSignedIn) continue;
      client.process?.deliver(() => MESSAGES.send(person, roomId ?? random.pick(rooms)));
    }
  }

  /** The room in which most of them believe to be. */
  busiestRoom(): number | undefined {
    const size = (roomId: number) => this.all.filter(({ rooms }) => rooms.has(roomId)).length;
    return this.rooms.toSorted((a, b) => size(b) - size(a))[0];
  }

  /** Runs a few activities later, if the device is up. */
  later({ client, random }: Person, act: () => unknown): void {
    const us = random.between(20, 150) * this.options.operationGapUs;
    this.#scheduler.after(us, () => {
      if (!this.#stopped) client.process?.deliver(act);
    });
  }

  #live(person: Person): void {
    if (this.#stopped) return;
    const { client, random } = person;
    // The timer is outside the client's process, which may be paused or dead.
    if (client.isSignedIn && client.accountId !== 0) {
      client.process?.deliver(() => this.#act(person));
    }
    const gap = random.exponential(this.options.operationGapUs);
    this.#scheduler.after(gap, () => this.#live(person));
  }

  #act(person: Person): void {
    const { client, random, rooms } = person;
    const room = rooms.size === 0 ? undefined : random.pick([...rooms]);
    // Sometimes in a room that they have left or never joined.
    if (random.chance(0.15) && this.rooms.length > 0) client.types(random.pick(this.rooms));
    else if (room !== undefined && random.chance(0.3)) client.types(room);
    if (random.chance(0.03)) this.#watchSome(client);
    const name = random.weighted(WEIGHTS);
    const activity: Activity = ACTIVITIES[name];
    if (room !== undefined) activity(person, room);
    else if (name === "create-room" || this.publicRooms.length === 0) ROOMS["create-room"](person);
    else ROOMS["join-room"](person);
  }

  #watchSome(client: ClientHost): void {
    const known = this.all.map((one) => one.client.accountId).filter((id) => id !== 0);
    client.watches(known.filter(() => client.random.chance(0.6)));
  }
}
