// A bucket's keys come from a file or the environment, and never from the network.
import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { codeOf } from "@parley/platform/errors";
import { decodeText, readLeniently } from "@parley/protocol/text-files";

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

/** A configured file comes before the environment, and AWS's shared file after it. */
export async function findCredentials(
  section: string,
  file?: string,
  env = process.env,
): Promise<Credentials> {
  if (file === undefined && env.AWS_ACCESS_KEY_ID) return keysIn(env, "The environment");
  const path = file ?? (env.AWS_SHARED_CREDENTIALS_FILE || join(homedir(), ".aws/credentials"));
  const bytes = await readFile(path).catch((cause) => {
    throw new Error(
      `No credentials for the bucket (${path}: ${codeOf(cause)}). Point ${section}.credentials_file at a readable file, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead.`,
    );
  });
  const profile = env.AWS_PROFILE || "default";
  return readLeniently(decodeText(bytes), (text) => {
    const [top = "", ...profiles] = text.split(/^\s*\[/m);
    const lines = profiles.find((one) => one.startsWith(`${profile}]`)) ?? top;
    return keysIn(settingsIn(lines), `Profile [${profile}] of ${path}`);
  });
}

/**
 * A value is the rest of its line, as for AWS's tools: people's own secrets have `#` and quotes in
 * them. A shell's `export`, quotes around the whole, and a comment after a space work too.
 */
function settingsIn(text: string): NodeJS.Dict<string> {
  const lines = text.matchAll(/^[^\S\r\n]*(?:export +)?(aws_\w+)[ \t]*[=:](.*)/gim);
  const settings = [...lines].map(([, key = "", rest = ""]) => {
    const quoted =
      /^(["'`])(.*?)\1(?:\s+#.*)?$/.exec(rest.trim())?.[2] ??
      /^[\u2018-\u201f](.*?)[\u2018-\u201f](?:\s+#.*)?$/.exec(rest.trim())?.[1];
    return [key.toUpperCase(), quoted ?? rest.trim().replace(/\s#.*/, "")];
  });
  return Object.fromEntries(settings);
}

function keysIn(values: NodeJS.Dict<string>, where: string): Credentials {
  const accessKeyId = values.AWS_ACCESS_KEY_ID?.trim();
  const secretAccessKey = values.AWS_SECRET_ACCESS_KEY?.trim();
  if (!accessKeyId || !secretAccessKey) {
    throw new Error(`${where} is missing AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY. Set both.`);
  }
  if (values.AWS_SESSION_TOKEN) {
    throw new Error(`${where} has a session token, which Parley can't use. Use a permanent key.`);
  }
  return { accessKeyId, secretAccessKey };
}
