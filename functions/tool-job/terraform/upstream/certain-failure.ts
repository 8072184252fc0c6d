import type { Diagnostic } from '../../../../shared/model/iac/tool-work.ts';
import type { Assumptions, UpstreamGaps } from '../../../../shared/model/iac/upstream.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';

/** Errors that no value can cause. */
const mistakes: ReadonlySet<string | undefined> = new Set([
  'Argument or block definition required',
  'Call to unknown function',
  'Invalid expression',
  'Invalid reference',
  'Invalid resource type',
  'Reference to undeclared input variable',
  'Reference to undeclared local value',
  'Reference to undeclared module',
  'Reference to undeclared resource',
  'Unclosed configuration block',
  'Unreadable module directory',
  'Unsupported argument',
  'Unsupported block type',
]);

export const isMistake = ({ severity, title }: Diagnostic): boolean => severity === 'error' && mistakes.has(title);

/** For a failure before the plan. An upstream stack may yet create the backend, for example. */
export function rethrowMistake(error: unknown): never {
  if (!(error instanceof ToolFailed) || !error.failure.diagnostics.some(isMistake)) throw error;
  throw new ToolFailed({ ...error.failure, isCertain: true });
}

/** Whether the plan would also have this error once the upstream stacks are applied. In doubt, it would not. */
export function isCertain(error: Diagnostic, { stacks, hasDoubt }: Assumptions, gaps: UpstreamGaps): boolean {
  const { severity, kind, title, path = '' } = error;
  if (severity !== 'error') return false;
  const isRemoved = stacks.some(
    ({ next }) => next?.before && Object.hasOwn(next.before, path) && !Object.hasOwn(next.outputs, path),
  );
  if (isMistake(error) || isRemoved) return true;
  if (hasDoubt || gaps.today?.length) return false;
  // The tool skips these checks for an unknown value, but refuses one in `count` and `for_each`.
  if (gaps.unknown?.length)
    return title === 'Unsupported attribute' || title === 'Invalid index' || kind === 'condition';
  // A provider may fail for want of something that an upstream stack creates.
  const isOfProvider = title === undefined && kind !== 'condition' && kind !== 'prevented-by-configuration';
  return !isOfProvider || stacks.every(({ next }) => next?.changesResources === false);
}
