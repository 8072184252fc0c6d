import type { Advice } from '../../../errors/advice.ts';
import { detailsOf } from '../../../errors/details.ts';
import type { Problem } from '../../../errors/error.ts';
import type { LineResult } from '../lines/line-result.ts';
import { isRemoval } from '../purpose/purpose.ts';
import { isPartialRun, isVerification } from '../purpose/selection.ts';
import type { LineStatus } from '../report.ts';
import { followsBranch, isDashboardRun, kindOf, type Run } from '../run.ts';

/** Statuses of lines that may have written to a provider. */
const touched: ReadonlySet<LineStatus> = new Set([
  'applied',
  'failed',
  'rolled_back',
  'rollback_failed',
  'destroyed',
  'destroy_failed',
  'waiting',
]);

/** Describes what a cancelled run left behind and what to do next. @param stays changes applied in earlier rounds. @param hasOnlyStacks an undo leaves a stack that existed before. */
export function cancelledAdvice(
  { id, kind }: Pick<Run, 'id' | 'kind'>,
  results: readonly Pick<LineResult, 'status' | 'manual' | 'waitingOn'>[],
  stays: readonly string[] = [],
  hasOnlyStacks = false,
): Advice {
  // A line that waits for another has not begun.
  const begun = results.filter(({ status, manual, waitingOn }) => !manual && !(status === 'waiting' && waitingOn));
  if (stays.length === 0 && !begun.some(({ status }) => touched.has(status)))
    return ['No changes were made.', { verb: 'retry', run: id, to: 'start again' }];
  if (hasOnlyStacks && !isRemoval(kind))
    return [
      'Applied changes were kept. To take them back, release a revert.',
      { verb: 'retry', run: id, to: 'apply the rest' },
    ];
  return isRemoval(kind)
    ? ['Deleted resources were not restored.', { verb: 'retry', run: id, to: 'delete the rest' }]
    : ['Applied changes were kept.', { verb: 'undo', run: id, to: 'remove what the run created' }];
}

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
