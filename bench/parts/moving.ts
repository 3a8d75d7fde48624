// `parley import slack` and `parley export` at two sizes, beside ordinary sends.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { busyWorkspace, writeZip } from "../../tests/harness/slack-export.ts";
import { Cluster } from "../cluster.ts";
import { prepareFleet } from "../fleet.ts";
import { closedLoop, inTurn, perSecondSince, TEXTS } from "../load.ts";
import type { Options } from "../options.ts";
import { startParley } from "../peers/parley.ts";
import { Servers } from "../servers.ts";
import { table, whole } from "../stats.ts";
import type { Report } from "./part.ts";

const MESSAGES_MAX = 1_000_000;
const WRITERS = 256;
const TELL_PEAK = `data:text/javascript,process.on("exit",()=>console.error("peak",process.resourceUsage().maxRSS))`;

export async function moving(options: Options): Promise<Report> {
  const count = Math.min(options.messages, MESSAGES_MAX);
  const small = await move(options, count / 10);
  const before = await sendsPerSecond(options);
  console.error(`sends: ${whole(before)} a second`);
  const large = await move(options, count);
  const sends = (before + (await sendsPerSecond(options))) / 2;
  const rows = (["import", "export"] as const).map((name) => {
    const { perSecond, mib } = large[name];
    const ratio = (value: number) => `**${value.toFixed(2)}**`;
    return [
      name,
      whole(perSecond),
      ratio(perSecond / sends),
      whole(mib),
      ratio(mib / small[name].mib),
    ];
  });
  const header = [
    `${whole(count)} messages`,
    "a second",
    "this : sends",
    "the command's peak, MiB",
    `this : ${whole(count / 10)} messages`,
  ];
  return {
    sections: {
      moving: table(header, [...rows, [`sends, ${WRITERS} writers`, whole(sends), "", "", ""]]),
    },
  };
}

async function sendsPerSecond({ program, windowMs }: Options): Promise<number> {
  await using servers = new Servers();
  await using writers = await (await startParley(servers, program, "shared")).connect(WRITERS);
  const load = { count: WRITERS, warmUpMs: 4 * windowMs, windowMs: 3 * windowMs };
  return (await closedLoop(writers, load)).perSecond;
}

async function move({ program }: Options, count: number) {
  await using servers = new Servers();
  const zip = await writeZip(
    join(servers.dir, "slack.zip"),
    busyWorkspace(count, (at) => inTurn(TEXTS, at)),
  );
  const { addresses } = await Cluster.start(servers, { program });
  const { tokens } = await prepareFleet(addresses, "bench", { accounts: 1 });
  const env = {
    ...process.env,
    PARLEY_SERVER: addresses.join(),
    PARLEY_TOKEN: tokens[0],
    XDG_STATE_HOME: servers.dir,
  };
  const run = async (...words: string[]) => {
    const beganMs = performance.now();
    const args = ["--import", TELL_PEAK, program, ...words, "--json"];
    const { stdout, stderr } = await promisify(execFile)(process.execPath, args, { env });
    const { messages } = JSON.parse(stdout);
    console.error(
      `${words[0]} of ${whole(count)}: ${whole(perSecondSince(beganMs, count))} a second`,
    );
    if (!(messages >= count))
      throw new Error(`${words[0]} has moved ${messages} of ${count} messages`);
    return {
      perSecond: perSecondSince(beganMs, messages),
      mib: Number(/peak (\d+)/.exec(stderr)?.[1]) / 1_024,
    };
  };
  return {
    import: await run("import", "slack", zip, "--no-files"),
    export: await run("export", "--all", join(servers.dir, "out.zip")),
  };
}
