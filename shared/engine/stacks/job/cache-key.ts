import { createHmac } from 'node:crypto';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { type Run, runScope } from '../../../model/run/run.ts';
import type { ToolPurpose } from '../../../ports/tool-runner.ts';
import type { EncryptionKey } from '../../../secrets/keys.ts';

const rotationMs = 7 * 24 * 3_600_000;

/**
 * The key that names and authenticates a job's cached downloads. Code in a job can read its key and has the build's role, so only jobs that
 * trust the same code share one: those of one scope and purpose. A merge preview runs unmerged code in the default branch's scope, so it gets
 * none. Keys rotate, so that code which was removed from a branch loses access.
 */
export function deriveCacheKey(
  { key }: EncryptionKey,
  run: Run,
  purpose: ToolPurpose | 'rehearsal',
  now: number,
): string | undefined {
  if (traitsOf(run).hasReadOnlyAccess) return undefined;
  const context = ['lockkeeper download cache', runScope(run), purpose, Math.floor(now / rotationMs)];
  return createHmac('sha256', key).update(JSON.stringify(context)).digest('base64');
}
