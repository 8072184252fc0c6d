import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Workbench } from '../../support/ports/workbench.ts';

export type Report = RunReport;

/** A run's reports for all rounds and approval requests, oldest first. */
export function reportsOf(bench: Workbench, run: string): Report[] {
  const key = bench.memory.peek(`RUN#${run}`, 'META')?.['report'] as string | undefined;
  return key === undefined ? [] : bench.bucket.bodies(key).map((body) => JSON.parse(body) as Report);
}
