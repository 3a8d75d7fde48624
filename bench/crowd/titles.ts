// The crowd's figures, as the tables name them.
import type { Figure } from "./round.ts";

export const TITLES: Record<Figure, string> = {
  arrivalS: "all arrive, s",
  arrivalCpuS: "the servers' processor time for that, s",
  idlePercent: "nobody acts: the servers together, % of a core",
  serversPercent: "at work: the servers together, % of a core",
  threadPercent: "at work: the busiest thread, % of a core",
  emptyThreadPercent: "at work: that of a node without sessions, % of a core",
  serversMiB: "at work: the servers' memory together, MiB",
  peoplePercent: "at work: the people's process, % of a core",
  frames: "frames for each delivered message",
  p50Ms: "from a send to a screen, p50, ms",
  p99Ms: "from a send to a screen, p99, ms",
  errors: "errors while arriving and at work",
  inUseS: "the leader is killed: until the tabs in use are served, s",
  failoverS: "the leader is killed: until all are served, s",
  failoverErrors: "the leader is killed: errors",
  restartS: "all nodes are killed and started: until all are served, s",
  restartCpuS: "the servers' processor time until then, s",
  restartPeopleCpuS: "that of the people's process, s",
  restartErrors: "all nodes are killed and started: errors",
  rollingS: "each node is restarted in turn: until all are served, s",
  rollingP99Ms: "each node is restarted in turn: to a screen, p99, ms",
  rollingErrors: "each node is restarted in turn: errors",
  missing: "deliveries that did not come, in all rounds",
  unfinished: "rounds that did not finish",
};
