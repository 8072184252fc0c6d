/** The item that says which runner executes a run (P15). It decides who works; leases and job claims keep the work safe. */

import { isVerification } from '../../../../../shared/model/run/purpose/selection.ts';
import type { Run } from '../../../../../shared/model/run/run.ts';
import { parseRun } from '../../../../../shared/model/run/run-codec.ts';
import { absent, any, below, equal, type Key } from '../../../../../shared/ports/table.ts';
import { runTtl } from '../../../../../shared/store/runs/run-log.ts';
import { runKey, runPartition } from '../../../../../shared/table/keys.ts';
import { write } from '../../../../../shared/table/write.ts';
import type { Store } from '../../../../queries/reader.ts';

type Ports = Pick<Store, 'table' | 'ids' | 'clock'>;

/** Less than a job's claim, so that waiting for it adds nothing to a takeover. */
export const runClaimMs = 30_000;

const claimKey = (run: string): Key => ({ pk: runPartition(run), sk: 'RUNNER' });

/** Takes or renews the claim. Returns false while another runner has it. */
export async function claimRun(ports: Ports, run: string, runner: string): Promise<boolean> {
  const now = ports.clock.now();
  const put = { runner, until: now + runClaimMs, ttl: runTtl(now) };
  return (await write(ports, claimKey(run), { put }, any(absent, equal('runner', runner), below('until', now)))).won;
}

/** Returns false if another runner has taken the run meanwhile, even if that one has gone too. */
export async function renewRunClaim(ports: Ports, run: string, runner: string): Promise<boolean> {
  const until = ports.clock.now() + runClaimMs;
  return (await write(ports, claimKey(run), { set: { until } }, equal('runner', runner))).won;
}

/** The claim of an unfinished run stays as an expired one, so that the next runner takes over at once. */
export async function releaseRunClaim(ports: Ports, run: string, runner: string, isActive: boolean): Promise<void> {
  await write(ports, claimKey(run), isActive ? { set: { until: 0 } } : { delete: true }, equal('runner', runner));
}

export const isUnclaimed = async ({ table }: Ports, run: string): Promise<boolean> => !(await table.get(claimKey(run)));

/**
 * Until when an active run counts as attended, in epoch ms. A runner claims a run just after it has created or resumed
 * it, so one without a claim counts from then. A verification may have been created for any runner to take.
 */
export async function attendedUntil({ table }: Ports, { id }: Pick<Run, 'id'>): Promise<number> {
  const claim = await table.get(claimKey(id));
  if (claim) return Number(claim['until']);
  const run = await table.get(runKey(id));
  if (!run || isVerification(parseRun(run))) return 0;
  return (Date.parse(String(run['since'])) || 0) + runClaimMs;
}
