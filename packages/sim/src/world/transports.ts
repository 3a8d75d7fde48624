// The peers' and the clients' transports as thin layers over the virtual network.
import type { FrameSink } from "@parley/chat/service";
import type { Transport } from "@parley/client";
import type {
  IncomingLink,
  IncomingLinkEvents,
  OutgoingLinkEvents,
  PeerTransport,
} from "@parley/cluster";
import type { Connection } from "./connection.ts";
import type { Network } from "./network.ts";
import type { VirtualProcess } from "./process.ts";

export const PEER_SERVICE = "peer";
export const SNAPSHOT_SERVICE = "copy";
export const CLIENT_SERVICE = "client";

/** The machine's name in "n1:7001". */
export function machineOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":"));
}

export function peerTransport(
  network: Network,
  machine: string,
  process: VirtualProcess,
): PeerTransport {
  const dial = (service: string) => (address: string, events: OutgoingLinkEvents) => {
    const target = machineOf(address);
    const link = network.dial(process, machine, target, service, events);
    return {
      send: (frame: Uint8Array) => {
        if (process.alive) network.onSent?.(machine, target, service, frame);
        return link.send(frame);
      },
      close: () => link.close(),
    };
  };
  const listen = (service: string) => (accept: (link: IncomingLink) => IncomingLinkEvents) => {
    network.listen(machine, service, process, (connection) => {
      const events = accept(connection);
      return {
        onOpen: () => {},
        onFrame: (bytes) => events.onFrame(bytes),
        onEnd: () => events.onEnd(),
        onDrain: () => {},
      };
    });
  };
  const noEvents = { onFrame: () => {}, onEnd: () => {}, onDrain: () => {} };
  return {
    // Machines connect, whatever their processes do.
    knock: (address, onOpen) =>
      network.dial(process, machine, machineOf(address), PEER_SERVICE, { onOpen, ...noEvents }),
    dial: dial(PEER_SERVICE),
    listen: listen(PEER_SERVICE),
    dialSnapshot: dial(SNAPSHOT_SERVICE),
    listenForSnapshots: listen(SNAPSHOT_SERVICE),
  };
}

export function clientTransport(
  network: Network,
  machine: string,
  process: VirtualProcess,
): Transport {
  return {
    dial: (address, events) => {
      const connection = network.dial(process, machine, machineOf(address), CLIENT_SERVICE, {
        onOpen: () => events.onOpen(),
        onFrame: (bytes) => events.onFrame(bytes),
        onEnd: (end, detail) => events.onEnd(end, detail),
        onDrain: () => {},
      });
      return { send: (frame) => void connection.send(frame), close: () => connection.close() };
    },
    addressOf: (node) => node.address,
  };
}

/** Where a session's frames go. */
export function frameSink(connection: Connection): FrameSink {
  return {
    send: (bytes) => {
      connection.send(bytes);
    },
    backlogBytes: () => connection.backlogBytes(),
    end: () => connection.close(),
  };
}
