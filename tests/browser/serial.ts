// These tests kill nodes or change the instance, so they take turns on their own cluster.
import { describe } from "vitest";

describe("one by one", { concurrent: true }, async () => {
  await import("./serial/chaos-panel.ts");
  await import("./serial/web-app.ts");
  await import("./serial/cluster-view.ts");
  await import("./serial/app-views.ts");
  await import("./serial/first-app.ts");
  await import("./serial/app-installs.ts");
});
