import type { DeferredAdditions } from "../../core/feature.ts";
import { partOnDemand } from "../../ui/lazy.tsx";

const SlackImport = partOnDemand(
  async () => (await import("./on-demand/screen.tsx")).SlackImportScreen,
);

export const additions: DeferredAdditions = { importScreen: [{ rank: 10, View: SlackImport }] };
