// Every environment variable that the product reads. Generating fails for one that is not listed
// here, and for a listed one that no source names any more.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { code, type Page, table } from "../markdown.ts";

/** By heading. Names that mean the same share a key. */
const VARIABLES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Commands: {
    PARLEY_SERVER: "The servers to call, unless `--server` is given.",
    PARLEY_TOKEN: "A sign-in's token, used instead of the saved one.",
    PARLEY_PASSWORD: "The password, so that none is asked for.",
    PARLEY_SETUP_TOKEN:
      "The token that the first account of a reachable instance needs. The founding node logs it.",
    PARLEY_OPERATOR_TOKEN:
      "The token for operators' commands, such as the one in `operator.token` beside a node's data.",
    "PARLEY_CA PARLEY_CERT PARLEY_KEY": "The paths for `--ca`, `--cert` and `--key`.",
    XDG_STATE_HOME: "Sign-ins and unsent messages are kept under this folder.",
    TMPDIR: "Where a trial restore, `cluster recover` and `cluster rejoin` keep their copies.",
    "NO_COLOR FORCE_COLOR TERM": "Whether output has colours.",
  },
  Servers: {
    PARLEY_LOG_FORMAT:
      "`text` or `json`, unless `--log-format` is given. The default is text at a terminal.",
    PARLEY_SIGN_ON_SECRET: "The client's secret, unless `sign_on.client_secret_file` is set.",
    PARLEY_LDAP_PASSWORD: "The service account's password, unless `ldap.password_file` is set.",
    PARLEY_MAIL_PASSWORD: "The SMTP password, unless `mail.password_file` is set.",
    PARLEY_MAIL_OAUTH_SECRET:
      "The secret for SMTP's OAuth 2, unless `mail.oauth.secret_file` is set.",
    PARLEY_TURN_SECRET: "The secret of your TURN servers, unless `calls.turn.secret_file` is set.",
    PARLEY_SEALING_SECRET: "What seals second factors, unless `sealing_secret_file` is set.",
    UV_THREADPOOL_SIZE:
      "Parley sets it to 16 unless it is set. With fewer threads, the log's writes can wait for slow name lookups.",
    "HTTPS_PROXY https_proxy HTTP_PROXY http_proxy": "A proxy for outgoing requests.",
    NODE_USE_ENV_PROXY: "Node uses that proxy only if this is `1`.",
  },
  Pods: {
    "KUBERNETES_SERVICE_HOST KUBERNETES_SERVICE_PORT":
      "Where a server with a `kubernetes` section asks for the cluster's size. Kubernetes sets them.",
    RESTORE:
      "What `parley cluster init-pod` restores without `--restore`: a backup's address, and perhaps `--identity FILE`.",
  },
  Buckets: {
    "AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY":
      "The bucket's keys, unless a file with credentials is configured.",
    AWS_SESSION_TOKEN: "Refused beside those keys, because Parley needs a permanent key.",
    AWS_SHARED_CREDENTIALS_FILE:
      "The file with the keys otherwise. The default is `~/.aws/credentials`.",
    AWS_PROFILE: "The section of that file. The default is `default`.",
    "AWS_REGION AWS_DEFAULT_REGION": "The region, unless one is configured.",
    "AWS_ENDPOINT_URL_S3 AWS_ENDPOINT_URL": "The service's address, unless one is configured.",
  },
  "The launcher": {
    PARLEY_SOURCES: "If it is set, a clone runs its sources instead of the bundle.",
    PARLEY_MANUAL_UPGRADE:
      "If it is set, a server runs the installed files themselves, and never restarts for a new package. The container image sets it.",
    "CACHE_DIRECTORY XDG_CACHE_HOME":
      "A server runs from a copy of the package under the first of these, or else under `~/.cache`. systemd sets the first.",
    PARLEY_INSTALLATION:
      "The launcher sets it to the folder that a server watches for a new package.",
    PARLEY_SELF_UPGRADED:
      "The launcher sets it when a server has restarted with a new package by itself.",
    PARLEY_HANDED_OVER:
      "The launcher sets it when it starts the pinned Node, so that it does so only once.",
    NODE_OPTIONS:
      "Node's own options. For a server, the launcher adds `--max-semi-space-size=4` to save memory, unless you have set that size.",
    NODE_COMPILE_CACHE:
      "Where Node caches compiled code. The launcher passes it on to threads and child processes.",
  },
};

const ROOT = join(import.meta.dirname, "../../..");
const NAME = "[A-Z][A-Z0-9_]+";
/** Our own prefixes anywhere, a property of an environment, and names that are taken out of one. */
const READS = [
  /\b((?:PARLEY|AWS|XDG)_[A-Z0-9_]+)/g,
  new RegExp(String.raw`\benv(?:ironment)?(?:\.|\[")(${NAME})\b`, "g"),
  /\{([^{}]*)\}(?:: [\w.]+)? = (?:process\.env|env|environment)\b(?![.[])/g,
];

function check(): void {
  const exclude = ["**/*.test.*", "**/generated", "packages/sim"];
  const sources = globSync("{apps,packages}/*/{src,bin}/**/*.{ts,tsx,mjs}", { cwd: ROOT, exclude })
    .map((file) => readFileSync(join(ROOT, file), "utf8"))
    .join("\n");
  const listed = Object.values(VARIABLES).flatMap(Object.keys).join(" ").split(" ");
  const read = READS.flatMap((pattern) => [...sources.matchAll(pattern)]).flatMap(
    ([, names = ""]) => names.match(new RegExp(String.raw`\b${NAME}\b`, "g")) ?? [],
  );
  const problems = [
    ...[...new Set(read)].filter((name) => !listed.includes(name)).map((name) => `add ${name}`),
    ...listed.filter((name) => !sources.includes(name)).map((name) => `remove ${name}`),
  ];
  if (problems.length > 0) throw new Error(`In ${import.meta.filename}: ${problems.join(", ")}.`);
}

export function pages(): Page[] {
  check();
  const sections = Object.entries(VARIABLES).flatMap(([heading, variables]) => [
    `## ${heading}`,
    table(
      ["variable", "meaning"],
      Object.entries(variables).map(([names, meaning]) => [
        names.split(" ").map(code).join(", "),
        meaning,
      ]),
    ),
  ]);
  return [{ file: "environment.md", blocks: ["# Environment variables", ...sections] }];
}
