import type { Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { type HoldPorts, readHolds, setHold } from '../../store/holds/holds.ts';

/**
 * Gives a plan the holds of the one whose resources it is about to receive, so that renaming a plan or moving a line
 * escapes none. The old plan keeps its own. Safe to repeat.
 * @param isRenamed the policy no longer lists `from`, so the default branch's holds follow from any scope.
 */
export async function carryHolds(
  ports: HoldPorts,
  { repository, environment, scope }: Run,
  { from, to, isRenamed }: { readonly from: string; readonly to: string; readonly isRenamed: boolean },
): Promise<void> {
  for (const one of await readHolds(ports.table, { repository: repository.id, plan: from, environment })) {
    const binds = one.state !== 'ended' || one.refused.length > 0;
    if (binds && (one.scope === scope || (isRenamed && one.scope === mainScope)))
      await setHold(ports, repository.id, { ...one, plan: to });
  }
}
