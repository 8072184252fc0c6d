/** Compares an environment's `wait_for` with what CI has reported. */

import type { Policy, RequiredCheck, WaitForPolicy } from '../model/config/policy.ts';
import type { CheckState, UnmetCheck } from '../model/run/check-wait.ts';
import { type ReportedCheck, statusSeries } from '../ports/code-host.ts';
import { environmentPolicy } from './policy.ts';

/** Equal for entries that ask the same. */
export const checkId = ({ name, app = '', allowSkipped }: RequiredCheck): string =>
  `${app}/${allowSkipped ? 'skippable' : ''}/${name}`.toLowerCase();

/** The checks of all these environments, with the longest time-out. Undefined if they have none. */
export function requiredChecks(policy: Policy, environments: readonly string[]): WaitForPolicy | undefined {
  const all = environments.flatMap((environment) => environmentPolicy(policy, environment).waitFor ?? []);
  if (all.length === 0) return undefined;
  const byId = new Map(all.flatMap(({ checks }) => checks).map((check) => [checkId(check), check]));
  return { checks: [...byId.values()], timeoutMs: Math.max(...all.map(({ timeoutMs }) => timeoutMs)) };
}

/** The required checks that have not passed. */
export function unmetChecks(required: readonly RequiredCheck[], reported: readonly ReportedCheck[]): UnmetCheck[] {
  return required.flatMap((check) => {
    const state = stateOf(check, reported);
    return state === 'passed' || (state === 'skipped' && check.allowSkipped) ? [] : [{ ...check, state }];
  });
}

/** The first state that any series has decides. A job that one event skips and another runs has passed. */
const precedence = ['own-job', 'failed', 'cancelled', 'pending', 'passed', 'skipped'] as const;

const isSame = (one: string, other: string | undefined): boolean => one.toLowerCase() === other?.toLowerCase();

function stateOf({ name, app }: RequiredCheck, reported: readonly ReportedCheck[]): CheckState | 'passed' {
  const named = reported.filter((one) => isSame(name, one.name));
  const trusted = named.filter((one) => app === undefined || isSame(app, one.app));
  const latest = [...new Map(trusted.toSorted((a, b) => a.id - b.id).map((one) => [one.series, one])).values()];
  const counted = latest.filter((one) => !latest.some((other) => takesOver(other, one)));
  const state = precedence.find((each) => counted.some((one) => one.state === each));
  return state ?? (named.length > 0 ? 'other-app' : 'missing');
}

/** A concurrency group cancels a workflow run in favor of a later one, which has a suite of its own. */
const takesOver = (later: ReportedCheck, earlier: ReportedCheck): boolean =>
  earlier.state === 'cancelled' &&
  later.state !== 'skipped' &&
  later.series !== statusSeries &&
  later.app === earlier.app &&
  later.id > earlier.id;
