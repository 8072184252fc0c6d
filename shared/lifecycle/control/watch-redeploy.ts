/**
 * A run completes without waiting for a build whose outputs no line needs. The provider can still skip that build, so the sweep follows it,
 * and retries the run if the old values are still being served.
 */

import { dueIn, writtenIn } from '../../engine/redeploy/redeploy-job.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { RedeployStatus } from '../../model/op/kinds.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { PreviewAddress } from '../../model/run/report.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { addressOfLine } from '../../plan/preview-address.ts';
import { republish } from '../../reporting/publish/publish.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readIntactLinesOfRound, saveRun } from '../../store/runs/run-store.ts';
import { markUnpublished } from '../../store/runs/unpublished.ts';
import { paramsForPoll, readOnlyCall } from './poll-deployment.ts';
import { retryRun } from './retry.ts';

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

/** A redeploy job's address is shown for the first of its lines. */
const lineOf = ({ spec }: RunLine): string => spec.redeploy?.lines[0] ?? spec.id;

/** The lines and redeploy jobs whose address is still unknown. */
const withoutAddress = (run: Run, lines: readonly RunLine[]): RunLine[] =>
  lines.filter((own) => own.result?.addressPending && !run.progress.previews?.some(({ line }) => line === lineOf(own)));

/**
 * A run does not wait for a deployment just to show its address. It ends or pauses without it, and the address is added
 * to the run and its comment once the deployment is ready. The receipt stays as it was written.
 * Polls once for each missing address, and publishes those that have appeared.
 * @param isBuilding whether a line's deployment is already known to be unfinished.
 * @returns the run as it is now, or undefined if another step has changed it.
 */
async function showNewAddresses(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
  isBuilding: (line: RunLine) => boolean = () => false,
): Promise<Run | undefined> {
  const asked = withoutAddress(run, lines).filter((line) => !isBuilding(line));
  const found = (await Promise.all(asked.map((line) => pollAddress(ports, run, line, lines)))).flat();
  if (found.length === 0) return run;
  // Marked first, so that the sweep publishes the addresses if this step ends after the save.
  await markUnpublished(ports, run);
  const saved = await saveRun(ports, run, { progress: { previews: [...(run.progress.previews ?? []), ...found] } });
  if (saved) await republish(ports, saved);
  return saved;
}

/** Every error is left to the next poll: even a failed build can be started again at the provider. */
async function pollAddress(
  ports: Ports,
  run: Run,
  line: RunLine,
  lines: readonly RunLine[],
): Promise<PreviewAddress[]> {
  try {
    const { op, call } = await readOnlyCall(ports, run, line);
    const { redeploy } = line.spec;
    const outputs = await (redeploy
      ? op.redeploy?.outputs(redeploy.group, call)
      : op.awaitExternal?.(paramsForPoll(line, lines), call));
    const address = addressOfLine(lineOf(line), outputs ?? {});
    return address && !ports.redactor.contains(JSON.stringify(address)) ? [address] : [];
  } catch (error) {
    if (error instanceof LockkeeperError) return [];
    throw error;
  }
}

/** Whether an address is missing and there is time left to look for it. */
const keepsWatching = ({ clock }: Pick<Ports, 'clock'>, run: Run, lines: readonly RunLine[]): boolean =>
  clock.now() < (run.timers.watchUntil ?? 0) && withoutAddress(run, lines).length > 0;

/** For a run that waits for something else, such as a manual step. */
export async function watchAddressesOfWaitingRun(ports: Ports, waiting: Run): Promise<void> {
  if (waiting.timers.watchUntil === undefined) return;
  const lines = await readIntactLinesOfRound(ports.table, waiting);
  const run = await showNewAddresses(ports, waiting, lines);
  if (run && !keepsWatching(ports, run, lines)) await saveRun(ports, run, {}, ['timers.watchUntil', 'since']);
}
