// One of the people, with what the activities need.
import type { Calls } from "../calls.ts";
import type { ClientHost } from "../client-host.ts";
import type { Prng } from "../world/prng.ts";
import type { People } from "./people.ts";

/**
 * `roomId` is one of the person's rooms. The history records a failed call, so an activity rejects
 * only if the simulator has a defect. That fails the seed.
 */
export type Activity = (me: Person, roomId: number) => unknown;

export class Person {
  readonly client: ClientHost;
  readonly calls: Calls;
  readonly random: Prng;
  readonly username: string;
  readonly people: People;
  /** Where they believe to be a member. */
  readonly rooms = new Set<number>();

  constructor(client: ClientHost, people: People) {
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
