/** Reads the state of the installation and the simulated providers. */

import type { CheckRun } from '../../../infra/simulator/github/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import type { LoggedWrite } from '../../../infra/simulator/wire/log.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { reportOfJson } from '../../../shared/model/run/report-codec.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { ulids } from '../../../shared/platform/ids.ts';
import { scopeKey } from '../../../shared/table/keys.ts';
import type { InstallationHarness } from './harness.ts';

export const scopeOf = (pull: { readonly number: number }): string =>
  scopeKey({ repository: String(demo.repositoryId), plan: 'main', environment: 'preview', scope: `pr-${pull.number}` });

/** Whether a check is the merge preview. */
export const isAfterMerge = ({ name }: Pick<CheckRun, 'name'>): boolean => name.endsWith(' after merge');

/** The ports that reading a lease needs. */
export const leasePorts = (harness: InstallationHarness) => ({
  table: harness.table,
  ids: ulids(),
  clock: systemClock,
  timing: { leaseTtl: 900_000, skew: 0 },
});

/** Write requests to Neon, Vercel and Clerk after the given request number. */
export const providerWrites = (harness: InstallationHarness, since = 0): LoggedWrite[] =>
  harness.sim.writes({ since }).filter((write) => write.provider !== 'github' && write.provider !== 'slack');

export async function reportOf(harness: InstallationHarness, run: Run): Promise<RunReport> {
  const object = run.progress.report === undefined ? undefined : await harness.objects.get(run.progress.report);
  if (!object) throw new Error(`run ${run.id} names no stored report: ${run.progress.report}`);
  return reportOfJson(object.body);
}

/** Logical ids of the sweep schedule and the nightly schedule, for `fire`. */
export const scheduleIds = ({ template: { Resources } }: InstallationHarness): string[] =>
  Object.keys(Resources).filter((id) => Resources[id]?.Type === 'AWS::Scheduler::Schedule');

/** Logical id of the sweep schedule. */
export const scheduleOf = (harness: InstallationHarness): string => scheduleIds(harness)[0] ?? '';
