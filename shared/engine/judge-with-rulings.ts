import { utc } from '../errors/moment.ts';
import { identityHash } from '../ledger/identity.ts';
import { type Edited, leaves } from '../rulings/acceptance.ts';
import { isMadeFor, lets } from '../rulings/lift.ts';
import { holds, type Ruling, readRuling } from '../rulings/ruling.ts';
import type { DriftKind } from '../run/report.ts';
import { unlessIgnored } from './ignored.ts';
import type { Inspecting } from './inspecting.ts';
import { type Evidence, judge, type Verdict } from './judge.ts';
import { editedAs, isEdited } from './to-accept.ts';

/** A line's verdicts, and the override that changed them, if any. */
export interface Ruled {
  readonly verdicts: readonly Verdict[];
  readonly lift?: Ruling;
  readonly accepted?: Ruling;
}

/**
 * Evaluates a line's resources. Reads an override only if it could remove a refusal: an acceptance for drift, or an adoption override for an
 * existing unclaimed resource.
 */
export async function judgeWithRulings(job: Inspecting, evidence: readonly Evidence[]): Promise<Ruled> {
  const { world, scope, run, line } = job;
  const verdicts = evidence.map((one) => unlessIgnored(job, one, judge(one)));
  const word = (kind: 'accept' | 'lift') => readRuling(world.table, scope, kind, line.spec.id);
  if (verdicts.some(isEdited)) {
    const accepted = await word('accept');
    if (accepted && holds(accepted, world)) return judgeAccepted(job, evidence, verdicts, accepted);
  }
  if (!isMadeFor(run, line.spec.id) || !verdicts.some(isRefusedFor('ADOPT_REQUIRED'))) return { verdicts };
  const lift = await word('lift');
  return lift?.for === run.id && holds(lift, world)
    ? { verdicts: evidence.map((one) => unlessIgnored(job, one, judgeLifted(job, one, lift))), lift }
    : { verdicts };
}

/** Allows adoption only of the exact state that was shown to the user. */
function judgeLifted({ run, call }: Inspecting, evidence: Evidence, lift: Ruling): Verdict {
  const { op, change, found } = evidence;
  const identity = identityHash({ adapter: op.adapter, account: call.identity, key: change.key });
  if (lets(lift, run, identity, found)) return judge({ ...evidence, mayAdopt: true });
  const verdict = judge(evidence);
  if (verdict.do !== 'refuse' || !isRefusedFor('ADOPT_REQUIRED')(verdict)) return verdict;
  const message = `${verdict.problem.message} It differs from what was shown when ${lift.by.name} allowed the adoption.`;
  return { ...verdict, problem: { ...verdict.problem, message } };
}

/** An acceptance applies only if it covers all current drift. Any new or different change is refused. */
function judgeAccepted(job: Inspecting, evidence: readonly Evidence[], verdicts: readonly Verdict[], accepted: Ruling): Ruled {
  const edits = evidence.map((one) => editedAs(job, one));
  const isLeft = (edited: Edited | undefined) => edited !== undefined && leaves(accepted, job.run, edited);
  const others = verdicts.map((verdict, at) => isEdited(verdict) && !isLeft(edits[at]));
  if (!others.includes(true)) return { verdicts: verdicts.map((verdict) => leftAs(verdict, accepted)), accepted };
  return { verdicts: verdicts.map((verdict, at) => (others[at] ? notAccepted(verdict, accepted) : verdict)) };
}

function notAccepted(verdict: Verdict, { by, usedBy }: Ruling): Verdict {
  if (verdict.do !== 'refuse' || usedBy !== undefined) return verdict;
  const message = `${verdict.problem.message} This differs from the drift that ${by.name} accepted.`;
  return { ...verdict, problem: { ...verdict.problem, message } };
}

/** Suppresses every write in a line with accepted drift. Matching resources are still recorded, and resources with another owner are still refused. */
function leftAs(verdict: Verdict, { until = '', by, reason = '' }: Ruling): Verdict {
  const drift = 'drift' in verdict && verdict.drift ? { drift: { ...verdict.drift, message: leftMessage[verdict.drift.kind] ?? verdict.drift.message } } : {};
  if (verdict.do === 'create' || verdict.do === 'update' || isRefusedFor('ADOPT_REQUIRED')(verdict)) return { do: 'leave', ...drift };
  if (verdict.do !== 'refuse' || !isEdited(verdict) || !verdict.drift) return verdict;
  const message = `${verdict.drift.message} Accepted by ${by.name} until ${utc(until)}: ${reason}`;
  return { do: 'leave', drift: { ...verdict.drift, message, accepted: { until, by: by.name, reason } } };
}

const leftMessage: Partial<Record<DriftKind, string>> = { missing: 'The resource was deleted. It will not be recreated while drift on this line is accepted.' };

const isRefusedFor =
  (code: string) =>
  (verdict: Verdict): boolean =>
    verdict.do === 'refuse' && verdict.problem.code === code;
