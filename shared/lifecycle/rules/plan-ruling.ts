/** Rules in a run that only plans. The verdicts inform; the approval check decides. */

import { denialOf } from '../../approvals/decisions/apply-ruling.ts';
import { limitRuling } from '../../approvals/gate/limit-ruling.ts';
import { whyRulesAreTooNew } from '../../approvals/gate/released-rules.ts';
import { judgeDocument } from '../../approvals/judge-plan.ts';
import { groupOf } from '../../engine/redeploy/with-redeploys.ts';
import { advised } from '../../errors/advice.ts';
import { adviceOf, type Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import { environmentPolicy, policyPath } from '../../policy/policy.ts';
import { readPolicy } from '../../policy/read/read.ts';
import { hasRules } from '../../policy/rules-of.ts';
import { buildPlanDocument } from '../../reporting/report/build-plan-document.ts';
import type { Ports } from '../../runtime/ports.ts';
import { draftRules } from '../../store/approvals/rule-records.ts';
import { policyIfValid } from '../../store/repositories/load-policy.ts';
import { gatherFacts } from './gather-facts.ts';

interface PreparedRules {
  readonly settings: Pick<RunSettings, 'ruled'>;
  readonly warnings: readonly Problem[];
}

/** Finds out whether the plan gets a ruling, and stores the rules that its author is about to merge. */
export async function prepareRules(
  ports: Ports,
  run: Run,
  policy: Policy,
  protects: readonly string[],
): Promise<PreparedRules> {
  const environments = [...new Set([run.environment, ...protects])];
  const isRuled = hasRules(policy, environments);
  const text = await draftPolicy(ports, run, isRuled);
  const read =
    text && Buffer.from(text).includes('rules')
      ? readPolicy(text, policyPath, { leastLeaseMs: 0, anyScheme: true })
      : undefined;
  const rulesOf = (one: Policy) =>
    environments.map((environment) => [environment, environmentPolicy(one, environment).rules ?? []] as const);
  const draft = read?.policy ? rulesOf(read.policy) : [];
  const isTried =
    draft.some(([, rules]) => rules.length > 0) && JSON.stringify(draft) !== JSON.stringify(rulesOf(policy));
  if (isTried) await draftRules.store(ports, Object.fromEntries(draft), run.id);
  const [problem] = read?.problems ?? [];
  return {
    settings: isRuled || isTried ? { ruled: true } : {},
    warnings: problem
      ? [
          {
            ...problem,
            ...advised(...adviceOf(problem)),
            code: 'POLICY_DOUBTFUL',
            message: `The unmerged rules were not tried: ${problem.message}`,
          },
        ]
      : [],
  };
}

/** A merge preview without rules makes no request for it. */
async function draftPolicy(ports: Ports, run: Run, isRuled: boolean): Promise<Uint8Array | undefined> {
  if (ports.workingPolicy) return ports.workingPolicy();
  if (!traitsOf(run).isUnmerged || (hasPurpose(run, 'merge-preview') && !isRuled)) return undefined;
  const file = await ports.codeHost.file(run.repository, policyPath, run.commit);
  return file instanceof Uint8Array ? file : undefined;
}

/** Only a denial by the default branch's policy fails the plan. */
export async function judgePlanRun(
  ports: Ports,
  run: Run,
  lines: readonly RunLine[],
): Promise<Pick<RunReport, 'ruling' | 'draftRuling' | 'problem'>> {
  const policy = run.settings.ruled && (await policyIfValid(ports, run.repository));
  if (!policy) return {};
  const rules = await draftRules.read(ports, run.id);
  const tried = Object.entries(rules ?? {}).map(([name, own]) => [
    name,
    { ...environmentPolicy(policy, name), rules: own },
  ]);
  const draft: Policy = { ...policy, environments: { ...policy.environments, ...Object.fromEntries(tried) } };
  const document = buildPlanDocument(run, [], lines, (spec) => groupOf(ports, run, spec));
  const facts = await gatherFacts(ports, run, lines, document, [policy, draft]);
  const isRuled = hasRules(policy, [run.environment, ...(run.settings.protects ?? [])]);
  const judged = isRuled ? await judgeDocument(ports, run, policy, document, facts) : undefined;
  const tooNew = judged?.verdict === 'allow' ? await whyRulesAreTooNew(ports, run, document, facts) : undefined;
  const ruling = judged && (await limitRuling(ports, run, document, judged, tooNew));
  // The draft keeps the default branch's Conftest settings, whose findings are stored by now.
  const draftRuling = rules && (await judgeDocument(ports, run, draft, document, facts));
  return definedFields({ ruling, draftRuling, problem: denialOf(ruling) });
}
