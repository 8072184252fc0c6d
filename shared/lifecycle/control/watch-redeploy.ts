/**
 * A run completes without waiting for a build whose outputs no line needs. The provider can still skip that build, so the sweep follows it,
 * and retries the run if the old values are still being served.
 */

import { dueIn, writtenIn } from '../../engine/redeploy/due.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { RedeployStatus } from '../../model/op/kinds.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readIntactLinesOfRound, saveRun } from '../../store/runs/run-store.ts';
import { readOnlyCall } from './poll-deployment.ts';
import { retryRun } from './retry.ts';
import { keepsWatching, showNewAddresses } from './watch-address.ts';

/** Polls once. Safe to repeat: the retry's id derives from the run's. */
export async function watchRedeploy(ports: Ports, ended: Run): Promise<void> {
  const { watchUntil } = ended.timers;
  if (watchUntil === undefined || ended.outcome !== 'complete') return;
  const isLatest = (await readHead(ports.table, runScope(ended)))?.settled?.run === ended.id;
  const lines = isLatest ? await readIntactLinesOfRound(ports.table, ended) : [];
  const statuses = lines.some(({ result }) => result?.buildPending) ? await statusesOf(ports, ended, lines) : [];
  if (statuses.includes('outdated')) {
    // Permission to overwrite drift was given for the first run only. A partial run stays partial.
    await retryRun(
      ports,
      { ...ended, request: { ...ended.request, options: { busy: 'wait' } } },
      `redeploy:${ended.id}`,
      ended.request.triggeredBy,
    );
    return stopWatching(ports, ended);
  }
  const run = await showNewAddresses(ports, ended, lines, (line) => statuses[lines.indexOf(line)] === 'pending');
  if (!run) return;
  if (statuses.includes('pending')) {
    if (ports.clock.now() < watchUntil) return;
    ports.log.warn('no build has taken the written values; the redeploy stays due for the next run', { run: run.id });
  }
  if (!keepsWatching(ports, run, lines)) await stopWatching(ports, run);
}

async function stopWatching(ports: Ports, run: Run): Promise<void> {
  await saveRun(ports, run, { status: 'complete' }, ['timers.watchUntil', 'since']);
}

/** One status for each of `lines`. */
async function statusesOf(
  ports: Pick<Ports, 'secrets' | 'redactor' | 'registry' | 'bindOp' | 'table'>,
  run: Run,
  lines: readonly RunLine[],
): Promise<(RedeployStatus | undefined)[]> {
  const ledger = await readLedger(ports.table, runScope(run));
  return Promise.all(
    lines.map(async (line) => {
      if (!line.spec.redeploy) return undefined;
      try {
        const { op, call } = await readOnlyCall(ports, run, line);
        return await op.redeploy?.status?.(
          writtenIn(dueIn(ports, line.spec, call, ledger)),
          line.spec.redeploy.group,
          call,
        );
      } catch (error) {
        if (error instanceof LockkeeperError) return 'pending';
        throw error;
      }
    }),
  );
}
