// Tests that harm their cluster, or change its instance: so they have one of their own, one after the other, while others run beside them.
import { describe } from "vitest";

describe("one by one", { concurrent: true }, async () => {
  // Its first account is to be made there.
  await import("./serial/chaos-panel.ts");
  await import("./serial/web-app.ts");
  await import("./serial/cluster-view.ts");
  // After it nobody comes in without an invite.
  await import("./serial/invites.ts");
});
