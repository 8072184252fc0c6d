/** Warnings for previews that can get a value that is not their own, such as another database. */
import type { Problem } from '../../errors/error.ts';
import type { Value } from '../../model/op/value.ts';

const isOutput = (value: Value): boolean =>
  (value.kind === 'known' || value.kind === 'pending') && value.ref !== undefined && !value.ref.includes('://');

/** For a pull request that writes a variable which all previews read. */
export function sharedValueWarnings(label: string, value: Value): Problem[] {
  if (!isOutput(value)) return [];
  const message = `${label} gets an output of this pull request, but all previews read it, and another pull request cannot set its own.`;
  const hint = 'Use a value that suits every preview, such as that of a shared staging database.';
  return [{ code: 'VALUE_SHARED', message, hint }];
}

/** For a branch's new secret that overrides a value for all previews. The provider starts a build on each push, which can be before the write. */
export function fallbackWarnings(label: string, value: Value): Problem[] {
  if (!isOutput(value) || !('sensitive' in value) || !value.sensitive) return [];
  const message = `${label} overrides a value for all previews. A build that starts before the write, or after a failed run, uses that value instead.`;
  const hint = 'If builds run migrations, remove the value for all previews at the provider.';
  return [{ code: 'VALUE_SHARED', message, hint }];
}
