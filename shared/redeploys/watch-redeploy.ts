/**
 * A run completes without waiting for a build whose outputs no line needs. The provider can still skip that build, so the sweep follows it,
 * and retries the run if the old values are still being served.
 */
import type { RedeployStatus } from '../engine/op.ts';
import { LockkeeperError } from '../errors/error.ts';
import { readHead } from '../ledger/head.ts';
import { readLedger } from '../ledger/ledger-line.ts';
import type { Run } from '../run/items.ts';
import { readOnlyCall } from '../run/look-for-event.ts';
import { retryRun } from '../run/retry.ts';
import { runScope } from '../run/run-scope.ts';
import { readLinesOfRound, saveRun } from '../run/run-store.ts';
import type { Ports } from '../run/world.ts';
import { dueIn, writtenIn } from './due.ts';

/** Polls once. Safe to repeat: the retry's id derives from the run's. */
export async function watchRedeploy(ports: Ports, run: Run): Promise<void> {
  if (run.watchUntil === undefined) return;
  const isLatest = (await readHead(ports.table, runScope(run)))?.settled?.run === run.id;
  const statuses = isLatest ? await statusesOf(ports, run) : [];
  if (statuses.includes('outdated')) {
    // Permission to overwrite drift was given for the first run only.
    await retryRun(ports, { ...run, options: { busy: 'wait' } }, `redeploy:${run.id}`, run.triggeredBy);
  } else if (statuses.includes('pending')) {
    if (ports.clock.now() < run.watchUntil) return;
    ports.log.warn('no build has taken the written values; the redeploy stays due for the next run', { run: run.id });
  }
  await saveRun(ports, run, { status: 'complete' }, ['watchUntil', 'since']);
}

async function statusesOf(ports: Ports, run: Run): Promise<(RedeployStatus | undefined)[]> {
  const ledger = await readLedger(ports.table, runScope(run));
  const lines = await readLinesOfRound(ports.table, run);
  return Promise.all(
    lines.map(async (line) => {
      if (!line.spec.redeploy) return undefined;
      try {
        const { op, call } = await readOnlyCall(ports, run, line);
        return await op.redeploy?.status?.(writtenIn(dueIn(line.spec, call, ledger)), line.spec.redeploy.group, call);
      } catch (error) {
        if (error instanceof LockkeeperError) return 'pending';
        throw error;
      }
    }),
  );
}
