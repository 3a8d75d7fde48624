// Debian's Glewlwyd on loopback: a provider that shares no code with Parley's library.
import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { gunzipSync } from "node:zlib";
import { expect, onTestFinished } from "vitest";
import { CLIENT_SECRET, Surfer } from "./provider.ts";

const SCHEMA = "/usr/share/doc/glewlwyd/database/init.sqlite3.sql.gz";
const MODULES = { user: "user", client: "client", user_auth_scheme: "scheme", plugin: "plugin" };

/** It ends with the test. */
export class Glewlwyd {
  readonly #port: number;
  readonly #admin = new Surfer();

  constructor(port: number) {
    this.#port = port;
  }

  get #origin(): string {
    return `http://127.0.0.1:${this.#port}`;
  }

  get issuer(): string {
    return `${this.#origin}/api/oidc`;
  }

  async start(callback: string): Promise<void> {
    // In memory, since it syncs its database 24 times for a token, and Parley waits five seconds.
    const folder = mkdtempSync("/dev/shm/parley-glewlwyd-");
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const child = spawn("glewlwyd", ["-c", this.#configure(folder)], { stdio: "ignore" });
    onTestFinished(async () => void (child.kill("SIGKILL") && (await once(child, "exit"))));
    await expect.poll(() => fetch(`${this.#origin}/config`)).toBeDefined();
    // The schema has made this account.
    await this.#send("auth", { username: "admin", password: "password" });
    await this.#send("mod/plugin", { module: "oidc", name: "oidc", parameters: this.#plugin() });
    await this.#send("client", {
      client_id: "parley",
      password: CLIENT_SECRET,
      confidential: true,
      redirect_uri: [callback],
      authorization_type: ["code"],
      token_endpoint_auth_method: ["client_secret_basic"],
      scope: [],
    });
  }

  /** As a new person, through its API. Resolves with where the browser would go next. */
  async signIn(
    person: { username: string; name: string; email: string },
    url: string,
  ): Promise<string> {
    const [surfer, login] = [new Surfer(), { ...person, password: "at the provider" }];
    await this.#send("user", { ...login, scope: ["openid", "g_profile"] });
    await this.#send("auth", login, surfer);
    await this.#send("auth/grant/parley", { scope: "openid" }, surfer, "PUT");
    return (await surfer.open(`${url}&g_continue`)).url;
  }

  #configure(folder: string): string {
    const [database, file] = [join(folder, "glewlwyd.db"), join(folder, "glewlwyd.conf")];
    using db = new DatabaseSync(database);
    db.exec(`BEGIN; ${gunzipSync(readFileSync(SCHEMA))} COMMIT;`);
    const settings = Object.entries({
      bind_address: "127.0.0.1",
      port: this.#port,
      external_url: this.#origin,
      api_prefix: "api",
      login_url: "login",
      cookie_secure: 0,
      user_middleware_module_path: mkdtempSync(join(folder, "empty")),
    });
    for (const [kind, name] of Object.entries(MODULES))
      settings.push([`${kind}_module_path`, `/usr/lib/glewlwyd/${name}`]);
    const lines = settings.map(([name, value]) => `${name}=${JSON.stringify(value)}\n`);
    writeFileSync(file, `${lines.join("")}database={type="sqlite3"; path="${database}"}\n`);
    return file;
  }

  #plugin(): object {
    const { privateKey: key, publicKey: cert } = generateKeyPairSync("rsa", {
      modulusLength: 2048,
      privateKeyEncoding: { type: "pkcs8", format: "pem" },
      publicKeyEncoding: { type: "spki", format: "pem" },
    });
    const each = (value: unknown, ...names: string[]) =>
      Object.fromEntries(names.map((name) => [name, value]));
    return {
      ...{ iss: this.issuer, key, cert, "jwt-type": "rsa", "jwt-key-size": "256" },
      ...each(600, "code-duration", "access-token-duration", "refresh-token-duration"),
      ...each(true, "auth-type-code-enabled", "pkce-allowed", "jwks-show"),
      ...each("mandatory", "name-claim", "email-claim"),
    };
  }

  async #send(path: string, body: object, surfer = this.#admin, method = "POST"): Promise<void> {
    const init = {
      method,
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    };
    const { status, text } = await surfer.open(`${this.#origin}/api/${path}`, init);
    expect(status, `${path} ${text}`).toBe(200);
  }
}
