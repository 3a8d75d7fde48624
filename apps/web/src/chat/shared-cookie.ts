// Each node's address has its own storage. Only cookies are shared across ports and subdomains.
import type { Chat } from "./chat.ts";

export type SharedCookie = ReturnType<typeof sharedCookie>;

/** A value for this account's pages at all nodes. Other hosts see it too, so it holds no secret. */
export function sharedCookie({ scope, client }: Chat, subject: string, seconds: number) {
  const domain = () => commonDomain(location.hostname, client.state.pages);
  // With the domain in the name, a cookie from before a change of nodes can't hide this one.
  const prefix = () => `${encodeURIComponent(`parley-${subject}-${scope}-${domain()}`)}=`;
  const get = () => document.cookie.split(prefix())[1]?.split(";")[0] ?? "";
  const set = (value: string) => {
    // Browsers refuse a public suffix or a part of an IP address. This host alone is then left.
    for (const where of [domain(), ""]) {
      // biome-ignore lint/suspicious/noDocumentCookie: older browsers have no Cookie Store API
      document.cookie = `${prefix()}${value};domain=${where};path=/;max-age=${seconds};samesite=strict`;
      if (get() === value) return;
    }
  };
  return { get, set };
}

/** `pages` are origins, or host:port. Empty if they have nothing in common with `host`. */
export function commonDomain(host: string, pages: readonly string[]): string {
  const hosts = pages.map((page) => `.${page.toLowerCase().replace(/^.*\/\/|:\d+$/g, "")}`);
  const domains = host.split(".").map((_, at, labels) => labels.slice(at).join("."));
  return domains.find((domain) => hosts.every((one) => one.endsWith(`.${domain}`))) ?? "";
}
