// The shape of the configuration file. `nodes` alone is enough; everything else has a default.
import { isIPv6 } from "node:net";
import { attempt } from "@parley/platform/errors";
import * as v from "valibot";
import { parseAddress } from "./addresses.ts";
import { Networks } from "./networks.ts";
import {
  bytes,
  capped,
  milliseconds,
  oneOf,
  seconds,
  text,
  whole,
  written,
  yesOrNo,
} from "./values.ts";

const LOG_LEVELS = ["debug", "info", "warn", "error"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

const LISTED_MAX = 64;

const count = capped(whole(1), 1_000_000_000);
const size = (min: number) => capped(bytes(min), 1024 ** 5);
/** Ten years is also the longest sign-in that the chat accepts. */
const time = capped(milliseconds(1), 10 * 365 * 24 * 60 * 60 * 1_000);

const isMap = (value: unknown) =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Reports every unknown key. `strictObject` would report only the first. */
function section<const E extends v.ObjectEntries>(entries: E) {
  const map = written((value) => (isMap(value) ? value : undefined), "a section of settings");
  return v.pipe(map, v.objectWithRest(entries, v.never())) as unknown as v.GenericSchema<
    unknown,
    v.InferOutput<v.ObjectSchema<E, undefined>>
  >;
}

/** A section that may be left out, as may each of its settings. */
function optionalSection<const E extends v.ObjectEntries>(entries: E) {
  return v.optional(section(v.partial(v.object(entries)).entries));
}

function list<const T extends v.GenericSchema>(item: T, min: number, expected: string) {
  const isList = (value: unknown) =>
    Array.isArray(value) && value.length >= min && value.length <= LISTED_MAX ? value : undefined;
  return v.pipe(written(isList, `a list of ${min}–${LISTED_MAX} ${expected}`), v.array(item));
}

function hostIn(value: unknown, name: RegExp): string | undefined {
  if (typeof value !== "string") return undefined;
  const text = value.trim();
  const bare = text.replace(/^\[(.*)\]$/, "$1");
  return isIPv6(bare.replace(/%.*/, "")) ? bare : name.exec(text)?.[0];
}

const BARE = "a bare name or address, without a port";
const host = written((value) => hostIn(value, /^[\w.-]{1,253}$/), BARE);
/** Only this machine has to understand it. */
const listenHost = written((value) => hostIn(value, /^[^\s:/]{1,253}$/), BARE);

/** `host: "10.0.0.1:7400"` says the port, too. */
function withPortOfHost(value: unknown): unknown {
  if (!isMap(value)) return value;
  const { host, port, ...rest } = value as Record<string, unknown>;
  const place = typeof host === "string" && !isIPv6(host) ? parseAddress(host) : undefined;
  const isSame = port === undefined || port === place?.port || port === `${place?.port}`;
  return place === undefined || !isSame ? value : { ...rest, ...place };
}

/** An origin in its usual form: what browsers send as `Origin`. */
function originIn(value: unknown): string | undefined {
  const url = typeof value === "string" && value.length <= 255 ? URL.parse(value) : null;
  const isBare = url?.href === `${url?.origin}/` && !/[?#]/.test(String(value));
  return isBare && /^https?:$/.test(url.protocol) ? url.origin : undefined;
}

const node = v.pipe(
  v.unknown(),
  v.transform(withPortOfHost),
  section({
    id: whole(1, 1_000_000),
    host,
    port: whole(1, 65_535),
    db_path: text("a path"),
    /** Default: voter. A witness votes and keeps the log, has no chat and serves no clients. */
    role: v.optional(oneOf("voter", "witness")),
    /** Higher is preferred as leader. Default: 0. */
    priority: v.optional(whole(0, 100)),
    /** 0 = no HTTP. Default: port + 1000. */
    http_port: v.optional(whole(0, 65_535)),
    /** Where browsers reach the node behind a proxy. Default: `http(s)://host:http_port`. */
    public_url: v.optional(
      written(originIn, "an origin such as https://chat.example.org, without a path"),
    ),
    /** The address to listen on, where that is not `host` (behind a NAT, or 0.0.0.0). */
    listen_host: v.optional(listenHost),
  }),
);

const address = written((value) => {
  const text = typeof value === "string" ? value.trim() : "";
  return parseAddress(text) === undefined ? undefined : text;
}, "host:port of a member of the cluster to join");

const network = written(
  (value) =>
    typeof value === "string" && attempt(() => new Networks([value])) ? value : undefined,
  "an address or a network such as 10.0.0.7 and 10.0.0.0/8",
);
const networks = list(network, 0, "addresses and networks such as 10.0.0.7 and 10.0.0.0/8");

/** Never repeats the value, which may be a private key. */
const publicKey = v.custom<string>(
  (value) => typeof value === "string" && /^age1[a-z0-9]{58,4000}$/.test(value),
  "this is not a public key (age1…); create one with `parley backup-key FILE`",
);

function destinationIn(value: unknown): string | undefined {
  if (typeof value !== "string" || value === "" || value.length > 800) return undefined;
  const isUrl = /^\w+:\//.test(value);
  return !isUrl || /^s3:\/\/\w[\w.-]*(\/\w[\w.-]*)*\/?$/.test(value) ? value : undefined;
}

/** An origin, and the path below it if the service has one. */
function endpointIn(value: unknown): string | undefined {
  const [, origin, path = ""] =
    /^(\w+:\/\/[^/]*)((?:\/[\w.~-]{1,100}){0,8})\/?$/.exec(String(value)) ?? [];
  return originIn(value) ?? originIn(origin)?.concat(path);
}

const backupSettings = section({
  to: written(destinationIn, "a folder, or s3://bucket/prefix made of letters, digits and ._-"),
  every: v.optional(seconds(1, 366 * 86_400), "1 day"),
  keep: v.optional(whole(1, 10_000), 14),
  /** How long the destination may stay silent. */
  timeout: v.optional(seconds(1, 300), "2min"),
  encrypt_to: v.optional(
    v.pipe(
      v.unknown(),
      v.transform((value) => [value].flat()),
      v.array(publicKey),
      v.check((keys) => keys.length > 0 && keys.length <= LISTED_MAX, `list 1–${LISTED_MAX} keys`),
    ),
  ),
  endpoint: v.optional(written(endpointIn, "an address such as https://s3.example.org")),
  region: v.optional(text("a region such as eu-west-1")),
  credentials_file: v.optional(text("a path")),
});
/** Once `to` is an absolute path, nobody could tell that it said `host:/folder`. */
const backup = v.pipe(
  backupSettings,
  v.transform((settings) => ({ ...settings, toAsWritten: settings.to })),
);
export type BackupConfig = v.InferOutput<typeof backup>;

const contact = written(
  (value) =>
    /^(mailto:\S{3,200}|https:\/\/\S{1,200})$/.exec(typeof value === "string" ? value : "")?.[0],
  "an address such as mailto:admin@example.org or https://example.org",
);

const entries = {
  /** Members of the cluster that this server joins; then `nodes` lists itself or is left out. */
  join: v.optional(
    v.pipe(
      v.unknown(),
      v.transform((value) => (typeof value === "string" ? value.split(",") : value)),
      list(address, 1, "host:port"),
    ),
  ),
  /** Folder that relative db_paths start from. Default: the folder of the file. */
  data_dir: v.optional(text("a folder")),
  /** Accepts that anyone who reaches the ports can read and write (P10). */
  insecure: v.optional(yesOrNo),
  /** `{id}` stands for the node's id. Default: `certs` beside the file, if it has `ca.crt`. */
  tls: optionalSection({
    dir: text("a folder"),
    ca: text("a path"),
    cert: text("a path"),
    key: text("a path"),
  }),
  http: optionalSection({
    /** Proxies whose `X-Forwarded-For` is trusted, besides those on this machine. */
    trusted_proxies: networks,
    /** Who gets `/metrics` and the details of `/readyz`. Default: everybody. */
    metrics_for: networks,
  }),
  limits: optionalSection({
    connections_max: capped(whole(1), 1_000_000),
    sessions_max: capped(whole(1), 1_000_000),
    pending_writes_max: count,
    pending_reads_max: count,
    log_cache_bytes_max: size(1),
    sends_per_second: count,
    sends_burst: count,
    login_failures_max: count,
    login_pause_ms: time,
    token_ttl_ms: time,
    disk_reserve_bytes: size(0),
  }),
  timing: optionalSection({
    tick_ms: milliseconds(1, 1_000),
    heartbeat_ms: milliseconds(1, 10_000),
    election_ms: milliseconds(1, 60_000),
  }),
  compaction: optionalSection({
    log_entries_max: count,
    log_bytes_max: size(1),
    log_tail_entries: count,
    witness_log_bytes_max: size(1),
    copy_bytes_per_second: size(64 * 1024),
    copy_idle_ms: time,
  }),
  /** With this section, a spare learner takes the place of a voter that has been dead for long. */
  autopilot: optionalSection({ dead_after_seconds: seconds(1, 86_400), min_voters: whole(1, 64) }),
  backup: v.optional(backup),
  push: optionalSection({
    enabled: yesOrNo,
    contact,
    allow_networks: networks,
    timeout: seconds(1, 300),
  }),
  log: optionalSection({ level: oneOf(...LOG_LEVELS) }),
};

const nodes = list(node, 1, "nodes, each with {id, host, port, db_path}");

export const fileSchema = section({ nodes, ...entries });
export const joiningFileSchema = section({ nodes: v.optional(nodes), ...entries });

export type ConfigFile = v.InferOutput<typeof fileSchema>;
