// Picks the one tab that notifies, or none while a tab is focused. A tab asks the others and goes
// ahead unless one says "hush". Tabs get a message at different times, so they remember what is
// settled.

/** `ask` claims a key, and the lowest id wins. `hush` means it was seen or already notified. */
export interface TabWord {
  readonly kind: "ask" | "hush";
  readonly key: string;
  readonly id: string;
}

export interface TabChannel {
  postMessage(word: TabWord): void;
  onmessage: ((event: MessageEvent<TabWord>) => void) | null;
  close(): void;
}

export interface TabAgreementOptions {
  /** Without a channel, each tab decides alone. */
  readonly channel: TabChannel | undefined;
  readonly isLookedAt: () => boolean;
  readonly id: string;
}

/** Allows for a busy tab. A late notification is better than one for a visible message. */
export const ANSWER_MS = 1_000;
const TOLD_MAX = 500;

export class TabAgreement {
  readonly #options: TabAgreementOptions;
  /** Open claims, by key. */
  readonly #asked = new Map<string, (isMine: boolean) => void>();
  /** Keys that need no notification, oldest first. */
  readonly #settled = new Set<string>();

  constructor(options: TabAgreementOptions) {
    this.#options = options;
    if (options.channel !== undefined) options.channel.onmessage = ({ data }) => this.#hear(data);
  }

  /** Whether this tab should notify for `key`. */
  async claim(key: string): Promise<boolean> {
    if (this.#isSettled(key)) return false;
    if (this.#options.channel !== undefined && !(await this.#ask(key))) return false;
    if (this.#isSettled(key)) return false;
    this.#settle(key);
    this.#say("hush", key);
    return true;
  }

  close(): void {
    for (const answer of [...this.#asked.values()]) answer(false);
    this.#options.channel?.close();
  }

  #ask(key: string): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => answer(true), ANSWER_MS);
      const answer = (isMine: boolean) => {
        clearTimeout(timer);
        this.#asked.delete(key);
        resolve(isMine);
      };
      this.#asked.set(key, answer);
      this.#say("ask", key);
    });
  }

  #hear({ kind, key, id }: TabWord): void {
    if (kind === "hush") {
      this.#settle(key);
      this.#asked.get(key)?.(false);
      return;
    }
    if (this.#isSettled(key)) this.#say("hush", key);
    else if (id < this.#options.id) this.#asked.get(key)?.(false);
    else if (this.#asked.has(key)) this.#say("ask", key);
  }

  #say(kind: TabWord["kind"], key: string): void {
    this.#options.channel?.postMessage({ kind, key, id: this.#options.id });
  }

  /** A message stays seen even if the user looks away right after. */
  #isSettled(key: string): boolean {
    if (this.#options.isLookedAt()) this.#settle(key);
    return this.#settled.has(key);
  }

  #settle(key: string): void {
    this.#settled.add(key);
    const [oldest] = this.#settled;
    if (this.#settled.size > TOLD_MAX && oldest !== undefined) this.#settled.delete(oldest);
  }
}
