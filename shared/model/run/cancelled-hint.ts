import type { LineStatus } from './report.ts';
import type { Run } from './run.ts';
import { isRemoval } from './run-kind.ts';
import type { LineResult } from './run-line.ts';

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

/** Describes what a cancelled run left behind and which command to run next. @param stays changes applied in earlier rounds. */
export function cancelledHint(
  { id, kind }: Pick<Run, 'id' | 'kind'>,
  results: readonly Pick<LineResult, 'status'>[],
  stays: readonly string[] = [],
): string {
  const run = id.slice(0, 12);
  if (stays.length === 0 && !results.some(({ status }) => touched.has(status)))
    return `No changes were made. Run \`lockkeeper run retry ${run}\` to start again.`;
  return isRemoval(kind)
    ? `Deleted resources were not restored. Run \`lockkeeper run retry ${run}\` to delete the rest.`
    : `Applied changes were kept. Run \`lockkeeper run undo ${run}\` to remove what the run created.`;
}
