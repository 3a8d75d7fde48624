import type { ParleyClient } from "@parley/client/browser";
import { useEffect } from "react";
import { useChat, useHealth } from "../../ui/chat-context.ts";
import { clockTime } from "../../ui/format.ts";
import { useStore } from "../../ui/hooks.ts";
import { type Closable, Modal } from "../../ui/modal.tsx";
import { clusterWatchOf, troubleText } from "./cluster-watch.ts";
import { useHealthText } from "./health-pill.tsx";
import { t } from "./texts.ts";

const SIZE = 260;
const RADIUS = 95;
/** Indexed by `MemberRole`. */
const ROLES = ["cluster.unknown", "cluster.voter", "cluster.learner", "cluster.witness"] as const;

type NodePicture = ReturnType<typeof nodesOf>[number];
type ClusterPicture = { readonly nodes: readonly NodePicture[]; readonly leaderId: number };

function nodesOf({ cluster, positions, unreached }: ParleyClient, ours: number) {
  if (cluster === undefined) return [];
  const at = new Map(positions.map(({ nodeId, revision }) => [nodeId, revision]));
  const farthest = Math.max(0, ...at.values());
  const members = new Map(cluster.members.map((member) => [member.nodeId, member]));
  const ids = [...cluster.nodes.map(({ id }) => id), ...members.keys(), ...at.keys()];
  return [...new Set(ids.sort((one, other) => one - other))].map((id) => ({
    id,
    role: ROLES[Number(members.get(id)?.role)] ?? ROLES[0],
    isLeader: id === cluster.leaderId,
    /** The node that serves this page can hear it. */
    isHeard: members.get(id)?.heard !== false,
    /** It is healthy, but this browser recently failed to reach it. */
    isUnreached: unreached.includes(id),
    isOurs: id === ours,
    isClockOff: members.get(id)?.clockDiffers === true,
    /** The last revision on its disk, if known. */
    position: at.get(id),
    lag: farthest - (at.get(id) ?? farthest),
  }));
}

/** Without a connection, what was last heard of a node no longer holds. */
function outOfReach(node: NodePicture): NodePicture {
  return { ...node, isLeader: false, isUnreached: true, position: undefined };
}

function placeOf(at: number, count: number): { x: number; y: number } {
  const angle = (at / count) * 2 * Math.PI - Math.PI / 2;
  return { x: SIZE / 2 + RADIUS * Math.cos(angle), y: SIZE / 2 + RADIUS * Math.sin(angle) };
}

function edgeClass({ isHeard, lag }: NodePicture): string {
  return `edge ${isHeard ? "" : "gone"} ${lag > 0 ? "behind" : ""}`;
}

function nodeClass({ isHeard, isLeader, isOurs }: NodePicture): string {
  return `node ${isHeard ? "" : "gone"} ${isLeader ? "leader" : ""} ${isOurs ? "ours" : ""}`;
}

function standingOf(node: NodePicture, hasLeader: boolean): string {
  const isVoter = node.role === "cluster.voter";
  const other = isVoter && hasLeader ? "cluster.follower" : node.role;
  const role = t(node.isLeader ? "cluster.leader" : other);
  if (!node.isHeard) {
    // An offline voter is not a follower.
    return isVoter ? t("cluster.notHeard") : t("cluster.roleNotHeard", { role });
  }
  return node.isUnreached ? t("cluster.roleUnreached", { role }) : role;
}

export function ClusterDialog({ onClose }: Closable) {
  const chat = useChat();
  const { ours, term, hasQuorum, happenings } = useStore(clusterWatchOf(chat));
  useEffect(() => chat.client.show("positions"), [chat]);
  const health = useHealth();
  const known = nodesOf(chat.client, ours);
  const nodes = health.kind === "reconnecting" ? known.map(outOfReach) : known;
  const leaderId = nodes.find(({ isLeader }) => isLeader)?.id ?? 0;
  const healthText = useHealthText();
  return (
    <Modal title={t("cluster.title")} onClose={onClose} className="wide cluster">
      <p className="soft">{t("cluster.what")}</p>
      <p role="status">
        {t(hasQuorum ? "cluster.quorum" : "cluster.noQuorum", {
          health: healthText,
          term: `${term}`,
        })}
      </p>
      {"trouble" in health && health.trouble !== undefined && (
        <p className="notice">
          {t("cluster.lastAttempt", { problem: troubleText(health.trouble) })}
        </p>
      )}
      {nodes
        .filter(({ isClockOff }) => isClockOff)
        .map(({ id }) => (
          <p key={id} className="notice">
            {t("cluster.clock", { node: `${id}` })}
          </p>
        ))}
      <div className="servers">
        <Diagram nodes={nodes} leaderId={leaderId} />
        <NodeTable nodes={nodes} leaderId={leaderId} />
      </div>
      <h3>{t("cluster.happened")}</h3>
      <ol className="happenings">
        {happenings.toReversed().map(({ key, atMs, text }) => (
          <li key={key}>
            <time>{clockTime(atMs)}</time> {text}
          </li>
        ))}
      </ol>
    </Modal>
  );
}

function Diagram({ nodes, leaderId }: ClusterPicture) {
  const leaderAt = nodes.findIndex(({ id }) => id === leaderId);
  return (
    <svg
      viewBox={`0 0 ${SIZE} ${SIZE}`}
      role="img"
      aria-label={
        leaderId === 0
          ? t("cluster.pictureNoLeader", { count: nodes.length })
          : t("cluster.picture", { count: nodes.length, node: `${leaderId}` })
      }
    >
      {leaderAt >= 0 &&
        nodes.map((node, at) => {
          if (at === leaderAt) return null;
          const [from, to] = [placeOf(leaderAt, nodes.length), placeOf(at, nodes.length)];
          const ends = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
          return <line key={node.id} {...ends} className={edgeClass(node)} />;
        })}
      {nodes.map((node, at) => {
        const { x, y } = placeOf(at, nodes.length);
        return (
          <g key={node.id} className={nodeClass(node)}>
            <circle cx={x} cy={y} r={node.isLeader ? 27 : 22} />
            <text x={x} y={y + 5}>
              {node.id}
            </text>
          </g>
        );
      })}
    </svg>
  );
}

function NodeTable({ nodes, leaderId }: ClusterPicture) {
  return (
    <table>
      <thead>
        <tr>
          <th scope="col">{t("cluster.node")}</th>
          <th scope="col">{t("cluster.role")}</th>
          <th scope="col">{t("cluster.onDisk")}</th>
          <th scope="col">{t("cluster.behind")}</th>
        </tr>
      </thead>
      <tbody>
        {nodes.map((node) => (
          <tr key={node.id}>
            <td>
              {node.id}
              {node.isOurs && <small> {t("cluster.yours")}</small>}
            </td>
            <td>{standingOf(node, leaderId !== 0)}</td>
            <td>{node.position ?? t("cluster.notTold")}</td>
            <td>{node.position === undefined ? "" : node.lag}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
