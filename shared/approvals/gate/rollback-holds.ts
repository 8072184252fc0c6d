/** The hold that keeps a rolled-back commit from returning unattended (P19). */

import { advised } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { type Hold, holdText } from '../../model/approval/hold.ts';
import { hasPurpose, purposeIf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { unholdStep } from '../../render/text/approval/hold-commands.ts';
import type { Ports } from '../../runtime/ports.ts';
import { holdIdOf, readActiveHolds } from '../../store/holds/holds.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { changeAuthors, guardedFrom, place, valuesOfPlan } from './automatic-holds.ts';
import { holdAddress, releasesCommit } from './holds-of-run.ts';

export const isOfRollback = (one: Hold): boolean => one.cause.is === 'rollback' && one.upstream === undefined;

/**
 * Holds the rollback's environment, protected or not, and the protected ones after it. Call when it begins, since no
 * commit may overtake it while it waits, and again before it writes, since that hold may have been lifted. Safe to
 * repeat. Does nothing for any other run.
 */
export async function holdRolledBack(ports: Ports, run: Run): Promise<void> {
  const from = purposeIf(run, 'rollback')?.from;
  // mutation-point: rollback.hold
  if (!from) return;
  const id = holdIdOf(run.approval.consumed ? `${run.id} approved ${run.approval.consumed.q}` : run.id);
  const environments: string[] = [];
  for (const environment of new Set([run.environment, ...(await guardedFrom(ports, run, true))])) {
    const suffices = (one: Hold): boolean =>
      one.cause.is === 'rollback' &&
      one.commit === from.commit &&
      one.cause.to === run.commit &&
      one.id !== id &&
      (environment !== run.environment || isOfRollback(one));
    if (!(await readActiveHolds(ports.table, holdAddress(run, environment))).some(suffices))
      environments.push(environment);
  }
  if (environments.length === 0) return;
  const replaced = await readIntactRun(ports.table, from.run);
  // After a rollback, the authors and values are those of the release that it returned to.
  const original = replaced && purposeIf(replaced, 'rollback')?.to.run;
  const release = original === undefined ? replaced : await readIntactRun(ports.table, original);
  const undoneAuthors = release && releasesCommit(release) ? await changeAuthors(ports, release) : [];
  const by = run.request.triggeredBy ?? run.request.options.localUser;
  const hold = {
    id,
    state: 'active',
    cause: { is: 'rollback', run: run.id, to: run.commit, ...(by !== undefined && { by: ports.redactor.mask(by) }) },
    commit: from.commit,
    undoneAuthors,
    refused: await valuesOfPlan(ports, release?.approval.request?.digest),
  } as const;
  await place(ports, run, environments, { ...hold, authors: [...new Set(undoneAuthors.flat())] }, run.commit);
}

/** Until the hold ends, an orphan may be a newer database that the fix needs, or something that the old code uses again. */
export async function whyPruneWaits({ table }: Pick<Ports, 'table'>, run: Run): Promise<Problem | undefined> {
  if (!hasPurpose(run, 'prune') || run.scope !== mainScope) return undefined;
  // mutation-point: rollback.no-prune
  const hold = (await readActiveHolds(table, holdAddress(run, run.environment))).find(isOfRollback);
  return (
    hold && {
      code: 'ENV_HELD',
      message: `${holdText(hold)} Nothing is pruned during that hold, because either commit may need it.`,
      ...advised('Release the fix first.', { ...unholdStep(hold), to: 'vote to lift the hold instead' }),
    }
  );
}
