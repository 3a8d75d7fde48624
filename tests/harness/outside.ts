// The world outside a cluster, on loopback: a mail server, an app and a web page. Each keeps what
// it was sent, and can be made to fail.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { SMTPServer } from "smtp-server";

export const MAIL_PASSWORD = "mail-secret";

export class MailServer {
  /** The recipient of each mail. */
  readonly recipients: string[] = [];
  /** Each whole mail, without the soft line breaks of quoted-printable. */
  readonly texts: string[] = [];
  connections = 0;
  logins = 0;
  /** It greets with 421, or takes no login. */
  fault: "down" | "password" | undefined;
  readonly #server = new SMTPServer({
    disabledCommands: ["STARTTLS"],
    disableReverseLookup: true,
    closeTimeout: 1,
    onConnect: (_, done) => {
      this.connections += 1;
      done(this.fault === "down" ? refusal(421) : null);
    },
    onAuth: ({ password }, _, done) => {
      this.logins += 1;
      if (password === MAIL_PASSWORD && this.fault !== "password") done(null, { user: "parley" });
      else done(refusal(535));
    },
    onData: (stream, { envelope }, done) => {
      this.recipients.push(...envelope.rcptTo.map(({ address }) => address));
      void stream.toArray().then((chunks) => {
        this.texts.push(String(Buffer.concat(chunks)).replaceAll("=\r\n", ""));
        done();
      }, done);
    },
  }).on("error", () => {});

  /** Resolves with the section `mail`. A server needs MAIL_PASSWORD too. */
  async start() {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const { port } = this.#server.server.address() as AddressInfo;
    return { host: "127.0.0.1", port, from: "chat@example.org", username: "parley" };
  }

  stop(): void {
    this.#server.close();
  }
}

function refusal(responseCode: number): Error {
  return Object.assign(new Error("not now"), { responseCode });
}

/** It answers a POST as an app with a request URL, and a GET with a page. */
export class WebServer {
  readonly events: { readonly id: string; readonly text: string; readonly ts: string }[] = [];
  requests = 0;
  status = 200;
  readonly #server = createServer(async (request, response) => {
    this.requests += 1;
    if (request.method === "GET") {
      return void response.setHeader("content-type", "text/html").end("<title>A page</title>");
    }
    const { challenge = "", event_id: id, event } = JSON.parse(await text(request));
    if (this.status === 200 && event?.type === "message") {
      this.events.push({ id, text: event.text, ts: event.ts });
    }
    response.writeHead(this.status).end(challenge);
  });

  /** Resolves with its URL. */
  async start(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }
}
