/** Limits what a pull request's unreviewed plan file may read in environments that are applied only after the merge. */
import type { ActiveLine, Params } from '../model/config/plan.ts';
import type { Policy } from '../model/config/policy.ts';
import type { StackOp } from '../model/op/kinds.ts';
import type { StackSettings } from '../model/run/lines/stack-job.ts';
import { secretsIn } from '../plan/references.ts';
import { type EventRun, environmentPolicy, runsFor } from './policy.ts';

/** Requires `read_credentials` or `plan_on_pull_request`. */
export function canPlanBeforeMerge(policy: Policy, environment: string): boolean {
  const { readCredentials, planOnPullRequest } = environmentPolicy(policy, environment);
  return planOnPullRequest || Object.keys(readCredentials).length > 0;
}

/** The plans and environments that a merge would write and the pull request itself does not. */
export function mergeRuns(policy: Policy, defaultBranch: string): readonly EventRun[] {
  const before = new Set(
    runsFor(policy, { kind: 'pull_request' }).map(({ plan, environment }) => JSON.stringify([plan, environment])),
  );
  return runsFor(policy, { kind: 'push', branch: defaultBranch, defaultBranch }).filter(
    ({ plan, environment }) => !before.has(JSON.stringify([plan, environment])),
  );
}

/**
 * Returns why a line cannot be planned before the merge, or undefined if it can.
 * Such plans get only read-only credentials and secrets.
 * @param variables the credential variables that the op uses.
 * @param isStack whether the op runs an infrastructure tool.
 */
export function deferralReason(
  policy: Policy,
  environment: string,
  line: ActiveLine,
  variables: readonly string[],
  isStack = false,
): string | undefined {
  const { readCredentials, readSecrets = {}, planOnPullRequest } = environmentPolicy(policy, environment);
  if (line.adapter === 'aws' && !planOnPullRequest) return 'it reads AWS resources chosen by the pull request';
  if (isStack && !planOnPullRequest) return 'planning it would run code from the pull request';
  const callsHttp = line.adapter === 'http' || (line.adapter === 'manual' && line.params['verify'] !== undefined);
  if (callsHttp && !planOnPullRequest) return 'it calls a URL chosen by the pull request';
  if (line.secrets.some((address) => readSecrets[address] === undefined))
    return isStack ? 'it uses a secret that has no stand-in in `read_secrets`' : 'it uses a secret';
  // Such a line writes the secret itself, so its plan would only ever show the stand-in replacing it.
  if (!isStack && line.secrets.some((address) => readSecrets[address] !== address))
    return 'it uses a secret, whose stand-in would appear as a change';
  const missing = variables.find((variable) => !Object.hasOwn(readCredentials, variable));
  return missing === undefined ? undefined : `the policy has no read-only credential for ${missing}`;
}

/**
 * The inputs of a stack that have another value in a merge preview than in the release, or none. The tool's credentials
 * do not count: they select who reads, not what is planned.
 */
export function inexactInputs(
  policy: Policy,
  environment: string,
  { credentialParams = [], variablePrefix }: StackOp,
  params: Params,
): Pick<StackSettings, 'inexact' | 'unset'> {
  const { readSecrets = {}, stacks } = environmentPolicy(policy, environment);
  const variables = Object.entries(stacks?.secrets ?? {}).flatMap(([name, address]) =>
    variablePrefix && name.startsWith(variablePrefix) ? [[name.slice(variablePrefix.length), address] as const] : [],
  );
  const inputParams = Object.entries(params).filter(([name]) => !credentialParams.includes(name));
  const inputs = new Set([...secretsIn(Object.fromEntries(inputParams)), ...variables.map(([, address]) => address)]);
  const inexact = [...inputs].filter((address) => readSecrets[address] !== address);
  const unset = variables.filter(([, address]) => readSecrets[address] === undefined);
  return { ...(inexact.length > 0 && { inexact }), ...(unset.length > 0 && { unset: Object.fromEntries(unset) }) };
}
