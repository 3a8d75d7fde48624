import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BackupWriter, FORMAT_VERSION } from "@parley/backup/file";
import { BackupHead, Member, MemberRole, messageOf, StatusResponse } from "@parley/protocol";
import { Command } from "commander";
import { expect, test } from "vitest";
import { addCommands } from "../framework/catalog.ts";
import { backupSource, commands } from "./backup.ts";
import { FileTarget } from "./backup-target.ts";

test("a backup is made where it is asked for; of several servers by the follower that has the most", () => {
  const member = (id: number, fields: Partial<Member> = {}) =>
    messageOf(Member, { id, address: `n${id}:1`, healthy: true, ...fields });
  const members = [
    member(1, { healthy: false }),
    member(2, { targetRole: MemberRole.MEMBER_ROLE_WITNESS }),
    member(3, { lag: 5_000 }),
    member(4),
    member(5, { lag: 2 }),
  ];
  const all = members.map(({ address }) => address);
  const view = (fields: Partial<StatusResponse> = {}) =>
    messageOf(StatusResponse, { members, leaderId: 4, hasQuorum: true, ...fields });
  const ofAll = (fields: Partial<StatusResponse>) => backupSource(all, view(fields), undefined);
  expect(ofAll({})).toBe("n5:1");
  expect(ofAll({ members: members.slice(0, 4), leaderId: 3 })).toBe("n4:1");
  expect(ofAll({ members: [member(4)] })).toBe("n4:1");
  expect(ofAll({ members: members.slice(0, 2), leaderId: 0 })).toBeUndefined();

  const cutOff = view({ nodeId: 3, hasQuorum: false });
  expect(backupSource(["tunnel:1"], view(), view({ nodeId: 3 }))).toBe("tunnel:1");
  expect(backupSource(["tunnel:1"], view(), cutOff)).toBe("n5:1");
  expect(backupSource(["tunnel:1"], view(), undefined)).toBe("n5:1");
  expect(backupSource(["tunnel:1"], cutOff, cutOff)).toBe("tunnel:1");
});

test("restore fills no folder when there is data in one of them", async () => {
  const dir = mkdtempSync(join(tmpdir(), "parley-restore-"));
  try {
    const nodes = [1, 2].map(
      (id) => `{id: ${id}, host: 127.0.0.1, port: 740${id}, db_path: n${id}/parley.db}`,
    );
    writeFileSync(join(dir, "config.yaml"), `nodes: [${nodes.join(", ")}]`);
    mkdirSync(join(dir, "n2"));
    writeFileSync(join(dir, "n2/parley.db"), "");
    const file = join(dir, "chat.backup");
    const sha256 = new Uint8Array(createHash("sha256").digest());
    const writer = new BackupWriter(new FileTarget(file));
    await writer.begin(messageOf(BackupHead, { formatVersion: FORMAT_VERSION, sha256 }));
    writer.finish();
    const program = new Command().exitOverride();
    addCommands(program, commands);
    const words = ["restore", file, "--config", join(dir, "config.yaml")];
    // The first node's turn would come first, and with it what is wrong with this backup.
    await expect(program.parseAsync(words, { from: "user" })).rejects.toThrow(
      /n2.parley\.db: a node's data already exists/,
    );
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
