/** A vote lifts a hold without anybody seeing a plan. Refused values cover neither code nor a person's hold, so its commit stays in doubt. */

import type { Hold } from '../../model/approval/hold.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import { isOwnUndo } from '../../model/run/own-hold.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { linesIfValid } from './declared-values.ts';
import { releasesCommit } from './holds-of-run.ts';
import { isReleased } from './is-released.ts';
import { linesUnlikeTip } from './newer-lines.ts';

/** Why no rule may release the commit of a lifted hold, as a phrase. Undefined if the run releases no such commit. */
export async function whyInDoubt(
  ports: Ports,
  run: Run,
  document: PlanDocument,
  holds: readonly Hold[],
): Promise<string | undefined> {
  // A restore's effects do not show which value it writes.
  if (
    purposeIf(run, 'undo')?.restore &&
    holds.some(({ refused, cause }) => refused.length > 0 && !isOwnUndo(run, cause))
  )
    return 'it may restore a value that was rejected, was undone or failed a check';
  if (!releasesCommit(run)) return undefined;
  // A replacement's effect does not equal that of the update that was rejected.
  const replaces = document.lines.some(({ effects }) => effects.some(({ action }) => action === 'replace'));
  for (const hold of holds) {
    const { cause, upstream, commit, lifted } = hold;
    if (!lifted || lifted.run !== undefined || commit === undefined) continue;
    const isCoveredByValues = cause.is !== 'person' && upstream === undefined && !replaces;
    if (isCoveredByValues || !(await isUnreleased(ports, run, hold, commit))) continue;
    const subject = `it contains commit ${commit.slice(0, 7)}, which`;
    if (cause.is === 'failed-check') return `${subject} failed a check in ${upstream}`;
    if (cause.is !== 'person')
      return `${subject} was ${cause.is === 'undo' ? 'undone' : cause.is === 'rollback' ? 'rolled back' : 'rejected'} in ${upstream ?? hold.environment}`;
    if (!(await linesIfValid(ports, run, commit))) return `${subject} was held while its plan file was invalid`;
    // Approvers often lift a hold because the fix is merged, while the held commit is still ahead of it in the chain.
    if ((await linesUnlikeTip(ports, run, document)).length > 0)
      return `${subject} was held, and ${run.branch} has changed since`;
  }
  return undefined;
}

/** The lifted holds whose commit the run would release. */
export async function liftedOnUnreleased(ports: Ports, run: Run, holds: readonly Hold[]): Promise<Hold[]> {
  const found: Hold[] = [];
  for (const hold of holds)
    if (hold.lifted && hold.commit !== undefined && (await isUnreleased(ports, run, hold, hold.commit)))
      found.push(hold);
  return found;
}

async function isUnreleased(ports: Ports, run: Run, hold: Hold, commit: string): Promise<boolean> {
  const { unreleased } = run.approval;
  if (unreleased && !unreleased.omitted) return unreleased.commits.some(({ sha }) => sha === commit);
  return (await isOnBranch(ports, run, commit, run.commit)) && !(await isReleased(ports, run.repository, hold));
}
