/** A release cannot benefit from rules that it brings itself: those of the last released commit must allow it too. */

import { hasCode } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { PlanFacts } from '../../model/approval/plan-facts.ts';
import type { AfterPolicy, Policy } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import { followsBranch, type Run, runScope } from '../../model/run/run.ts';
import { wasApproved } from '../../model/run/run-approval.ts';
import { planSpellings } from '../../plan/plan-path.ts';
import { mainScope } from '../../plan/scope.ts';
import { environmentPolicy, policyPath } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { fetchPolicyText, parsePolicyText } from '../../store/repositories/load-policy.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { applyRules } from '../rules/apply-rules.ts';
import { releasesCommit } from './holds-of-run.ts';

/** Why the rules that allow this plan do not count yet, as a phrase. Undefined if they do. */
export async function whyRulesAreTooNew(
  ports: Ports,
  run: Run,
  document: PlanDocument,
  facts: PlanFacts,
): Promise<string | undefined> {
  if (run.scope !== mainScope) return undefined;
  const released = await lastRelease(ports, run);
  const newest = await fetchPolicyText(ports, run.repository);
  const current = parseIfValid(ports, newest);
  const isAllowedAt = async (commit: string | undefined): Promise<boolean> => {
    if (commit === undefined) return false;
    const text = await policyTextAt(ports, run, commit);
    if (text === newest) return true;
    const policy = parseIfValid(ports, text);
    if (!policy || (current && gatesOf(policy, run.environment) !== gatesOf(current, run.environment))) return false;
    return applyRules(ports.registry, policy, document, facts).verdict === 'allow';
  };
  const last = `the last released commit, ${released?.slice(0, 7)},`;
  try {
    // mutation-point: gate.released-rules
    if ((await isAllowedAt(released)) || (await isAllowedAt(await pushedAlone(ports, run)))) return undefined;
  } catch (error) {
    if (!hasCode(error, 'GIT_FAILED') && !hasCode(error, 'PROVIDER_NOT_FOUND')) throw error;
    return `the rules of ${last} cannot be read (since 0.3.0 they must allow it too: in CI, check out the whole history)`;
  }
  return released === undefined
    ? `it is the plan’s first release to ${run.environment}`
    : `the policy of ${last} has other rules, windows or another promotion order (since 0.3.0 a policy counts once it is released: approve this release)`;
}

/** What a release has to pass besides the rules: the environment's windows, and the way that leads to it. */
function gatesOf(policy: Policy, environment: string): string {
  const { windows = [], after } = environmentPolicy(policy, environment);
  const upstream = (step: AfterPolicy | undefined): AfterPolicy[] =>
    step ? [step, ...upstream(environmentPolicy(policy, step.environment).after)] : [];
  return canonicalJson([windows, upstream(after)]);
}

/** The policy's latest change, if it belongs to no pull request and left the plan file alone. */
async function pushedAlone({ codeHost }: Ports, { repository, plan }: Run): Promise<string | undefined> {
  const lastChange = async (upTo: string, path: string): Promise<string | undefined> =>
    codeHost.lastChange?.(upTo, path) ?? (await codeHost.commits?.(repository, { commit: upTo, path }))?.[0]?.sha;
  const tip = await codeHost.defaultTip(repository);
  const change = tip && (await lastChange(tip, policyPath));
  if (change === undefined || (await codeHost.mergedPullRequest(repository, change)) !== undefined) return undefined;
  for (const path of planSpellings(plan.path)) if ((await lastChange(change, path)) === change) return undefined;
  return change;
}

/** An empty release needs no approval, so applying a pull request's inner commit must not bring its rules into force. */
async function lastRelease(ports: Ports, run: Run): Promise<string | undefined> {
  const history = (await readHead(ports.table, runScope(run)))?.history.filter(({ partial }) => !partial) ?? [];
  const runs = modeOf(ports).receivesEvents ? await recentRuns(ports.table, run.repository.id) : [];
  const isVouchedFor = (commit: string): boolean => {
    const own = runs.filter((one) => one.commit === commit && runScope(one) === runScope(run) && releasesCommit(one));
    // mutation-point: gate.vouched-baseline
    const isEmptyByHand = (one: Run): boolean =>
      !followsBranch(one) && !(one.approval.consumed && wasApproved(one.approval.consumed));
    return own.length === 0 || !own.every(isEmptyByHand);
  };
  return (history.findLast(({ sha }) => isVouchedFor(sha)) ?? history[0])?.sha;
}

async function policyTextAt({ codeHost }: Ports, { repository }: Run, commit: string): Promise<string | undefined> {
  const file = await codeHost.file(repository, policyPath, commit);
  return file instanceof Uint8Array ? Buffer.from(file).toString('utf8') : undefined;
}

function parseIfValid(ports: Ports, text: string | undefined): Policy | undefined {
  try {
    return parsePolicyText(ports, text);
  } catch (error) {
    if (hasCode(error, 'POLICY_INVALID')) return undefined;
    throw error;
  }
}
