import { type ClusterPicture, type NodePicture, troubleText } from "../../chat/cluster-watch.ts";
import { t } from "../../text/t.ts";
import { useChat, useHealth } from "../common/chat-context.ts";
import { clockTime } from "../common/format.ts";
import { useStore } from "../common/hooks.ts";
import { type Closable, Modal } from "../common/modal.tsx";
import { healthText } from "./health-pill.tsx";

const SIZE = 260;
const RADIUS = 95;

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

const ROLES = {
  voter: "cluster.voter",
  learner: "cluster.learner",
  witness: "cluster.witness",
  unknown: "cluster.unknown",
} as const;

function standingOf(node: NodePicture, hasLeader: boolean): string {
  const other = node.role === "voter" && hasLeader ? "cluster.follower" : ROLES[node.role];
  const role = t(node.isLeader ? "cluster.leader" : other);
  if (!node.isHeard) {
    // An offline voter is not a follower.
    return node.role === "voter" ? t("cluster.notHeard") : t("cluster.roleNotHeard", { role });
  }
  return node.isUnreached ? t("cluster.roleUnreached", { role }) : role;
}

export function ClusterDialog({ onClose }: Closable) {
  const cluster = useStore(useChat().cluster);
  const { nodes, term, hasQuorum, happenings } = cluster;
  const health = useHealth();
  return (
    <Modal title={t("cluster.title")} onClose={onClose} className="wide cluster">
      <p className="soft">{t("cluster.what")}</p>
      <p role="status">
        {t(hasQuorum ? "cluster.quorum" : "cluster.noQuorum", {
          health: healthText(health),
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
        <Diagram {...cluster} />
        <NodeTable {...cluster} />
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
