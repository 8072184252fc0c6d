/** A provider can accept a write and still keep its value, so a line that overwrote an outside edit is read once more. */

import { LockkeeperError } from '../../errors/error.ts';
import { notRevertedNote } from '../../model/run/report.ts';
import { listed } from '../../text/quoted.ts';
import { inspect } from '../inspect/inspect.ts';
import type { ApplyContext, EvaluatedResource } from '../inspect/ownership/context.ts';

/** Notes the overwritten resources that still differ from the plan, or that could not be read. */
export async function readBackNotes(
  job: ApplyContext,
  resources: readonly EvaluatedResource[],
): Promise<Record<string, string>> {
  const overwritten = resources.filter(
    ({ verdict, change }) => verdict.do === 'update' && verdict.drift && !change.unreadable,
  );
  if (overwritten.length === 0) return {};
  const labels = (of: readonly EvaluatedResource[]): string => listed(of.map(({ change }) => change.label));
  const now = new Map((await readAgain(job)).map(({ change }) => [change.key, change]));
  const unread = overwritten.filter(({ change }) => !now.has(change.key));
  const left = overwritten.filter(({ change }) => (now.get(change.key)?.kind ?? 'unchanged') !== 'unchanged');
  return {
    ...(left.length > 0 && { [notRevertedNote]: `${labels(left)}, as read after the write` }),
    ...(unread.length > 0 && { 'not read again': labels(unread) }),
  };
}

async function readAgain(job: ApplyContext): Promise<readonly EvaluatedResource[]> {
  try {
    // The write is recorded, so the read must not make the job miss its deadline.
    job.guard.beforeWrite(job.ports.timing.httpTimeout);
  } catch {
    return [];
  }
  try {
    return (await inspect(job)).resources;
  } catch (error) {
    if (error instanceof LockkeeperError) return [];
    throw error;
  }
}
