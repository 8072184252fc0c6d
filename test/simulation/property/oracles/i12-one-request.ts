import { traitsOf } from '../../../../shared/model/run/purpose/purpose-traits.ts';
import type { PlanStale } from '../../../../shared/model/run/report.ts';
import { holdPrefix } from '../../../../shared/table/keys.ts';
import { type Observations, runsOf } from '../state.ts';
import { setTo, type Write } from './table-writes.ts';

/**
 * I12: a run has exactly one open approval request while waiting and none once done. Each extra request follows a new hold or has a
 * stale record, which is completed unless replanning failed or the run was ended.
 */
export function invalidApprovalRequests({ harness }: Observations): string[] {
  const items = harness.memory.items(({ sk }) => sk.startsWith('QUESTION#') || sk.startsWith('STALE#'));
  const questions = items.filter((item) => item.sk.startsWith('QUESTION#'));
  return runsOf(harness).flatMap((run) => {
    const own = questions.filter((item) => item['run'] === run.id);
    const open = own.filter((item) => item['state'] === 'open');
    const stopped = items.filter((item) => item.pk === `RUN#${run.id}` && item.sk.startsWith('STALE#'));
    const late = stopped.length > 0 ? writtenWhenDone(harness.memory.writes, run.id) : new Set();
    const stops = stopped.filter(({ sk }) => !late.has(sk)) as unknown as PlanStale[];
    const numbers = own.map((item) => item['q'] as number);
    const wrong = [];
    if (run.phase === 'awaiting' && (open.length !== 1 || open[0]?.['digest'] !== run.approval.request?.digest))
      wrong.push(`${open.length} open requests while it waits for approval`);
    // A merge preview's request outlives its run.
    if (run.phase === 'done' && open.length > 0 && !traitsOf(run).hasReadOnlyAccess)
      wrong.push(`${open.length} open requests although it is done`);
    if (new Set(numbers).size !== numbers.length) wrong.push(`a duplicate request number: ${numbers}`);
    const unexplained = own.length - 1 - stops.length;
    if (unexplained > 0 && unexplained > holdsBeforeLastRequest(harness.memory.writes, run.id))
      wrong.push(`${own.length} questions for ${stops.length} stops`);
    const unsaid = stops.filter((stop) => stop.replanned === null);
    if (run.phase === 'awaiting' && unsaid.length > 0)
      wrong.push('a stale record does not name the new plan that awaits approval');
    if (run.outcome === 'complete' && unsaid.length > 0)
      wrong.push('complete, with a stop that was never planned again');
    return wrong.map((why) => `I12: run ${run.id}: ${why}`);
  });
}

/** Counts the holds that were set between the run's start and its last request. Each can make the run ask for approval once more. */
function holdsBeforeLastRequest(writes: readonly Write[], run: string): number {
  const items = writes.filter(({ applied }) => applied).map(({ key }) => `${key.pk} ${key.sk}`);
  const created = [...new Set(items)];
  const began = created.indexOf(`RUN#${run} META`);
  const asked = created.findLastIndex((item) => item.includes(` QUESTION#${run}#`));
  return created.slice(began, asked).filter((item) => item.includes(` ${holdPrefix}`)).length;
}

/** Items written by a stalled function after the run ended. They have no effect. */
function writtenWhenDone(writes: readonly Write[], run: string): ReadonlySet<string> {
  const own = writes.filter(({ applied, key }) => applied && key.pk === `RUN#${run}`);
  const done = own.findIndex((write) => write.key.sk === 'META' && setTo(write, 'phase') === 'done');
  return new Set(done < 0 ? [] : own.slice(done).map(({ key }) => key.sk));
}
