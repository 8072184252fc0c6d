import { detailsOf } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import { followsBranch, isDashboardRun, kindOf, type Run } from './run.ts';
import { isRemoval } from './run-kind.ts';
import { isPartialRun, isVerification } from './selection.ts';

/** Says what ended with a superseded run and does not pass to the later one. Undefined if the later run does it all. */
export function supersededHint(run: Run, problem: Problem): string | undefined {
  if (run.approval.hotfixes?.length) {
    const { by } = detailsOf(problem, 'SUPERSEDED');
    const how =
      by !== undefined
        ? `run \`lockkeeper run hotfix ${by.slice(0, 12)} --reason "why"\``
        : 'find it with `lockkeeper run list`, and declare another';
    return `The hotfix ended with this run, so the later run waits like any other. If it cannot wait, an approver can ${how}.`;
  }
  if (isDashboardRun(run)) return 'This request is not resumed. If it is still needed, select its checkbox again.';
  const { recreate, reconcile, adopt, accept } = run.request.options;
  const isLineCommand = Boolean(recreate?.length || reconcile || adopt || accept);
  const isOwnWork = isRemoval(kindOf(run))
    ? !followsBranch(run)
    : isLineCommand || (isPartialRun(run) && !isVerification(run));
  return isOwnWork ? 'This run is not resumed. If its changes are still needed, repeat its command.' : undefined;
}
