/** A rejection on a pull request outlives pushes and re-runs. Its hold is dormant until a release contains the merge. */

import { definedFields } from '../json/defined-fields.ts';
import type { Decision } from '../model/approval/decision.ts';
import type { Hold } from '../model/approval/hold.ts';
import { findPlanDocument } from '../model/approval/plan-document.ts';
import type { ReviewedRun, Run } from '../model/run/run.ts';
import { mainScope } from '../plan/scope.ts';
import { announceHolds } from '../reporting/publish/notifications/announce-holds.ts';
import type { Ports } from '../runtime/ports.ts';
import { setHold, updateHold } from '../store/holds/holds.ts';
import { mergedPullRequests } from './find-sources.ts';
import { branchPoint, linesUnlikeTip, newlyDeclared } from './gate/declared-values.ts';
import { holdAddress, rejectionHoldId, releasesCommit } from './gate/holds-of-run.ts';
import { valuesToRefuse } from './gate/planned-values.ts';
import { declaredMark, maxRefusedValues } from './gate/refused-values.ts';

/** Safe to repeat. @param rejections those that count. */
export async function holdRejectedPreview(
  ports: Ports,
  run: ReviewedRun,
  rejections: readonly Decision[],
): Promise<void> {
  if (rejections.length === 0) return;
  const { pullRequest, authors } = run.approval.review;
  const refused = (await ownValues(ports, run)).slice(0, maxRefusedValues);
  for (const one of rejections)
    await setHold(ports, run.repository.id, {
      id: rejectionHoldId(run.id, one),
      plan: run.plan.name,
      environment: run.environment,
      scope: mainScope,
      state: 'dormant',
      cause: { is: 'pull-request', pullRequest, by: one.person.name, ...definedFields({ reason: one.reason }) },
      at: one.at,
      authors: [...authors],
      refused,
      votes: [],
    });
}

/** Whoever withdraws a rejection takes its hold back too. */
export async function dropWithdrawnRejections(
  ports: Ports,
  run: ReviewedRun,
  history: readonly Decision[],
): Promise<void> {
  for (const one of history) {
    const { verdict, withdrawn: at, person } = one;
    if (verdict !== 'reject' || at === undefined) continue;
    await updateHold(ports, holdAddress(run, run.environment), rejectionHoldId(run.id, one), ({ state }) =>
      state === 'ended' ? undefined : { state: 'ended', refused: [], lifted: { at, by: [person.name] } },
    );
  }
}

/** A preview also shows what is merged and not yet released. The rejection does not hold that. */
async function ownValues(ports: Ports, run: ReviewedRun): Promise<string[]> {
  const { document } = await findPlanDocument(ports.objects, run.approval.request.digest);
  const written = await valuesToRefuse(ports, document ? await linesUnlikeTip(ports, run, document) : []);
  const since = await branchPoint(ports, run, run.commit);
  const declared = await newlyDeclared(ports, run, run.commit, run.environment, { since });
  // An unrelated pull request can add the same bare parameter, such as `target: production`.
  return [...written, ...declared.filter((one) => !one.startsWith(declaredMark))];
}

/** Activates the holds of the pull requests that the run would release. Returns all holds as they are then. */
export async function wakeMergedHolds(ports: Ports, run: Run, holds: readonly Hold[]): Promise<readonly Hold[]> {
  if (!holds.some(({ state }) => state === 'dormant') || !releasesCommit(run) || run.scope !== mainScope) return holds;
  const { pullOf, isComplete } = await mergedPullRequests(ports, run);
  const woken: Hold[] = [];
  for (const hold of holds) {
    const number = hold.state === 'dormant' && hold.cause.is === 'pull-request' ? hold.cause.pullRequest : undefined;
    const [listed] = [...pullOf].find(([, pull]) => pull !== undefined && pull === number) ?? [];
    const isUnlisted =
      number !== undefined &&
      !listed &&
      !isComplete &&
      (await ports.codeHost.pullRequest(run.repository, number))?.merged;
    const commit = isUnlisted ? run.commit : listed;
    const now =
      commit === undefined
        ? hold
        : await updateHold(ports, holdAddress(run, hold.environment), hold.id, ({ state }) =>
            state === 'dormant' ? { state: 'active', commit } : undefined,
          );
    if (now && commit !== undefined) await announceHolds(ports, run.repository, [now]);
    woken.push(now ?? hold);
  }
  return woken;
}
