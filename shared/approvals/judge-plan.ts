import { together } from '../async/together.ts';
import { LockkeeperError } from '../errors/error.ts';
import { definedFields } from '../json/defined-fields.ts';
import { findPlanDocument, type PlanDocument } from '../model/approval/plan-document.ts';
import type { PlanFacts } from '../model/approval/plan-facts.ts';
import type { Ruling } from '../model/approval/ruling.ts';
import type { Policy } from '../model/config/policy.ts';
import { type Run, runScope } from '../model/run/run.ts';
import { hasLossRule, hasRules } from '../policy/rules-of.ts';
import type { Ports } from '../runtime/ports.ts';
import { planFacts, recordRuling } from '../store/approvals/rule-records.ts';
import { readLedger } from '../store/ledger/ledger-line.ts';
import { readRunLines } from '../store/runs/run-store.ts';
import { withConftest } from './conftest/with-conftest.ts';
import { limitRuling } from './gate/limit-ruling.ts';
import { applyRules } from './rules/apply-rules.ts';
import { lineFacts } from './rules/line-facts.ts';
import { factsOfStoredLine } from './rules/schema-facts.ts';

/**
 * Applies the policy's rules to a stored plan, and keeps the result for the run's reports. It can be repeated with a newer policy.
 * @returns undefined, without a request, if none of the run's environments has rules.
 * @throws LockkeeperError PLAN_CORRUPT if the plan is missing or altered; StillWorking while Conftest runs.
 */
export async function judgePlan(ports: Ports, run: Run, policy: Policy, digest: string): Promise<Ruling | undefined> {
  const plan = await readRuledPlan(ports, run, policy, digest);
  if (!plan) return undefined;
  const judged = await judgeDocument(ports, run, policy, plan.document, plan.facts);
  const ruling = await limitRuling(ports, run, plan.document, judged);
  await recordRuling(ports, run, ruling);
  return ruling;
}

/** The review rules that a stored plan matches. It never waits for Conftest, whose findings name no approvers. */
export async function matchedReviews(
  ports: Ports,
  run: Run,
  policy: Policy,
  digest: string,
): Promise<Ruling['reviews'] | undefined> {
  const plan = await readRuledPlan(ports, run, policy, digest);
  return plan && applyRules(ports.registry, policy, plan.document, plan.facts).reviews;
}

async function readRuledPlan(
  ports: Ports,
  run: Run,
  policy: Policy,
  digest: string,
): Promise<{ readonly document: PlanDocument; readonly facts: PlanFacts } | undefined> {
  if (!hasRules(policy, [run.environment, ...(run.settings.protects ?? [])])) return undefined;
  const [found, facts] = await together([
    findPlanDocument(ports.objects, digest),
    planFacts.read(ports, run.id, digest),
  ]);
  if (!found.document) throw new LockkeeperError(found.problem);
  const { document } = found;
  const known = facts ?? (await factsAfterPlanning(ports, run));
  const isAboutLosses = !document.kind && hasLossRule(policy, [run.environment, ...(run.settings.protects ?? [])]);
  return { document, facts: isAboutLosses ? await withUnboundRisks(ports, run, document, known) : known };
}

/** For a plan that was made before the rule on losses. Its digest does not cover them. */
async function withUnboundRisks(ports: Ports, run: Run, { lines }: PlanDocument, facts: PlanFacts): Promise<PlanFacts> {
  const unbound = lines.filter(
    ({ adapter, op, schema, effects }) =>
      !schema && ports.registry.find(adapter, op)?.command && effects.some(({ action }) => action === 'run'),
  );
  if (unbound.length === 0) return facts;
  const stored = new Map((await readRunLines(ports.table, run.id)).map((line) => [line.spec.id, line]));
  const added = unbound.map(({ id, adapter, op }) => {
    const { schema: _stored, ...known } = facts[id] ?? { environments: [run.environment], ops: [`${adapter}.${op}`] };
    return [id, { ...known, ...definedFields({ schema: factsOfStoredLine(ports.registry, run, stored.get(id)) }) }];
  });
  return { ...facts, ...Object.fromEntries(added) };
}

/** The ruling on a plan, whether it is only shown or waits for approval. */
export async function judgeDocument(
  ports: Ports,
  run: Run,
  policy: Policy,
  document: PlanDocument,
  facts: PlanFacts,
): Promise<Ruling> {
  return withConftest(ports, run, policy, document, applyRules(ports.registry, policy, document, facts));
}

/** For a plan that was made before the rules existed. These facts have no bindings, so nothing is allowed. */
async function factsAfterPlanning({ table }: Ports, run: Run): Promise<PlanFacts> {
  const [lines, ledger] = await together([readRunLines(table, run.id), readLedger(table, runScope(run))]);
  const held = new Map(ledger.map((line) => [line.line, line]));
  return Object.fromEntries(
    lines.map(({ result: _result, ...line }) => [line.spec.id, lineFacts(run, line, held.get(line.spec.id))]),
  );
}
