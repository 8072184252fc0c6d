/** An installation removes the closed previews that are in a pull request's way, without waiting for the sweep (P13). */

import { type Problem, StillWorking } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { modeOf } from '../../model/run/mode.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import { type Run, type RunTarget, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type ClosedPreview, closedPreviews, repeatKey, scopesThatBlocked } from '../../store/previews/in-the-way.ts';
import { previewTarget } from '../../store/previews/preview-record.ts';
import { createRun, type NewRun } from '../../store/runs/create-run.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';

const pollSeconds = 5;
const maxWaitMs = 30 * 60_000;

/** Starts to remove the closed ones among `scopes`, and returns the run with the instruction to wait for that. Safe to repeat. */
export async function afterRemovalOf(ports: Ports, run: NewRun, scopes: readonly string[]): Promise<NewRun> {
  const afterRemovals = await startRemovals(ports, run, scopes);
  return Object.keys(afterRemovals).length === 0 ? run : { ...run, options: { ...run.options, afterRemovals } };
}

/** Call it before the run takes its lease. @throws StillWorking */
export async function waitForRemovals({ table, clock }: Ports, { request }: Run): Promise<void> {
  if (clock.now() - Date.parse(request.startedAt) > maxWaitMs) return;
  for (const id of Object.values(request.options.afterRemovals ?? {}).flat()) {
    const removal = await readIntactRun(table, id);
    if (removal && !['done', 'waiting', 'awaiting'].includes(removal.phase))
      throw new StillWorking(`run ${id} is removing the preview of ${removal.scope}`, pollSeconds);
  }
}

/** Repeats a run that a closed preview has blocked. Each scope is tried once, so a removal that fails starts no loop. */
export async function makeWayAfter(ports: Ports, run: Run, report: RunReport): Promise<void> {
  const { pullRequest, request } = run;
  if (!modeOf(ports).hasTimers || pullRequest === undefined || !hasPurpose(run, 'release', 'preview-check')) return;
  const { afterRemovals: tried = {} } = request.options;
  const scopes = (await scopesThatBlocked(ports.table, run, report)).filter((scope) => !Object.hasOwn(tried, scope));
  const started = await startRemovals(ports, run, scopes);
  // The end of a removal starts the queued previews, in their order.
  if (report.status !== 'failed' || Object.keys(started).length === 0) return;
  await createRun(ports, repeatKey(run.id), {
    ...previewTarget({ ...run, pullRequest }),
    ...definedFields({ triggeredBy: request.triggeredBy, automatic: request.automatic }),
    purpose: { name: 'release' },
    options: { busy: 'wait', afterRemovals: { ...tried, ...started } },
  });
}

async function startRemovals(
  ports: Ports,
  own: RunTarget,
  scopes: readonly string[],
): Promise<Record<string, string[]>> {
  const warn = ({ code }: Problem): void => ports.log.warn('could not check a preview that is in the way', { code });
  const started: Record<string, string[]> = {};
  for (const { scope, removals } of await closedPreviews(ports, own, scopes, warn)) {
    const ids: string[] = [];
    for (const removal of removals) ids.push(await startRemoval(ports, removal));
    started[scope] = ids;
  }
  return started;
}

/** Joins a removal that is under way. Those who saw the same head start one run. */
async function startRemoval(ports: Ports, { run, head }: ClosedPreview['removals'][number]): Promise<string> {
  const begun = head.tombstone && (await readIntactRun(ports.table, head.tombstone.run));
  return begun && !hasEnded(begun) ? begun.id : createRun(ports, `make-way#${runScope(run)}#${head.version}`, run);
}
