// What goes wrong on a new machine. Each case ends with an explanation, not a stack trace.
import { join } from "node:path";
import { expect, test } from "vitest";
import { writePair } from "../../apps/command/src/operator/certs/folder.ts";
import { EXPIRED, TestAuthority } from "../harness/test-authority.ts";
import {
  COMMAND,
  configure,
  DIST,
  serverCommand,
  startServer,
  useNode,
} from "./support/release.ts";
import { Shell } from "./support/shell.ts";

async function expectRefusal(shell: Shell, script: string, code: number, words: RegExp) {
  const ran = await shell.attempt(script);
  expect(ran).toMatchObject({ code, output: expect.stringMatching(words) });
  expect(ran.output).not.toContain("    at ");
}

export function badInputTests(): void {
  const asRoot = test.runIf(process.getuid?.() === 0);

  test("an old Node without the optional one is told how to get it", async () => {
    const shell = new Shell("old-node");
    await shell.run(`npm install --prefix . --omit=optional ${COMMAND}`);
    await useNode(shell, "18.20.4");
    await expectRefusal(shell, "node_modules/.bin/parley", 1, /needs Node 26.*--include=optional/);
  });

  test("the tarball names the architecture that it is for", async () => {
    const shell = new Shell("architecture");
    await shell.run(`tar xf ${DIST}/*.tar.gz --occurrence parley/bin/parley`);
    await expectRefusal(shell, "linux32 parley/bin/parley", 1, /is for Linux \w+64, not .*Install/);
  });

  test("a port in use is named, and its server goes on", async () => {
    const shell = new Shell("port");
    const [port] = await configure(shell, 1);
    await startServer(shell);
    await expectRefusal(shell, serverCommand(1), 3, new RegExp(`cannot listen .*:${port}`));
    await shell.run("parley register --username ann");
  });

  test("an expired certificate is named, with the command that renews it", async () => {
    const shell = new Shell("expired");
    await configure(shell, 1);
    const [authority, certs] = [await TestAuthority.make(), join(shell.dir, "certs")];
    await authority.equip(certs, []);
    writePair(certs, "node-1", await authority.sign("node", "1", { validity: EXPIRED }), true);
    await expectRefusal(shell, serverCommand(1), 2, /node-1\.crt.*expired.*parley certs/);
  });

  asRoot("a folder of another user is named", async () => {
    const shell = new Shell("owner");
    await configure(shell, 1);
    const script = `mkdir n1; setpriv --reuid=65534 ${serverCommand(1)}`;
    await expectRefusal(shell, script, 1, /can't read and write .*n1/);
  });

  asRoot("a full disk is named", async () => {
    const shell = new Shell("full");
    await configure(shell, 1);
    const script = `mount -t tmpfs -o size=16k none n1 && ${serverCommand(1)}`;
    await expectRefusal(shell, `mkdir n1; unshare --mount sh -c "${script}"`, 1, /free up space/i);
  });
}
