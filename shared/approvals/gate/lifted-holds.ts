/** A vote lifts a hold without anybody seeing a plan. Where no refused values stand in, its commit stays in doubt. */

import { isOnBranch } from '../../lifecycle/promotion/branch-order.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { releasesCommit } from './holds-of-run.ts';

/** Why no rule may release the commit of a lifted hold, as a phrase. Undefined if the run releases no such commit. */
export async function whyInDoubt(
  ports: Ports,
  run: Run,
  document: PlanDocument,
  holds: readonly Hold[],
): Promise<string | undefined> {
  if (!releasesCommit(run)) return undefined;
  for (const { cause, upstream, commit, lifted } of holds) {
    if (!lifted || lifted.run !== undefined || commit === undefined) continue;
    if ((cause.is !== 'person' && upstream === undefined) || !(await isUnreleased(ports, run, commit))) continue;
    const subject = `it contains commit ${commit.slice(0, 7)}, which`;
    if (cause.is === 'failed-check') return `${subject} failed a check in ${upstream}`;
    if (cause.is !== 'person') return `${subject} was ${cause.is === 'undo' ? 'undone' : 'rejected'} in ${upstream}`;
    if (await mayBeReverted(ports, run, document)) return `${subject} was held, and ${run.branch} has changed since`;
  }
  return undefined;
}

async function isUnreleased(ports: Ports, run: Run, commit: string): Promise<boolean> {
  const { unreleased } = run.approval;
  if (unreleased && !unreleased.omitted) return unreleased.commits.some(({ sha }) => sha === commit);
  if (!(await isOnBranch(ports, run, commit, run.commit))) return false;
  const released = (await readHead(ports.table, runScope(run)))?.history.findLast(({ partial }) => !partial);
  return !released || !(await isOnBranch(ports, run, commit, released.sha));
}

/** Approvers often lift a hold because the fix is merged, while the held commit is still ahead of it in the chain. */
async function mayBeReverted(
  ports: Ports,
  { repository, commit, plan }: Run,
  { lines }: PlanDocument,
): Promise<boolean> {
  const { codeHost } = ports;
  const tip = await codeHost.defaultTip(repository);
  if (tip === undefined || tip === commit) return false;
  if (lines.some((line) => lineTraitsOf(opOf(ports, line)).runsFiles)) return true;
  const [own, newest] = await Promise.all([commit, tip].map((at) => codeHost.file(repository, plan.path, at)));
  return !(own instanceof Uint8Array && newest instanceof Uint8Array && Buffer.compare(own, newest) === 0);
}
