import type { Options } from "../options.ts";
import type { Page } from "../pages.ts";
import type { Plot } from "../plot.ts";
import type { Costs } from "../scaling/costs.ts";

/** Starts its own clusters, measures, and ends them. */
export type Part = (options: Options) => Promise<Report>;

export interface Report {
  /** Where the sections stand. The default is the performance page. */
  readonly page?: Page;
  /** Markdown, by the name of its markers in docs/performance.md. */
  readonly sections: Readonly<Record<string, string>>;
  readonly plot?: Plot;
  /** For the model of growth. */
  readonly costs?: Partial<Costs>;
}
