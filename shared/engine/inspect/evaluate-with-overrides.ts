import type { DriftKind } from '../../model/ledger/drift.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import { acceptanceCovers, type DriftedResource } from '../../store/overrides/acceptance.ts';
import { adoptionCovers, isAdoptRun } from '../../store/overrides/adoption.ts';
import { isOverrideActive, type Override, readOverride } from '../../store/overrides/override.ts';
import { formatUtc } from '../../time/timestamps.ts';
import { applyIgnoreRules } from './ignored-drift.ts';
import { driftSnapshotOf, isRefusedForDrift } from './overrides.ts';
import type { InspectContext } from './ownership/context.ts';
import { type Evidence, evaluateResource, type Verdict } from './ownership/evaluate-resource.ts';

/** A line's verdicts, and the override that changed them, if any. */
export interface OverriddenVerdicts {
  readonly verdicts: readonly Verdict[];
  readonly lift?: Override;
  readonly accepted?: Override;
}

/**
 * Evaluates a line's resources. Reads an override only if it could remove a refusal: an acceptance for drift, or an adoption override for an
 * existing unclaimed resource.
 */
export async function evaluateWithOverrides(
  job: InspectContext,
  evidence: readonly Evidence[],
): Promise<OverriddenVerdicts> {
  const { ports, scope, run, line } = job;
  const verdicts = evidence.map((one) => applyIgnoreRules(job, one, evaluateResource(one)));
  const loadOverride = (kind: 'accept' | 'lift') => readOverride(ports.table, scope, kind, line.spec.id);
  if (verdicts.some(isRefusedForDrift)) {
    const accepted = await loadOverride('accept');
    if (accepted && isOverrideActive(accepted, ports)) return evaluateAcceptance(job, evidence, verdicts, accepted);
  }
  if (!isAdoptRun(run, line.spec.id) || !verdicts.some(isRefusedFor('ADOPT_REQUIRED'))) return { verdicts };
  const lift = await loadOverride('lift');
  return lift?.for === run.id && isOverrideActive(lift, ports)
    ? { verdicts: evidence.map((one) => applyIgnoreRules(job, one, evaluateAdoption(job, one, lift))), lift }
    : { verdicts };
}

/** Allows adoption only of the exact state that was shown to the user. */
function evaluateAdoption({ run, call }: InspectContext, evidence: Evidence, lift: Override): Verdict {
  const { op, change, found } = evidence;
  const identity = identityHash({ adapter: op.adapter, account: call.identity, key: change.key });
  if (adoptionCovers(lift, run, identity, found)) return evaluateResource({ ...evidence, mayAdopt: true });
  const verdict = evaluateResource(evidence);
  if (verdict.do !== 'refuse' || !isRefusedFor('ADOPT_REQUIRED')(verdict)) return verdict;
  const message = `${verdict.problem.message} It differs from what was shown when ${lift.by.name} allowed the adoption.`;
  return { ...verdict, problem: { ...verdict.problem, message } };
}

/** An acceptance applies only if it covers all current drift. Any new or different change is refused. */
function evaluateAcceptance(
  job: InspectContext,
  evidence: readonly Evidence[],
  verdicts: readonly Verdict[],
  accepted: Override,
): OverriddenVerdicts {
  const edits = evidence.map((one) => driftSnapshotOf(job, one));
  const isCovered = (edited: DriftedResource | undefined) =>
    edited !== undefined && acceptanceCovers(accepted, job.run, edited);
  const others = verdicts.map((verdict, at) => isRefusedForDrift(verdict) && !isCovered(edits[at]));
  if (!others.includes(true))
    return { verdicts: verdicts.map((verdict) => toAcceptedVerdict(verdict, accepted)), accepted };
  return { verdicts: verdicts.map((verdict, at) => (others[at] ? notAccepted(verdict, accepted) : verdict)) };
}

function notAccepted(verdict: Verdict, { by, usedBy }: Override): Verdict {
  if (verdict.do !== 'refuse' || usedBy !== undefined) return verdict;
  const message = `${verdict.problem.message} This differs from the drift that ${by.name} accepted.`;
  return { ...verdict, problem: { ...verdict.problem, message } };
}

/** Suppresses every write in a line with accepted drift. Matching resources are still recorded, and resources with another owner are still refused. */
function toAcceptedVerdict(verdict: Verdict, { until = '', by, reason = '' }: Override): Verdict {
  const drift =
    'drift' in verdict && verdict.drift
      ? { drift: { ...verdict.drift, message: acceptedMessages[verdict.drift.kind] ?? verdict.drift.message } }
      : {};
  if (verdict.do === 'create' || verdict.do === 'update' || isRefusedFor('ADOPT_REQUIRED')(verdict))
    return { do: 'leave', ...drift };
  if (verdict.do !== 'refuse' || !isRefusedForDrift(verdict) || !verdict.drift) return verdict;
  const message = `${verdict.drift.message} Accepted by ${by.name} until ${formatUtc(until)}: ${reason}`;
  return { do: 'leave', drift: { ...verdict.drift, message, accepted: { until, by: by.name, reason } } };
}

const acceptedMessages: Partial<Record<DriftKind, string>> = {
  missing: 'The resource was deleted. It will not be recreated while drift on this line is accepted.',
};

const isRefusedFor =
  (code: string) =>
  (verdict: Verdict): boolean =>
    verdict.do === 'refuse' && verdict.problem.code === code;
