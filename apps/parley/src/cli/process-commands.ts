// Commands that run servers. What they run is loaded on demand.
import { DEV_FOLDER } from "../config/defaults.ts";
import { givenPath } from "../config/paths.ts";
import type { ControlReply } from "../dev/control.ts";
import { CONTROL_COMMANDS } from "../dev/control-commands.ts";
import { addressList, nodeNumber, wholeNumber } from "./arguments.ts";
import {
  AS_JSON,
  argument,
  type Commands,
  flag,
  type Lines,
  option,
  plain,
  printLines,
  required,
  type Values,
} from "./entry.ts";
import { ExitCode } from "./exit-codes.ts";

const DEV_INPUTS = {
  nodes: option("--nodes <n>", "how many nodes (default: as before, or 5)", wholeNumber(1, 9)),
  witnesses: option(
    "--witnesses <n>",
    "how many witnesses besides, which vote and keep no messages (default: as before, or 0)",
    wholeNumber(0, 4),
  ),
  data: option("--data <folder>", "where messages, logs and addresses are kept", givenPath).or(
    DEV_FOLDER,
  ),
  basePort: option(
    "--base-port <n>",
    "node n listens on base + n (default: 7400)",
    wholeNumber(1024, 64_000),
  ),
  fresh: flag("--fresh", "erase what is there and begin anew"),
  supervise: flag("--supervise", "start again every node that dies"),
  demo: flag("--demo", "fill it with people and conversations, to look around in"),
};
export type DevFlags = Values<typeof DEV_INPUTS>;

const SERVER_INPUTS = {
  id: required("--id <n>", "which node of the cluster this is", nodeNumber),
  config: option("--config <file>", "the YAML file that lists the nodes", givenPath),
  join: option(
    "--join <host:port,…>",
    "members of a cluster that this server joins (then `parley add-server` adds it)",
    addressList,
  ),
  data: option("--data <folder>", "where a server that joins keeps its data", givenPath),
  witness: flag("--witness", "join as a witness: vote, keep no messages, serve no clients"),
  insecure: flag("--insecure", "listen beyond loopback without encryption"),
};
export type ServerFlags = Values<typeof SERVER_INPUTS>;

export const commands: Commands = {
  dev: plain({
    help: "run a whole cluster on this machine, and break it by hand",
    takes: DEV_INPUTS,
    run: async (flags) => (await import("../dev/supervisor.ts")).runDev(flags),
  }),

  "dev-control": plain({
    help: "kill, pause, resume, restart, cut-off (from the other nodes), isolate (from clients, too) or heal a node of a running `parley dev`",
    takes: {
      cmd: argument("<action>").oneOf(CONTROL_COMMANDS),
      node: argument("[node]", "the node's number", nodeNumber),
      data: option("--data <folder>", "the folder of that cluster", givenPath).or(DEV_FOLDER),
      json: AS_JSON,
    },
    async run({ data, json, ...request }) {
      const { askSupervisor, findControlPath } = await import("../dev/control.ts");
      const reply = await askSupervisor(findControlPath(data), request);
      printLines(json ? [JSON.stringify(reply)] : replyLines(reply));
      if (!reply.ok) process.exitCode = ExitCode.failure;
    },
  }),

  server: plain({
    help: "run one node of a cluster",
    takes: SERVER_INPUTS,
    run: async (flags) => (await import("../server/server.ts")).runServer(flags),
  }),
};

function replyLines(reply: ControlReply): Lines {
  if (!reply.ok) throw new Error(reply.error);
  const { ok: _, nodes, ...fields } = reply;
  const words = Object.entries(fields).map(([name, value]) => `${name} ${String(value)}`);
  const nodeLine = (node: object) => `  ${Object.entries(node).flat().join(" ")}`;
  return [["done", ...words].join("  "), Array.isArray(nodes) && nodes.map(nodeLine)];
}
