// One of the people, with what the activities need.
import type { Calls } from "../../calls.ts";
import type { ClientHost } from "../../client-host.ts";
import type { WorldOptions } from "../../options.ts";
import type { Prng } from "../../world/prng.ts";

/**
 * `roomId` is one of the person's rooms. The history records a failed call, so an activity rejects
 * only if the simulator has a defect. That fails the seed.
 */
export type Activity = (me: Person, roomId: number) => unknown;

/** What the people of one world know together. */
export interface Company {
  readonly all: readonly Person[];
  readonly options: WorldOptions;
  /** Rooms that were made, and the public ones among them. */
  readonly rooms: number[];
  readonly publicRooms: number[];
  /** Secrets of the latest invites, and of the latest password reset links. */
  readonly invites: string[];
  readonly links: string[];
  /** Numbers the texts, so that no two are alike. */
  texts: number;
  /** The secret of a recent invite, if any. */
  someSecret(random: Prng): string | undefined;
  /** The first account, but only once all have registered, so that nobody is locked out. */
  owner(): ClientHost | undefined;
  later(person: Person, act: () => unknown): void;
}

export class Person {
  readonly client: ClientHost;
  readonly calls: Calls;
  readonly random: Prng;
  readonly username: string;
  readonly people: Company;
  /** Where they believe to be a member. */
  readonly rooms = new Set<number>();

  constructor(client: ClientHost, people: Company) {
    this.client = client;
    this.calls = client.calls;
    this.random = client.random;
    this.username = client.username;
    this.people = people;
  }

  other(): Person {
    return this.random.pick(this.people.all.filter((one) => one !== this));
  }

  /** Such as "c1 says 17". */
  text(...words: string[]): string {
    return [this.client.name, ...words, this.people.texts++].join(" ");
  }

  /** Notes the room that a call has answered with. */
  entered(
    response: { readonly room?: { readonly id: number } | undefined } | undefined,
  ): number | undefined {
    const roomId = response?.room?.id;
    if (roomId !== undefined) this.rooms.add(roomId);
    return roomId;
  }

  /** Makes a link's secret, and adds it to the `kept` latest. */
  newSecret(latest: string[], kept: number): string {
    const secret = Buffer.from(this.random.bytes(24)).toString("base64url");
    if (latest.push(secret) > kept) latest.shift();
    return secret;
  }

  /** Mostly the default. */
  linkTtlMs(): number {
    return this.random.chance(0.3) ? this.random.between(1_000, 20_000) : 0;
  }
}
