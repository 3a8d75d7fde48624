// Signs in by a code that the person confirms in the page. That also works over SSH.
import { setTimeout as delay } from "node:timers/promises";
import { newSecret } from "@parley/client";
import { ParleyError, type SignInDeviceResponse } from "@parley/protocol";
import { flag } from "../framework/entry.ts";
import { isInteractive } from "../framework/prompt.ts";
import { printable } from "../text/format.ts";
import type { Caller, Connected } from "./connection.ts";
import { linkLine } from "./links.ts";
import type { CommonFlags } from "./options.ts";
import { entranceOf } from "./registration.ts";

const ASK_EVERY_MS = 1_000;
const WAIT_MS_MAX = 10 * 60_000;

export const BROWSER = flag("--browser", "confirm in the page, as for single sign-on");

/** If asked to, or if a person could get in no other way. */
export async function wantsBrowser(
  flags: CommonFlags & { readonly browser?: boolean },
  caller: Caller,
): Promise<boolean> {
  if (flags.browser || flags.username !== undefined || !isInteractive())
    return flags.browser === true;
  return (await entranceOf(caller))?.passwordsOff === true;
}

export async function signInByBrowser(
  { client, trust, call }: Connected,
  device: string,
): Promise<SignInDeviceResponse> {
  const request = { secret: newSecret(), device };
  let reply = await call("signInDevice", request);
  const page = linkLine(client, "/device", trust !== undefined);
  process.stderr.write(`Open this page:\n${page}\nand enter the code ${printable(reply.code)}\n`);
  for (const endMs = performance.now() + WAIT_MS_MAX; reply.token === ""; ) {
    if (performance.now() > endMs)
      throw new ParleyError("UNAUTHENTICATED", "Nobody confirmed the code. Try again.");
    await delay(ASK_EVERY_MS);
    reply = await call("signInDevice", request);
  }
  client.useToken(reply.token, reply.revision);
  return reply;
}
