import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Harness } from '../../support/harness/harness.ts';

export type Report = RunReport;

/** A run's reports for all rounds and approval requests, oldest first. */
export function reportsOf(harness: Harness, run: string): Report[] {
  const key = harness.memory.peek(`RUN#${run}`, 'META')?.['report'] as string | undefined;
  return key === undefined ? [] : harness.bucket.bodies(key).map((body) => JSON.parse(body) as Report);
}
