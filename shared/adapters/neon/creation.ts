/** The parameters of `neon.branch` that only a create can set, other than `parent`. */

import type { Step } from '../../errors/advice.ts';
import { requestOf } from '../../errors/details.ts';
import { LockkeeperError, type Problem, withAdvice, withHint } from '../../errors/error.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { oneValue } from '../../plan/params/param.ts';
import { isoTime, startOfSecond } from '../../time/timestamps.ts';
import { type BranchRecord, hasSchemaSource } from './responses.ts';

export interface Creation {
  readonly schemaOnly: boolean;
  readonly expiresAt: string | undefined;
}

export function creationOf(params: ResolvedParams, now: number): Creation {
  const days = oneValue(params, 'expires_in_days');
  // A minute early, so that 30 days stays within Neon's limit if our clock is ahead.
  const expiry = days?.kind === 'known' ? startOfSecond(now + Number(days.value) * 86_400_000 - 60_000) : undefined;
  return { schemaOnly: wantsSchemaOnly(params), expiresAt: expiry === undefined ? undefined : isoTime(expiry) };
}

function wantsSchemaOnly(params: ResolvedParams): boolean {
  const wanted = oneValue(params, 'schema_only');
  return wanted?.kind === 'known' && wanted.value === true;
}

/** Neon rejects a branch over the project's limit like any invalid request. */
export function withLimitHint(error: unknown, { schemaOnly }: Creation): unknown {
  if (!(error instanceof LockkeeperError) || error.code !== 'PROVIDER_INVALID') return error;
  const { overQuota } = requestOf(error.problem);
  if (!schemaOnly && !overQuota) return error;
  const note = 'To make previews wait instead, set `previews.max` in lockkeeper.yaml below the limit.';
  return schemaOnly
    ? withHint(error, 'Neon counts each schema-only branch as a root branch.', {
        verb: 'retry',
        when: 'If the project has reached their limit',
        first: 'close a pull request',
        note,
      })
    : withHint(error, { verb: 'retry', first: 'close a pull request or delete an unused branch in Neon', note });
}

/** Warns about parameters that the existing branch does not follow. @param isOurs whether the line created it. */
export async function creationWarnings(
  params: ResolvedParams,
  branch: BranchRecord,
  isOurs: () => Promise<boolean>,
): Promise<Problem[]> {
  const ignored = (param: string, state: string): Problem => ({
    code: 'PARAM_IGNORED',
    message: `Neon branch ${branch.name} ${state}, and \`${param}\` applies only on creation.`,
  });
  const warnings: Problem[] = [];
  if (wantsSchemaOnly(params) && !hasSchemaSource(branch))
    warnings.push(ignored('schema_only', 'was created with data'));
  if (!wantsSchemaOnly(params) && branch.schemaOnly) warnings.push(ignored('schema_only', 'was created without data'));
  if (oneValue(params, 'expires_in_days') && !branch.expires_at)
    warnings.push(ignored('expires_in_days', 'does not expire'));
  if (warnings.length === 0) return [];
  const advice: Step | string = (await isOurs())
    ? { verb: 'recreate', to: 'delete the branch with its data and create it again' }
    : 'For a new branch, give the line a new `name`. The existing branch stays.';
  return warnings.map((warning) => withAdvice(warning, advice));
}
