/** A release cannot benefit from rules that it brings itself: those of the last released commit must allow it too. */

import { hasCode } from '../../errors/error.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { PlanFacts } from '../../model/approval/plan-facts.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { Run } from '../../model/run/run.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { policyPath } from '../../policy/policy-file.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { parsePolicyText } from '../../store/repositories/load-policy.ts';
import { applyRules } from '../rules/apply-rules.ts';

/** Why the rules that allow this plan do not count yet. Undefined if they do. */
export async function whyRulesAreTooNew(
  ports: Ports,
  run: Run,
  document: PlanDocument,
  facts: PlanFacts,
): Promise<string | undefined> {
  const released =
    run.approval.unreleased?.since ??
    (await readHead(ports.table, runScope(run)))?.history.findLast(({ partial }) => !partial)?.sha;
  if (released === undefined) return `Rules take effect after the plan’s first release to ${run.environment}.`;
  if (released === run.commit) return undefined;
  let before: string | undefined;
  try {
    before = await policyTextAt(ports, run, released);
  } catch (error) {
    if (!hasCode(error, 'GIT_FAILED') && !hasCode(error, 'PROVIDER_NOT_FOUND')) throw error;
    return `The rules of the last released commit, ${released.slice(0, 7)}, cannot be read. In CI, check out the whole history.`;
  }
  if (before === (await policyTextAt(ports, run, run.commit))) return undefined;
  const policy = parseIfValid(ports, before);
  // mutation-point: gate.released-rules
  if (policy && applyRules(ports.registry, policy, document, facts).verdict === 'allow') return undefined;
  return `The rules of the last released commit, ${released.slice(0, 7)}, do not allow this plan. A change to ${policyPath} allows only later releases.`;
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
