// Each rule of deploy/alerts.yml, with a real Prometheus and a cluster that really breaks.

import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { segmentNumbers, segmentPath } from "@parley/store/files";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { writePair } from "../../../apps/command/src/operator/certs/folder.ts";
import { Ann } from "../../harness/ann.ts";
import { freePort } from "../../harness/ports.ts";
import { deployed, Prometheus } from "../../harness/prometheus.ts";
import { JoiningServer } from "../../harness/server-process.ts";
import { statusOf, untilNewestStateVersion } from "../../harness/status.ts";
import { TestAuthority } from "../../harness/test-authority.ts";
import { canMount, DISK_BYTES, IDS, type Id, ThreeServers } from "../../harness/three-servers.ts";
import { until } from "../../harness/until.ts";

const SETTINGS = {
  tls: { dir: "certs-{id}" },
  limits: { sends_per_second: 10_000, sends_burst: 10_000 },
  // A member that was away needs a snapshot of the chat, and gets it slowly.
  // A snapshot must last several scrapes, for the member to be seen lagging.
  compaction: { log_entries_max: 200, log_tail_entries: 20, copy_bytes_per_second: 96 * 1024 },
};
const PATIENTLY = { timeout: 60_000, interval: 500 };
/** A case waits patiently up to five times. */
const LONG = { timeout: 300_000 };
const ELECTIONS = "ParleyFrequentElections";
const HTTPS = "ParleyHttpsCertificateExpiring";

const fakeTime = spawnSync("faketime", ["-m", "now", "printenv", "LD_PRELOAD"]);
const canRun = canMount && fakeTime.status === 0 && !spawnSync("which", ["prometheus"]).status;

const prometheus = new Prometheus();
const joining = new JoiningServer(4);
let three: ThreeServers;
let ann: Ann;
let lab: TestAuthority;
let stranger: TestAuthority;

interface Case {
  readonly when: string;
  /** All that fire, with a part of each summary. Node 3's address reads "n3". */
  readonly fires: Readonly<Record<string, string>>;
  cause(): unknown;
  mend(): unknown;
  /** Runs once the alerts have ended. */
  tidy?(): unknown;
}

const CASES: readonly Case[] = [
  {
    when: "a disk has little room",
    fires: { ParleyDiskLow: "n3 has only" },
    cause: () => three.leaveFree(3, 500 * 1024 ** 2),
    mend: () => three.leaveFree(3, DISK_BYTES),
  },
  {
    when: "a certificate has ten days left",
    fires: { ParleyCertificateExpiring: "n3 expires" },
    async cause() {
      const pair = await lab.sign("node", "3", { validity: { days: 10 } });
      writePair(certsOf(3), "node-3", pair, true);
    },
    mend: () => lab.equip(certsOf(3), [3]),
  },
  {
    when: "a clock is 90 seconds behind",
    fires: { ParleyClockOff: "n3 is off by 1m" },
    cause() {
      const LD_PRELOAD = String(fakeTime.stdout).trim();
      return three.start(3, { LD_PRELOAD, FAKETIME: "-90", FAKETIME_DONT_FAKE_MONOTONIC: "1" });
    },
    mend: () => three.start(3),
  },
  {
    when: "a node is killed",
    fires: { ParleyNodeDown: "n3 does not answer", ParleyNoFaultToSpare: "parley stops" },
    cause: () => three.servers[3].kill(),
    mend: () => three.start(3),
  },
  {
    when: "the others refuse a node's certificate",
    fires: { ParleyNodeCutOff: "n3 runs", ParleyNoFaultToSpare: "parley stops" },
    cause: () => startCertifiedBy(stranger, 3),
    mend: () => startCertifiedBy(lab, 3),
  },
  {
    when: "two of three nodes hang",
    fires: { ParleyNoLeader: "parley has no leader", ParleyNodeDown: "n3" },
    cause: () => signal([2, 3], "SIGSTOP"),
    mend: () => signal([2, 3], "SIGCONT"),
  },
  {
    when: "all nodes hang",
    fires: { ParleyNoLeader: "parley has no leader", ParleyNodeDown: "n3" },
    cause: () => signal(IDS, "SIGSTOP"),
    mend: () => signal(IDS, "SIGCONT"),
  },
  {
    when: "a member catches up slowly",
    fires: { ParleyMemberLagging: "Node 3 of parley" },
    async cause() {
      await three.servers[3].stop();
      const wanted = Math.max(compactedIndex(1), compactedIndex(2)) + 500;
      const word = randomBytes(300).toString("base64");
      await Promise.all(Array.from({ length: 11 }, () => ann.say(word, 100)));
      // The leader keeps its log for a follower that was alive a moment ago.
      await until(() => compactedIndex(1) > wanted && compactedIndex(2) > wanted, "short logs");
      await three.start(3);
    },
    mend: () => until(() => three.servers[3].says("installed a snapshot"), "the snapshot"),
  },
  {
    when: "a node has other settings",
    fires: { ParleySettingsDiffer: "disagree on push.enabled" },
    cause: () => startWith({ push: { enabled: false } }),
    mend: () => startWith({}),
  },
  {
    when: "a node can't reach its mail server",
    fires: { ParleyDependencyFailing: "can't use its mail", ParleySettingsDiffer: "on mail" },
    cause: async () =>
      startWith({ mail: { host: "127.0.0.1", port: await freePort(), from: "a@example.org" } }),
    mend: () => startWith({}),
  },
  {
    when: "a server waits to be added",
    fires: { ParleyServerNotAdded: "parley has servers that are not members" },
    async cause() {
      await lab.equip(join(joining.dir, "certs"), [4]);
      joining.start([three.grpc(1)]);
    },
    mend: () => joining.destroy(),
  },
  {
    when: "a node has lost its log, and the others hang",
    fires: {
      ParleyNodeDamaged: "n3 has damage",
      ParleyDiskRepaired: "n3 has repaired",
      ParleyNoLeader: "parley has no leader",
      ParleyNodeDown: "does not answer",
    },
    async cause() {
      signal([1, 2], "SIGSTOP");
      await three.servers[3].kill();
      const dbPath = three.dbPath(3);
      for (const number of segmentNumbers(dbPath)) rmSync(segmentPath(dbPath, number));
      await three.start(3);
    },
    // Without the restart, the warning of the repair would last an hour.
    async mend() {
      signal([1, 2], "SIGCONT");
      await until(() => three.servers[3].says("the log is whole again"), "the repair");
      await three.start(3);
    },
  },
  {
    when: "a restored snapshot has cost the cluster a write",
    fires: {
      ParleyHistoryDiverged: "n3 has stopped serving",
      ParleyNoFaultToSpare: "parley stops",
    },
    async cause() {
      const restore = three.snapshot(2);
      await three.servers[1].kill();
      await ann.say("lost", 3);
      await three.servers[3].stop();
      await restore();
      for (const id of [1, 2] as const) await three.start(id);
      await ann.say("later", 1);
      await three.start(3);
    },
    mend: () => three.run("rejoin --id 3 --config cluster.yaml"),
  },
  {
    when: "the folder for backups is lost",
    fires: { ParleyBackupFailing: "keep failing", ParleyBackupOld: "parley has had no backup" },
    async cause() {
      const to = join(three.dir, "backups");
      three.configure({ tls: SETTINGS.tls, backup: { to, every: 3 } });
      await Promise.all(IDS.map((id) => three.start(id)));
      await until(() => IDS.some((id) => three.servers[id].says("backed up to")), "a backup");
      await becomesQuiet();
      renameSync(to, `${to}-moved`);
    },
    mend: () => mkdirSync(join(three.dir, "backups")),
    // The other faults would hold up backups as frequent as these.
    async tidy() {
      three.configure(SETTINGS);
      for (const id of IDS) await three.start(id);
    },
  },
];

function certsOf(id: Id): string {
  return join(three.dir, `certs-${id}`);
}

function compactedIndex(id: Id): number {
  const line = three.servers[id].output.findLast((one) => one.includes("the log was compacted"));
  return line === undefined ? 0 : JSON.parse(line).to;
}

function signal(ids: readonly Id[], name: NodeJS.Signals): void {
  for (const id of ids) three.signal(id, name);
}

async function startCertifiedBy(authority: TestAuthority, id: Id): Promise<void> {
  await authority.equip(certsOf(id), [id]);
  await three.start(id);
}

function startWith(settings: object): Promise<void> {
  three.configure({ ...SETTINGS, ...settings });
  return three.start(3);
}

/** Summaries by rule. Without frequent elections, which go on firing for a quarter of an hour. */
async function alerts(states = /firing/): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  for (const { name, alerts } of await prometheus.rules()) {
    const active = alerts.filter(({ state }) => states.test(state));
    const text = active.map(({ annotations }) => annotations.summary).join(" ");
    if (text !== "" && name !== ELECTIONS) found[name] = text.replaceAll(three.http(3), "n3");
  }
  return found;
}

async function becomesQuiet(): Promise<void> {
  await expect.poll(() => prometheus.query("sum(parley_member_healthy)"), PATIENTLY).toEqual([9]);
  await expect.poll(() => alerts(/pending|firing/), PATIENTLY).toEqual({});
}

/** Waits until one of these nodes says that it leads a majority. */
async function leaderAmong(ids: readonly Id[]): Promise<Id> {
  const leads = async (id: Id) => {
    const status = await statusOf(three.grpc(id), { ca: lab.ca });
    return status?.hasQuorum && status.leaderId === id ? id : undefined;
  };
  let leader: Id | undefined;
  await until(async () => {
    leader = (await Promise.all(ids.map(leads))).find((id) => id !== undefined);
    return leader !== undefined;
  }, "a leader");
  return leader as Id;
}

test("every alert rule has a case here, and says what to do", () => {
  const rules = deployed("alerts.yml")
    .split(/\balert: /)
    .slice(1);
  const tested = new Set([ELECTIONS, HTTPS, ...CASES.flatMap(({ fires }) => Object.keys(fires))]);
  expect(rules.map((rule) => rule.split("\n")[0]).sort()).toEqual([...tested].sort());
  for (const rule of rules) expect(rule).toContain("description: ");
});

/** `samples`: a value a minute, by series. `firing`: by time, which of the `alerts` fire. */
function expectStory(alerts: string, samples: object, firing: Record<string, string[]>): void {
  const story = {
    interval: "1m",
    input_series: Object.entries(samples).map(([series, values]) => ({ series, values })),
    promql_expr_test: Object.entries(firing).map(([time, names]) => ({
      expr: `count by (alertname) (ALERTS{alertname=~"${alerts}",alertstate="firing"})`,
      eval_time: time,
      exp_samples: names.map((name) => ({ labels: `{alertname="${name}"}`, value: 1 })),
    })),
  };
  const dir = mkdtempSync(join(tmpdir(), "parley-rules-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  writeFileSync(join(dir, "alerts.yml"), deployed("alerts.yml"));
  writeFileSync(join(dir, "test"), JSON.stringify({ rule_files: ["alerts.yml"], tests: [story] }));
  const { status, output } = spawnSync("promtool", ["test", "rules", "test"], { cwd: dir });
  expect(status, output.join("")).toBe(0);
}

test.runIf(canRun)("restarts silence no alert about backups", () => {
  // Node 1 restarts at 20, fails again at 25, and succeeds at 30.
  const samples = {
    'parley_backup_failing{instance="1"}': "1x19 stale _x4 1x4 0x9",
    'parley_backup_age_seconds{instance="1"}': "0+60x19 0+60x9 0x9",
    'parley_backup_age_seconds{instance="2"}': "0+60x29 0x9",
    'parley_backup_interval_seconds{instance="1"}': "300x39",
    'parley_quorum{instance="1"}': "1x39",
    'parley_quorum{instance="2"}': "1x39",
  };
  const both = ["ParleyBackupFailing", "ParleyBackupOld"];
  const firing = { "14m": [], "19m": both, "23m": both, "27m": both, "30m": [] };
  expectStory("ParleyBackup.*", samples, firing);
});

test.runIf(canRun)("two healthy voters have no fault to spare", () => {
  // Member 3 becomes a learner at 10, and member 2 at 20.
  const voting = { 1: "1x29", 2: "1x19 0x9", 3: "1x9 0x19" };
  const series = Object.entries(voting).flatMap(([member, values]) => [
    [`parley_member_voter{member="${member}"}`, values],
    [`parley_member_healthy{member="${member}"}`, "1x29"],
  ]);
  const samples = { parley_leader: "1x29", ...Object.fromEntries(series) };
  const name = "ParleyNoFaultToSpare";
  expectStory(name, samples, { "9m": [], "16m": [name], "29m": [] });
});

test.runIf(canRun)("one node with an old HTTPS certificate is enough", () => {
  // Ten days are left at 10. Node 1 has the new certificate at 20, and node 2 at 25.
  const [old, renewed] = [10 * 86_400 + 600, 90 * 86_400];
  const metric = "parley_https_certificate_expiry_timestamp_seconds";
  const samples = {
    [`${metric}{job="parley",instance="1"}`]: `${old}x19 ${renewed}x9`,
    [`${metric}{job="parley",instance="2"}`]: `${old}x24 ${renewed}x4`,
  };
  const firing = { "9m": [], "14m": [], "17m": [HTTPS], "23m": [HTTPS], "26m": [] };
  expectStory(HTTPS, samples, firing);
});

describe.runIf(canRun)("alerts (need root, prometheus and faketime)", { tags: "extra" }, () => {
  beforeAll(async () => {
    [lab, stranger] = [await TestAuthority.make(), await TestAuthority.make("elsewhere")];
    three = await ThreeServers.prepare(SETTINGS);
    three.mountDisks();
    ann = new Ann(
      IDS.map((id) => three.grpc(id)),
      { ca: lab.ca },
    );
    for (const id of IDS) await startCertifiedBy(lab, id);
    await untilNewestStateVersion(
      IDS.map((id) => three.grpc(id)),
      { ca: lab.ca },
    );
    await ann.say("hello", 1);
    mkdirSync(join(three.dir, "certs"));
    writeFileSync(join(three.dir, "certs/ca.crt"), `${lab.ca}\n${stranger.ca}`);
    await prometheus.start(
      three.dir,
      IDS.map((id) => three.http(id)),
    );
    // No rule is even pending on a healthy cluster.
    const scraped = "count(count_over_time(parley_quorum[1m]) > 3)";
    await until(async () => (await prometheus.query(scraped))[0] === 3, "some scrapes");
    const restless = async () =>
      (await prometheus.rules()).filter((rule) => rule.health !== "ok" || rule.alerts.length > 0);
    await until(async () => (await restless()).length === 0, "every rule to be at rest");
  }, LONG.timeout);

  afterAll(async () => {
    await prometheus.stop();
    await three?.close();
  });

  test("Prometheus accepts every query of the dashboard", async () => {
    const text = deployed("grafana-dashboard.json").replaceAll("$__rate_interval", "1m");
    const panels: { targets: { expr: string }[] }[] = JSON.parse(text).panels;
    for (const { expr } of panels.flatMap(({ targets }) => targets)) {
      await expect(prometheus.query(expr.replaceAll("$job", "parley"))).resolves.toBeDefined();
    }
  });

  test("frequent elections fire when one leader after another hangs", async () => {
    const firing = `ALERTS{alertname="${ELECTIONS}",alertstate="firing"}`;
    await becomesQuiet();
    await until(async () => {
      const node = await leaderAmong(IDS);
      three.signal(node, "SIGSTOP");
      await leaderAmong(IDS.filter((id) => id !== node)).finally(() =>
        three.signal(node, "SIGCONT"),
      );
      return (await prometheus.query(firing)).length === 1;
    }, ELECTIONS);
  });

  test.for(CASES)(
    "the right ones fire when $when, and end once it is mended",
    LONG,
    async (one) => {
      const parts = Object.entries(one.fires);
      const expected = parts.map(([name, part]) => [name, expect.stringContaining(part)]);
      await becomesQuiet();
      await one.cause();
      try {
        await expect.poll(() => alerts(), PATIENTLY).toEqual(Object.fromEntries(expected));
      } finally {
        await one.mend();
      }
      await becomesQuiet();
      await one.tidy?.();
    },
  );
});
