// What the tests of Slack's protocols share, so that they need only one server.
import type { ParleyClient } from "@parley/client";
import type { RunningServer } from "../harness/running-server.ts";

export interface Scene {
  server: RunningServer;
  /** Ann owns the instance. */
  ann: ParleyClient;
  bob: ParleyClient;
}

export const PIXEL = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==",
  "base64",
);
