import { catalogue } from "../../text/catalogue.ts";
import { english as shared } from "../../text/texts.ts";

export const { english, t } = catalogue({
  ...shared,
  "health.connecting": "Connecting…",
  "health.online": "Connected · node {node}",
  "health.onlineUnreached": {
    one: "Connected · node {node} · can't reach node {nodes}",
    other: "Connected · node {node} · can't reach nodes {nodes}",
  },
  "health.reconnecting": "Reconnecting…",
  "health.readOnly": "Servers unreachable since {time}.",
  "health.closed": "Disconnected",
  "health.show": "View cluster status",
  "health.well": "Connected",
  "health.waiting": {
    one: "{status} {count} message will be sent later.",
    other: "{status} {count} messages will be sent later.",
  },

  "trouble.closed": "{address} closed the connection",
  "trouble.refused": "{address} can't be reached",
  "trouble.timeout": "{address} timed out",
  "trouble.unauthenticated": "{address} rejected your session",
  "trouble.behind": "{address} doesn't have your session yet",
  "trouble.malformed": "{address} sent an invalid response",

  "happened.lost": "Lost connection to node {node}",
  "happened.lostWhy": "Lost connection to node {node}: {why}",
  "happened.connected": "Connected to node {node}",
  "happened.election": "Election for term {term}",
  "happened.noLeader": "No leader",
  "happened.leads": "Node {node} is the leader (term {term})",
  "happened.majorityBack": "Majority restored",
  "happened.readOnly": "Majority lost: writes are paused",
});
