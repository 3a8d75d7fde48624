import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";

test("a process without a terminal, as under nohup, goes on when the terminal closes", async () => {
  const program = `
    const { onHangUp } = await import(${JSON.stringify(new URL("./hang-up.ts", import.meta.url))});
    onHangUp(() => process.exit(3));
    process.on("SIGHUP", () => process.send("still there"));
    process.send("ready");
    process.on("message", () => {});
  `;
  const stdio = ["ignore", "ignore", "ignore", "ipc"] as const;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", program], {
    stdio: [...stdio],
  });
  try {
    expect(await once(child, "message")).toContain("ready");
    child.kill("SIGHUP");
    expect(await once(child, "message")).toContain("still there");
  } finally {
    child.kill("SIGKILL");
  }
});
