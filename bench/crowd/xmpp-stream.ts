// Just enough XMPP over WebSocket (RFC 7395). Each frame is one stanza as ejabberd spells it, so
// patterns can stand in for a parser, which would take processor time from the server.
import { once } from "node:events";
import type { WebSocket } from "ws";
import { within } from "../load.ts";

const XMPP = "urn:ietf:params:xml:ns:xmpp";
const MUC = "http://jabber.org/protocol/muc";
const OPEN = `<open xmlns='${XMPP}-framing' to='localhost' version='1.0'/>`;
/** As long as Parley's SDK waits for an answer. */
const ANSWER_MS_MAX = 10_000;
const JOIN_MS_MAX = 60_000;

export interface StreamEvents {
  onFrame(): void;
  onMessage(stanza: string): void;
  /** For a failure that nobody waits for. */
  onError(cause: unknown): void;
}

export class XmppStream {
  readonly #socket: WebSocket;
  readonly #events: StreamEvents;
  /** By the id of the answer, or by its name while signing in. */
  readonly #awaited = new Map<string, PromiseWithResolvers<string>>();
  #asked = 0;

  /** Takes a socket that is still connecting. */
  constructor(socket: WebSocket, events: StreamEvents) {
    this.#socket = socket;
    this.#events = events;
    socket.on("message", (data) => this.#take(String(data)));
    socket.on("close", () => this.#fail([...this.#awaited.keys()], "ejabberd hung up"));
  }

  async signIn(account: string, token: string): Promise<void> {
    await once(this.#socket, "open");
    const plain = Buffer.from(`\0${account.split("@")[0]}\0${token}`).toString("base64");
    await this.#exchange(OPEN, "stream:features");
    await this.#exchange(`<auth xmlns='${XMPP}-sasl' mechanism='PLAIN'>${plain}</auth>`, "success");
    await this.#exchange(OPEN, "stream:features");
    await this.ask("type='set'", `<bind xmlns='${XMPP}-bind'><resource>tab</resource></bind>`);
  }

  /** Sends an `iq`, and resolves with the answer. */
  ask(attributes: string, content: string): Promise<string> {
    const id = this.#nextId();
    return this.#exchange(stanzaOf("iq", `id='${id}' ${attributes}`, content), id);
  }

  /** Resolves when the room has reflected the presence. */
  join(occupant: string): Promise<string> {
    const id = this.#nextId();
    const presence = stanzaOf("presence", `id='${id}' to='${occupant}'`, `<x xmlns='${MUC}'/>`);
    return this.#exchange(presence, id, JOIN_MS_MAX);
  }

  tell(xml: string): void {
    this.#socket.send(xml);
  }

  close(): void {
    this.#socket.removeAllListeners("close").terminate();
  }

  #nextId(): string {
    this.#asked += 1;
    return `q${this.#asked}`;
  }

  #exchange(xml: string, key: string, msMax = ANSWER_MS_MAX): Promise<string> {
    const answer = Promise.withResolvers<string>();
    this.#awaited.set(key, answer);
    this.tell(xml);
    const forget = (): boolean => this.#awaited.delete(key);
    return within(msMax, "an answer", answer.promise).finally(forget);
  }

  #take(stanza: string): void {
    this.#events.onFrame();
    const [, name = "", attributes = ""] = /^<([\w:]+)([^>]*)/.exec(stanza) ?? [];
    const isError = attributes.includes(" type='error'");
    if (name === "message" && !isError) {
      this.#events.onMessage(stanza);
      return;
    }
    const key = / id='(q\d+)'/.exec(attributes)?.[1] ?? name;
    if (isError) this.#fail([key], `ejabberd refused: ${/<error.*/s.exec(stanza)?.[0]}`);
    else if (name === "failure") this.#fail(["success"], `ejabberd refused: ${stanza}`);
    else this.#awaited.get(key)?.resolve(stanza);
  }

  #fail(keys: readonly string[], reason: string): void {
    const answers = keys.flatMap((key) => this.#awaited.get(key) ?? []);
    for (const { reject } of answers) reject(new Error(reason));
    if (answers.length === 0) this.#events.onError(new Error(reason));
  }
}

export function stanzaOf(name: string, attributes: string, content: string): string {
  return `<${name} xmlns='jabber:client' ${attributes}>${content}</${name}>`;
}
