// `parley certs`: what encrypts and authenticates a cluster (P10).
import { join } from "node:path";
import { createAuthority, loadIssuer, writePair } from "../certs/folder.ts";
import { isLoopback } from "../config/addresses.ts";
import { CA_FILE, CERTS_FOLDER } from "../config/defaults.ts";
import { givenPath, shownPath } from "../config/paths.ts";
import { NAME_PATTERN } from "../tls/certified-name.ts";
import { day } from "../tls/reading.ts";
import { nodeNumber, wholeNumber } from "./arguments.ts";
import {
  type Action,
  AS_JSON,
  argument,
  type Commands,
  commandKind,
  flag,
  group,
  option,
  rest,
} from "./entry.ts";
import { type Print, printer } from "./json.ts";
import { UsageError } from "./usage-error.ts";

/** The authority outlives what it signs. */
const AUTHORITY_DAYS = 3_650;
/** Browsers accept at most 825. */
const CERTIFICATE_DAYS = 800;

const VALIDITY = {
  days: option("--days <n>", "how long it is valid", wholeNumber(1, 3_650)).or(CERTIFICATE_DAYS),
  replace: flag("--replace", "overwrite an existing certificate"),
};

const inFolder = commandKind(
  {
    config: option("--config <file>", "the cluster's YAML configuration", givenPath),
    dir: option(
      "--dir <folder>",
      "certificate folder (default: certs/ next to the configuration, or here)",
      givenPath,
    ),
    json: AS_JSON,
  },
  ({ config, dir, json }, run: Action<{ folder: string; print: Print }>) => {
    const folder = dir ?? (config === undefined ? CERTS_FOLDER : join(config, "..", CERTS_FOLDER));
    return run({ folder, print: printer(json, JSON.stringify) });
  },
);

const init = inFolder({
  help: "create the cluster's certificate authority (CA)",
  takes: {
    cluster: option("--cluster <name>", "cluster name to put in certificates").or("parley"),
  },
  check: ({ cluster }) => validName("A cluster name", cluster),
  async run({ cluster, config }, { folder, print }) {
    const paths = await createAuthority(folder, cluster, AUTHORITY_DAYS);
    const where = config === undefined ? "" : ` --config ${config}`;
    print(
      { files: [paths.certificate, paths.key] },
      `Created a certificate authority (CA) for ${cluster}:`,
      `  ${shownPath(paths.certificate)}   public: copy it to every node and client`,
      `  ${shownPath(paths.key)}   secret: it issues node and operator certificates, so keep it off the nodes`,
      "",
      "Next:",
      `  parley certs node${where === "" ? " --config config.yaml" : where}      a certificate for each node`,
      `  parley certs client --operator${where}   one for yourself`,
      "",
      "To make a browser trust the nodes, import ca.crt as an authority: in Firefox under Privacy & Security,",
      "View Certificates, Authorities; in Chrome under Privacy and security, Security, Manage certificates.",
      "For curl and other programs, on Debian or Ubuntu:",
      `  sudo cp ${shownPath(paths.certificate)} /usr/local/share/ca-certificates/parley-${cluster}.crt && sudo update-ca-certificates`,
    );
  },
});

const node = inFolder({
  help: "create node certificates",
  takes: {
    ...VALIDITY,
    ids: rest("[ids...]", "node ids (default: all in the configuration)", nodeNumber).or([]),
    extraHosts: option("--host <name,…>", "extra host names or addresses", hostList).or([]),
  },
  async run({ config, ids, extraHosts, days, replace }, { folder, print }) {
    const issue = await loadIssuer(folder);
    const files: string[] = [];
    const lines: string[] = [];
    for (const { id, hosts } of await subjects(config, ids, extraHosts)) {
      // A node is also called from its own machine.
      const names = [...hosts, "localhost", "127.0.0.1", "::1"];
      const issued = await issue({ role: "node", name: String(id) }, names, { days });
      const { certificate, key } = writePair(folder, `node-${id}`, issued, replace);
      files.push(certificate, key);
      const remote = hosts.find((host) => !isLoopback(host));
      const where = remote === undefined ? "this machine" : `node ${id}'s machine (${remote})`;
      lines.push(
        `node ${id} (${hosts.join(", ")}), valid until ${until(days)}`,
        `  copy ${shownPath(certificate)}, ${shownPath(key)} and ${shownPath(join(folder, CA_FILE))}`,
        `  to ${CERTS_FOLDER}/ next to the configuration on ${where}`,
      );
    }
    const hint =
      "Running nodes pick up new certificates within seconds. Restart them only to turn TLS on.";
    print({ files }, lines, "", hint);
  },
});

const client = inFolder({
  help: "create a certificate for a user or an operator",
  takes: {
    ...VALIDITY,
    owner: argument("[name]", "who it is for"),
    operator: flag("--operator", "allow changes to the cluster"),
  },
  async run({ owner, operator, days, replace }, { folder, print }) {
    const issue = await loadIssuer(folder);
    const role = operator ? "operator" : "client";
    const name = validName("A name", owner ?? role);
    const file = owner === undefined ? "client" : `client-${name}`;
    const pair = writePair(folder, file, await issue({ role, name }, [], { days }), replace);
    const files = [pair.certificate, pair.key];
    const [certificate, key, ca] = [...files, join(folder, CA_FILE)].map(shownPath);
    print(
      { files },
      operator
        ? `Created an operator certificate for ${name}, valid until ${until(days)}. Anyone who has it can change the cluster.`
        : `Created a client certificate for ${name}, valid until ${until(days)}. People still need to sign in.`,
      owner === undefined
        ? `  Commands run next to ${CERTS_FOLDER}/ find it automatically. Elsewhere, use`
        : "  Use it with",
      `  parley status --server host:port --ca ${ca} --cert ${certificate} --key ${key}`,
      "  or set PARLEY_CA, PARLEY_CERT and PARLEY_KEY.",
    );
  },
});

export const commands: Commands = {
  certs: group("create TLS certificates for a cluster", {
    init,
    node,
    client,
  }),
};

function hostList(text: string, before: string[] = []): string[] {
  return [...before, ...text.split(",")];
}

function validName(what: string, name: string): string {
  if (NAME_PATTERN.test(name)) return name;
  throw new UsageError(`${what} can have up to 63 letters, digits, dots, dashes and underscores.`);
}

function until(days: number): string {
  return day(new Date(Date.now() + days * 24 * 60 * 60_000));
}

/** The named nodes, or all of the file, each with the hosts that its certificate names. */
async function subjects(config: string | undefined, ids: readonly number[], hosts: string[]) {
  const needsNoFile = ids.length === 1 && hosts.length > 0;
  if (config === undefined) {
    if (needsNoFile) return ids.map((id) => ({ id, hosts }));
    throw new UsageError(
      "Use --config, or give one node and its host: parley certs node 3 --host 10.0.0.3",
    );
  }
  const { loadConfig } = await import("../config/load.ts");
  const { nodes } = loadConfig(config, { forCertificates: true });
  for (const id of ids) {
    if (nodes.some((node) => node.id === id)) continue;
    if (needsNoFile) return [{ id, hosts }];
    throw new UsageError(`${config} has no node ${id}. Give its address with --host.`);
  }
  const wanted = nodes.filter(({ id }) => ids.length === 0 || ids.includes(id));
  return wanted.map(({ id, host, listenHost }) => {
    const own = [host, listenHost].filter((one) => one !== "0.0.0.0" && one !== "::");
    return { id, hosts: [...new Set([...own, ...hosts])] };
  });
}
