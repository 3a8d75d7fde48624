// An etcd client that stays with the member beside it. It uses the JSON gateway.
import { randomUUID } from "node:crypto";
import { type Driver, ETCD_PORT, type Place } from "./driver.ts";

const ANSWER_MS_MAX = 10_000;

interface EtcdStatus {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
  readonly raftTerm: string;
}

export function etcdDriver({ host }: Place): Driver {
  async function post(path: string, body: object): Promise<unknown> {
    const response = await fetch(`http://${host}:${ETCD_PORT}/v3/${path}`, {
      method: "POST",
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(ANSWER_MS_MAX),
    });
    if (!response.ok) throw new Error(await response.text());
    return await response.json();
  }

  return {
    send: (text) =>
      post("kv/put", { key: btoa(randomUUID()), value: Buffer.from(text).toString("base64") }),
    transferLeadership: (targetID) => post("maintenance/transfer-leadership", { targetID }),
    async status() {
      const { header, leader, raftTerm } = (await post("maintenance/status", {})) as EtcdStatus;
      const id = header.member_id;
      return { id, isLeader: leader === id, term: Number(raftTerm), isReady: leader !== undefined };
    },
  };
}
