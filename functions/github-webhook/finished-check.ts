/**
 * CI sends an event for every job, so these are not recorded: one read finds the runs that wait for the check (P18).
 * A run asks GitHub for the result, and the sweep makes up for a lost event.
 */
import { controlFormat } from '../../events/control/control-format.ts';
import { completedCheckPayload, completedSuitePayload, statusPayload } from '../../events/github.ts';
import type { Queues } from '../../shared/ports/queue.ts';
import type { Table } from '../../shared/ports/table.ts';
import { readCheckWatchers } from '../../shared/store/runs/check-watch.ts';

export interface FinishedCheck {
  /** The repository's id. */
  readonly repository: string;
  readonly commit: string;
  /** Absent for a check suite, whose end may decide any skipped check. */
  readonly name?: string;
}

/** Undefined for any other event, and for a malformed one. */
export function parseFinishedCheck(
  event: string,
  payload: Readonly<Record<string, unknown>>,
): FinishedCheck | undefined {
  if (event === 'status') {
    const { data } = statusPayload.safeParse(payload);
    if (!data || data.state === 'pending') return undefined;
    return { repository: String(data.repository.id), commit: data.sha, name: data.context };
  }
  if (payload['action'] !== 'completed') return undefined;
  if (event === 'check_suite') {
    const { data } = completedSuitePayload.safeParse(payload);
    return data && { repository: String(data.repository.id), commit: data.check_suite.head_sha };
  }
  if (event !== 'check_run') return undefined;
  const { data } = completedCheckPayload.safeParse(payload);
  return data && { repository: String(data.repository.id), commit: data.check_run.head_sha, name: data.check_run.name };
}

/** Returns the ids of the runs that it has woken. Only a repository on the allow-list has any. */
export async function wakeCheckWatchers(
  { table, queues }: { readonly table: Pick<Table, 'get'>; readonly queues: Pick<Queues, 'control'> },
  { repository, commit, name }: FinishedCheck,
): Promise<string[]> {
  const runs = await readCheckWatchers(table, repository, commit, name);
  await Promise.all(runs.map((run) => queues.control({ format: controlFormat.wake, run, group: repository })));
  return runs;
}
