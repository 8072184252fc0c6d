import type { Problem } from '../../errors/error.ts';
import { pendingIn, type ResolvedParams } from '../../model/op/value.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import { splitReference } from '../../plan/references.ts';
import { leaves } from '../../plan/resolve.ts';
import { findFailedInput, type LineDependency } from './inputs.ts';

/** An unresolved secret blocks the line. A pending output makes the line wait, or skips it if the output will never arrive. */
export function checkInputsReady(
  params: ResolvedParams,
  failures: Readonly<Record<string, string>>,
  needed: readonly LineDependency[],
): Pick<LineResult, 'status' | 'problem' | 'waitingFor' | 'waitingOn'> | undefined {
  for (const { path, value } of leaves(params)) {
    if (value.kind === 'unresolved') return { status: 'blocked', problem: unresolvedSecret(path, value.ref, failures) };
    const [first] = pendingIn(value);
    const failed = first === undefined ? undefined : findFailedInput(params, needed);
    if (failed) return { status: failed.code === 'OUTPUT_UNAVAILABLE' ? 'blocked' : 'skipped', problem: failed };
    if (first !== undefined) return { status: 'waiting', waitingOn: splitReference(first).line, waitingFor: 'deploy' };
  }
  return undefined;
}

export const unresolvedSecret = (path: string, ref: string, failures: Readonly<Record<string, string>>): Problem => ({
  code: 'SECRET_UNRESOLVED',
  message: `${path}: ${failures[ref] ?? `${ref} has no value`}.`,
});
