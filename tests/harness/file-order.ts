// The longest files start first. Else one of them would end its stage alone, with a core idle.
import { BaseSequencer, type TestSpecification } from "vitest/node";

const LONGEST = [
  "access/access.long",
  "sim/test/determinism.long",
  "contract/walk-through.integration",
  "crash/chat-file.integration",
  "import-export/failover",
  "e2e/cluster/going-back",
  "e2e/cluster/disks",
  "e2e/cluster/alerts",
  "e2e/cluster/init-and-join",
  "e2e/cluster/moves",
  "e2e/cluster/machines",
  "e2e/cluster/rollout",
  "e2e/cluster/reports",
  "e2e/cluster/rotate-secrets",
  "browser/released",
  "install/install",
  "manual/year",
  "install/git-url",
  "manual/upgrade",
  "e2e/released-commands",
  "e2e/released-files",
  "manual/restore",
  "e2e/released",
  "browser/cluster/front-door",
  "browser/cluster/bad-network",
  "browser/cluster/front-door-five",
  "browser/cluster/front-door-witnesses",
];

function rank({ moduleId }: TestSpecification): number {
  const index = LONGEST.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
  return index === -1 ? LONGEST.length : index;
}

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
