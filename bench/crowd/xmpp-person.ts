// One person's tab in XMPP: a member of multi-user chats (XEP-0045), who reads their archives
// (XEP-0313), and tells of typing (XEP-0085), of reading (XEP-0333) and of being hidden (XEP-0352).
import { LIMITS } from "@parley/protocol";
import type { WebSocket } from "ws";
import type { Employee } from "./company.ts";
import type { Arrival, Person } from "./person.ts";
import { stanzaOf, XmppStream } from "./xmpp-stream.ts";

const PROTOCOL = "http://jabber.org/protocol";
/** As on Parley's page, a page has 50 messages, and a room is marked at most every 2 s. */
const LAST_PAGE = `<set xmlns='${PROTOCOL}/rsm'><max>50</max><before/></set>`;
const MARK_PAUSE_MS = 2_000;

export const ROOMS_HOST = "conference.localhost";
export const nickOf = ({ accountId }: Employee): string => `person-${accountId}`;
export const accountOf = (employee: Employee): string => `${nickOf(employee)}@localhost`;
export const roomOf = (roomId: number): string => `room-${roomId}@${ROOMS_HOST}`;

export type Membership = "occupants" | "subscribers";

interface Rooms {
  readonly membership: Membership;
  readonly memberCounts: ReadonlyMap<number, number>;
}

/** In ids of the archive, which are times. */
interface Mark {
  seen: number;
  told: number;
  pause: NodeJS.Timeout | undefined;
}

export class XmppPerson implements Person {
  readonly #stream: XmppStream;
  readonly #arrival: Arrival;
  readonly #rooms: Rooms;
  readonly #marks = new Map<number, Mark>();
  readonly #typingIn = new Set<number>();
  #roomId: number | undefined;

  static async arrive(socket: WebSocket, arrival: Arrival, rooms: Rooms): Promise<XmppPerson> {
    const person = new XmppPerson(socket, arrival, rooms);
    try {
      await person.#enter();
      return person;
    } catch (cause) {
      await person.close();
      throw cause;
    }
  }

  private constructor(socket: WebSocket, arrival: Arrival, rooms: Rooms) {
    this.#stream = new XmppStream(socket, { ...arrival, onMessage: (one) => this.#take(one) });
    this.#arrival = arrival;
    this.#rooms = rooms;
  }

  async open(roomId: number): Promise<void> {
    this.#roomId = roomId;
    const query = `<query xmlns='urn:xmpp:mam:2'>${LAST_PAGE}</query>`;
    const end = await this.#stream.ask(`type='set' to='${roomOf(roomId)}'`, query);
    const lastId = /<last>(\d+)</.exec(end)?.[1];
    if (lastId === undefined) throw new Error("ejabberd gave an empty page of history");
    this.#see(roomId, Number(lastId));
  }

  /** A chat state holds until the next one, so it is not repeated. */
  typing(roomId: number): void {
    if (this.#typingIn.has(roomId)) return;
    this.#typingIn.add(roomId);
    this.#say(roomId, `<composing xmlns='${PROTOCOL}/chatstates'/>`);
  }

  async send(roomId: number, body: string): Promise<void> {
    this.#typingIn.delete(roomId);
    this.#say(roomId, `<body>${body}</body><active xmlns='${PROTOCOL}/chatstates'/>`);
  }

  async close(): Promise<void> {
    for (const { pause } of this.#marks.values()) clearTimeout(pause);
    this.#stream.close();
  }

  async #enter(): Promise<void> {
    const { employee, isHidden } = this.#arrival;
    await this.#stream.signIn(accountOf(employee), employee.token);
    const { membership } = this.#rooms;
    await Promise.all(membership === "occupants" ? this.#join() : this.#becomeAvailable());
    // Any earlier, and the server would hold back the rooms' answers.
    if (isHidden) this.#stream.tell("<inactive xmlns='urn:xmpp:csi:0'/>");
  }

  #join(): Promise<unknown>[] {
    const { employee } = this.#arrival;
    return employee.roomIds.map((id) => this.#stream.join(`${roomOf(id)}/${nickOf(employee)}`));
  }

  /** The roster is empty, so nobody is told. */
  #becomeAvailable(): Promise<unknown>[] {
    this.#stream.tell(stanzaOf("presence", "", ""));
    const listRooms = "<subscriptions xmlns='urn:xmpp:mucsub:0'/>";
    return [
      this.#stream.ask(`type='get' to='${ROOMS_HOST}'`, listRooms),
      // Otherwise each person's first delivery would read these from the disk, while work is timed.
      this.#stream.ask("type='get'", "<prefs xmlns='urn:xmpp:mam:2'/>"),
    ];
  }

  #take(stanza: string): void {
    const body = /<body>([^<]*)/.exec(stanza)?.[1];
    if (body === undefined || stanza.includes("<forwarded")) return;
    this.#arrival.onMessage(body);
    const [, roomId, nick] = / from='room-(\d+)@[^/']*\/([^']*)'/.exec(stanza) ?? [];
    const id = /<stanza-id[^>]* id='(\d+)'/.exec(stanza)?.[1];
    if (id === undefined) this.#arrival.onError(new Error("ejabberd did not archive a message"));
    else if (nick !== nickOf(this.#arrival.employee)) this.#see(Number(roomId), Number(id));
  }

  #see(roomId: number, id: number): void {
    if (roomId !== this.#roomId || this.#arrival.isHidden) return;
    const mark = this.#marks.get(roomId) ?? { seen: 0, told: 0, pause: undefined };
    this.#marks.set(roomId, mark);
    mark.seen = Math.max(mark.seen, id);
    if (mark.pause === undefined) this.#mark(roomId, mark);
  }

  /**
   * A room passes each marker to all its members. So only rooms in which Parley shows receipts get
   * them. For the others, the mark goes to the account's private storage (XEP-0049).
   */
  #mark(roomId: number, mark: Mark): void {
    mark.pause = undefined;
    if (mark.seen === mark.told) return;
    mark.told = mark.seen;
    mark.pause = setTimeout(() => this.#mark(roomId, mark), MARK_PAUSE_MS);
    if ((this.#rooms.memberCounts.get(roomId) ?? 0) <= LIMITS.receiptMembersMax) {
      this.#say(roomId, `<displayed xmlns='urn:xmpp:chat-markers:0' id='${mark.seen}'/>`);
      return;
    }
    const read = `<read xmlns='urn:example:read:${roomId}' id='${mark.seen}'/>`;
    const query = `<query xmlns='jabber:iq:private'>${read}</query>`;
    this.#stream.ask("type='set'", query).catch(this.#arrival.onError);
  }

  #say(roomId: number, content: string): void {
    this.#stream.tell(stanzaOf("message", `type='groupchat' to='${roomOf(roomId)}'`, content));
  }
}
