// The README's two commands on machines of their own, with certificates by ACME.
import { existsSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { Machines } from "../../harness/machines.ts";
import { printed } from "../../harness/pages.ts";
import { DOMAIN } from "../../harness/small-internet.ts";
import { LONG, ORIGIN, SLOWLY, Team, until } from "./front-door.ts";

describe("a chat under one name", LONG, () => {
  test("P6: three machines survive any one, and a new one replaces the first", {
    tags: "extra",
  }, async (context) => {
    const team = await Team.on([1, 2, 3, 4], context);
    const { net } = team;
    const said = await team.init();
    const shows = (at: number, text: RegExp) =>
      expect.poll(() => team.status(at), SLOWLY).toMatch(text);
    // The resolver takes this DNS server's empty answer for a failure.
    await shows(1, /no certificate yet.*can't look up .* Check its DNS record/s);
    await net.point(DOMAIN, [4]);
    await shows(1, /Check that the name leads only to this cluster's/);
    await team.point([1]);
    expect(await team.join(2, 1)).toContain("No machine may fail");
    expect(await team.join(3, 2)).toContain("Any 1 machine may fail");
    await team.setUp(said);
    await until(async () => (await net.parley("verify", "--server", DOMAIN)).code === 0, "verify");
    expect((await net.curl("-f", `${ORIGIN}/metrics`)).code).toBe(22);
    const moved = await net.curl("-w", "%{redirect_url}", `http://${DOMAIN}/r/1`);
    expect(moved.stdout).toBe(`${ORIGIN}/r/1`);

    for (const fault of ["killed", "unplugged"] as const)
      for (const n of [1, 2, 3]) await team.survives(fault, [n]);

    await net.server(1).kill();
    expect(await net.parley("send", "alerts", "By name")).toMatchObject({ code: 0 });
    expect((await net.parley("status")).output).toContain(`https: ${DOMAIN} · valid until`);
    const doctor = () => net.server(2).ask("doctor");
    expect((await doctor()).output).toMatch(/FAIL DNS and HTTPS: chat\S+ leads to 10\.77\.0\.1,/);
    await team.point([2, 3]);
    expect(await net.server(2).ask("remove-server", "1")).toMatchObject({ code: 0 });
    expect(await team.join(4, 3)).toMatch(/Server 4 has joined as a voter.*Any 1 machine/s);
    await team.untilTrusted();
    const failures = async () => (await doctor()).output.match(/^FAIL [^:]+/gm);
    await expect.poll(failures, SLOWLY).toEqual(["FAIL backups"]);
    await team.survives("killed", [2]);

    await net.closeAuthority();
    // An order that is under way asks for its result for another 80 s.
    await expect
      .poll(() => team.status(3), { ...SLOWLY, timeout: 120_000 })
      .toMatch(/valid until.*Check that the leader can reach https/s);
    await Promise.all(team.data.map((n) => net.server(n).kill()));
    expect(await net.server(4).restart()).toContain("If they are down, nobody can write");
    expect(await team.serial(4)).toBeDefined();
  });

  test("the manual's floating address moves to a machine that can write", {
    tags: "extra",
  }, async (context) => {
    context.skip(!existsSync("/usr/sbin/keepalived"), "it needs keepalived");
    const FLOATING = 100;
    const team = await Team.on([1, 2, 3], context);
    const { net } = team;
    await team.point([1]);
    await team.init();
    for (const n of [2, 3]) await team.join(n, 1);
    await team.untilTrusted();
    const recipe = printed("docs/operating/https.md", "A floating address");
    const config = net.save("keepalived.conf", recipe.replaceAll("10.0.0.", "10.77.0."));
    for (const n of team.data) {
      const files = ["-p", "-r"].flatMap((flag) => [flag, `${net.dir}/${n}${flag}.pid`]);
      net.start(n, ["keepalived", "--dont-fork", "--vrrp", "-f", config, ...files]);
    }
    await net.point(DOMAIN, [FLOATING]);
    /** Waits for one, since an election can leave the address without a holder. */
    const holder = async (among: readonly number[]) => {
      let found = 0;
      await until(async () => {
        const shown = await Promise.all(among.map((n) => net.run(n, ["ip", "address"])));
        found = among.find((_, at) => shown[at]?.stdout.includes(Machines.address(FLOATING))) ?? 0;
        return found !== 0;
      }, "a machine to hold the address");
      return found;
    };
    for (const fault of ["killed", "unplugged"] as const) {
      await until(async () => (await team.serial(FLOATING)) !== undefined, "the address");
      const n = await holder(team.data);
      await (fault === "killed" ? net.server(n).kill() : net.machines.cable(n, "down"));
      await until(async () => (await team.serial(FLOATING)) !== undefined, "it to move");
      await holder(team.data.filter((other) => other !== n));
      if (fault === "killed") await net.server(n).restart();
    }
  });
});
