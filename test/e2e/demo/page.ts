import type { Run } from '../../../shared/model/run/run.ts';

/** Collects a chapter's output. */
export interface Page {
  /** Reports an external event and Lockkeeper's response. */
  step(outside: string, lockkeeper: string): void;
  /** Adds a run to the summary table. */
  run(run: Run, note?: string): void;
}
