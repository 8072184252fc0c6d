import type { Advice } from '../../../errors/advice.ts';
import { detailsOf } from '../../../errors/details.ts';
import type { Problem } from '../../../errors/error.ts';
import { isRemoval } from '../purpose/run-kind.ts';
import { isPartialRun, isVerification } from '../purpose/selection.ts';
import { followsBranch, isDashboardRun, kindOf, type Run } from '../run.ts';

/** Says what ended with a superseded run and does not pass to the later one. If that does it all, leads to it. */
export function supersededAdvice(run: Run, problem: Problem): Advice {
  const { by } = detailsOf(problem, 'SUPERSEDED');
  if (run.approval.hotfixes?.length) {
    const when = 'If it cannot wait';
    return [
      'The hotfix ended with this run, so the later run waits like any other.',
      by === undefined
        ? { verb: 'list-runs', when, to: 'find it', note: 'It then needs a hotfix of its own.' }
        : { verb: 'hotfix', run: by, when, through: run.settings.channels },
    ];
  }
  if (isDashboardRun(run)) return ['This request is not resumed.', { verb: 'retry', when: 'If it is still needed' }];
  const { recreate, reconcile, adopt, accept } = run.request.options;
  const isLineCommand = Boolean(recreate?.length || reconcile || adopt || accept);
  const isOwnWork = isRemoval(kindOf(run))
    ? !followsBranch(run)
    : isLineCommand || (isPartialRun(run) && !isVerification(run));
  if (isOwnWork) return ['This run is not resumed. If its changes are still needed, repeat its command.'];
  return by === undefined
    ? []
    : [
        'No action needed. The later run reports on its own commit.',
        { verb: 'log', run: by, to: 'follow the later run' },
      ];
}
