// While all is well, a run prints a line of progress now and then, what it skipped, and its totals.
import {
  MinimalReporter,
  type TestCase,
  type TestModule,
  type TestSpecification,
} from "vitest/node";

const PROGRESS_EVERY_MS = 30_000;

export class QuietReporter extends MinimalReporter {
  #files = 0;
  #filesDone = 0;
  #reportedAtMs = performance.now();

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files);
    this.#files = files.length;
    this.#filesDone = 0;
  }

  /** The soak's own report comes hours later, and not at all if it is interrupted. */
  override onTestCaseResult(test: TestCase): void {
    super.onTestCaseResult(test);
    if (this.ctx.config.mode !== "soak") return;
    const { state, errors = [] } = test.result();
    if (state !== "failed") return;
    this.log(` FAILED ${test.module.relativeModuleId} > ${test.fullName}`);
    for (const error of errors) this.ctx.logger.printError(error, { project: test.project });
  }

  override onTestModuleEnd(file: TestModule): void {
    super.onTestModuleEnd(file);
    this.#reportSkipped(file);
    this.#filesDone += 1;
    if (performance.now() - this.#reportedAtMs < PROGRESS_EVERY_MS) return;
    this.#reportedAtMs = performance.now();
    this.log(` ${this.#filesDone} of ${this.#files} files done`);
  }

  #reportSkipped(file: TestModule): void {
    // Whoever chooses tests by name knows that the others don't run.
    if (this.ctx.config.testNamePattern !== undefined) return;
    const skipped = Map.groupBy(file.children.allTests("skipped"), (test) => {
      const result = test.result();
      if (result.state === "skipped" && result.note) return result.note;
      if (test.tags.includes("extra")) return "tagged `extra`, for `npm run test:all`";
      return test.parent.type === "suite" ? test.parent.fullName : test.name;
    });
    for (const [why, { length }] of skipped) {
      this.log(` ${length} skipped in ${file.relativeModuleId}: ${why}`);
    }
  }
}
