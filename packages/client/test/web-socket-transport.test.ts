import { expect, test } from "vitest";
import { webSocketTransport } from "../src/transports/web-socket.ts";

test("it knocks only after four refusals in a row, until a socket opens again", async () => {
  let knocks = 0;
  let isUp = false;
  const transport = webSocketTransport({
    knock: async () => void (knocks += 1),
    open: () => {
      const socket = { close() {} } as WebSocket;
      queueMicrotask(() =>
        isUp ? socket.onopen?.(new Event("open")) : socket.onclose?.(new CloseEvent("close")),
      );
      return socket;
    },
  });
  const knocksSoFar = [];
  for (isUp of [false, false, false, false, false, true, false]) {
    await new Promise<unknown>((done) =>
      transport.dial("http://one.test", { onOpen: () => done(0), onEnd: done, onFrame() {} }),
    );
    knocksSoFar.push(knocks);
  }
  expect(knocksSoFar).toEqual([0, 0, 0, 0, 1, 2, 2]);
});
