/**
 * A run does not wait for a deployment just to show its address. It ends or pauses without it, and the address is added
 * to the run and its comment once the deployment is ready. The receipt stays as it was written.
 */

import { LockkeeperError } from '../../errors/error.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { PreviewAddress } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { addressOfLine } from '../../plan/preview-address.ts';
import { republish } from '../../reporting/publish/republish.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readIntactLinesOfRound, saveRun } from '../../store/runs/run-store.ts';
import { markUnpublished } from '../../store/runs/unpublished.ts';
import { paramsForPoll, readOnlyCall } from './poll-deployment.ts';

/** A redeploy job's address is shown for the first of its lines. */
const lineOf = ({ spec }: RunLine): string => spec.redeploy?.lines[0] ?? spec.id;

/** The lines and redeploy jobs whose address is still unknown. */
const withoutAddress = (run: Run, lines: readonly RunLine[]): RunLine[] =>
  lines.filter((one) => one.result?.addressPending && !run.progress.previews?.some(({ line }) => line === lineOf(one)));

/**
 * Polls once for each missing address, and publishes those that have appeared.
 * @param isBuilding whether a line's deployment is already known to be unfinished.
 * @returns the run as it is now, or undefined if another step has changed it.
 */
export async function showNewAddresses(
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
export const keepsWatching = ({ clock }: Pick<Ports, 'clock'>, run: Run, lines: readonly RunLine[]): boolean =>
  clock.now() < (run.timers.watchUntil ?? 0) && withoutAddress(run, lines).length > 0;

/** For a run that waits for something else, such as a manual step. */
export async function watchAddressesOfWaitingRun(ports: Ports, waiting: Run): Promise<void> {
  if (waiting.timers.watchUntil === undefined) return;
  const lines = await readIntactLinesOfRound(ports.table, waiting);
  const run = await showNewAddresses(ports, waiting, lines);
  if (run && !keepsWatching(ports, run, lines)) await saveRun(ports, run, {}, ['timers.watchUntil', 'since']);
}
