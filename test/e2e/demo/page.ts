import type { Run } from '../../../shared/model/run/run.ts';

/** What a chapter writes on: the telling decides how it looks. */
export interface Page {
  /** One step: what happened outside, and what Lockkeeper did about it. */
  step(outside: string, lockkeeper: string): void;
  /** Notes a run for the closing table. */
  run(run: Run, note?: string): void;
}
