/**
 * A run completes without waiting for a build whose outputs no line needs. The provider can still skip that build, so the sweep follows it,
 * and retries the run if the old values are still being served.
 */

import { dueIn, writtenIn } from '../../engine/redeploy/due.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { RedeployStatus } from '../../model/op/kinds.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readLinesOfRound, saveRun } from '../../store/runs/run-store.ts';
import { readOnlyCall } from './poll-deployment.ts';
import { retryRun } from './retry.ts';

/** Polls once. Safe to repeat: the retry's id derives from the run's. */
export async function watchRedeploy(ports: Ports, run: Run): Promise<void> {
  if (run.timers.watchUntil === undefined) return;
  const isLatest = (await readHead(ports.table, runScope(run)))?.settled?.run === run.id;
  const statuses = isLatest ? await statusesOf(ports, run) : [];
  if (statuses.includes('outdated')) {
    // Permission to overwrite drift was given for the first run only.
    await retryRun(
      ports,
      { ...run, request: { ...run.request, options: { busy: 'wait' } } },
      `redeploy:${run.id}`,
      run.request.triggeredBy,
    );
  } else if (statuses.includes('pending')) {
    if (ports.clock.now() < run.timers.watchUntil) return;
    ports.log.warn('no build has taken the written values; the redeploy stays due for the next run', { run: run.id });
  }
  await saveRun(ports, run, { status: 'complete' }, ['timers.watchUntil', 'since']);
}

async function statusesOf(
  ports: Pick<Ports, 'secrets' | 'redactor' | 'registry' | 'bindOp' | 'table'>,
  run: Run,
): Promise<(RedeployStatus | undefined)[]> {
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
