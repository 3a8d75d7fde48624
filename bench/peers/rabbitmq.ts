// RabbitMQ: persistent messages to one quorum queue, each confirmed to its publisher.
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { connect } from "amqplib";
import { freePort } from "../../tests/harness/ports.ts";
import { inTurn } from "../load.ts";
import { freePorts, NODES, type Servers } from "../servers.ts";
import type { Contestant, Writers } from "./contestant.ts";
import { versionOf } from "./packages.ts";

/** The script on the PATH would change to the system's RabbitMQ account and folders. */
const SERVER = "/usr/lib/rabbitmq/bin/rabbitmq-server";
const QUEUE = "bench";

/** Three brokers that find each other through a port mapper of their own. */
export async function startRabbitMq(servers: Servers): Promise<Contestant> {
  const mapperPort = await freePort();
  const mapper = { ERL_EPMD_ADDRESS: "127.0.0.1", ERL_EPMD_PORT: `${mapperPort}` };
  servers.start("epmd", [], mapper);
  await servers.listening([mapperPort]);
  const ports = await freePorts(NODES);
  const names = ports.map((port) => `n${port}@localhost`);
  servers.file(".erlang.cookie", [randomUUID()]);
  const env = {
    ...mapper,
    HOME: servers.dir,
    ERL_FLAGS: "-kernel inet_dist_use_interface {127,0,0,1}",
    // With this the script becomes the broker, so its pid is the one to measure and to kill.
    RUNNING_UNDER_SYSTEMD: "true",
    RABBITMQ_NODE_IP_ADDRESS: "127.0.0.1",
    RABBITMQ_MNESIA_BASE: join(servers.dir, "data"),
    RABBITMQ_LOG_BASE: servers.dir,
    RABBITMQ_CONF_ENV_FILE: servers.file("env.conf", []),
    RABBITMQ_ENABLED_PLUGINS_FILE: servers.file("plugins", ["[]."]),
    RABBITMQ_ADVANCED_CONFIG_FILE: servers.file("advanced.config", ["[]."]),
  };
  for (const [at, port] of ports.entries()) {
    // The first one founds the cluster, and the others join it.
    const seeds = at === 0 ? "" : `'${names[0]}'`;
    const config = `[{rabbit, [{cluster_nodes, {[${seeds}], disc}}]}].`;
    servers.start(SERVER, [], {
      ...env,
      RABBITMQ_CONFIG_FILE: servers.file(`n${port}.config`, [config]),
      RABBITMQ_NODENAME: names[at],
      RABBITMQ_NODE_PORT: `${port}`,
      RABBITMQ_DIST_PORT: `${await freePort()}`,
    });
    if (at === 0) await servers.listening([port]);
  }
  await servers.listening(ports);
  return {
    name: `RabbitMQ ${versionOf("rabbitmq")}`,
    durability: "synced on 2 of 3",
    connect: () => connectWriters(ports),
  };
}

async function connectWriters(ports: readonly number[]): Promise<Writers> {
  const links = await Promise.all(
    ports.map((port) => connect(`amqp://127.0.0.1:${port}`, { noDelay: true })),
  );
  const channels = await Promise.all(links.map((link) => link.createConfirmChannel()));
  // Failures reach the writers through their confirmations.
  for (const emitter of [...links, ...channels]) emitter.on("error", () => {});
  const first = inTurn(channels, 0);
  await first.assertQueue(QUEUE, { durable: true, arguments: { "x-queue-type": "quorum" } });
  // A broker that has not joined the others would confirm what it drops.
  for (const channel of channels) await channel.checkQueue(QUEUE);
  return {
    write: (writer, text) =>
      new Promise<void>((resolve, reject) => {
        const confirm = (error: unknown): void => (error ? reject(error) : resolve());
        inTurn(channels, writer).sendToQueue(
          QUEUE,
          Buffer.from(text),
          { persistent: true },
          confirm,
        );
      }),
    [Symbol.asyncDispose]: async () => {
      // Nobody consumes, and a long queue would slow the next measurement.
      await first.deleteQueue(QUEUE);
      await Promise.all(links.map((link) => link.close()));
    },
  };
}
