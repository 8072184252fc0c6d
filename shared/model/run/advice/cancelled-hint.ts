import type { Advice } from '../../../errors/advice.ts';
import type { LineResult } from '../lines/line-result.ts';
import { isRemoval } from '../purpose/run-kind.ts';
import type { LineStatus } from '../report.ts';
import type { Run } from '../run.ts';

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
