/**
 * `approve_on_pull_request`: a new request takes over the decisions on a preview or request with the same terms (P7).
 */

import { together } from '../async/together.ts';
import { definedFields } from '../json/defined-fields.ts';
import type { Decision } from '../model/approval/decision.ts';
import type { Hold } from '../model/approval/hold.ts';
import type { PlanDocument } from '../model/approval/plan-document.ts';
import type { CarrySource } from '../model/approval/review.ts';
import { compareTerms, type Terms } from '../model/approval/terms.ts';
import { type RunLine, runsUncommitted } from '../model/run/lines/run-line.ts';
import { traitsOf } from '../model/run/purpose/purpose-traits.ts';
import type { ReportedApprovalRequest } from '../model/run/report.ts';
import { isReviewed, isUnconsumed, type RunWithRequest } from '../model/run/run.ts';
import type { RequestedApproval, RunApproval } from '../model/run/run-approval.ts';
import { mainScope } from '../plan/scope.ts';
import { placeText } from '../render/text/approval/review-text.ts';
import type { Ports } from '../runtime/ports.ts';
import { closeApprovalRequest, readApprovalRequest } from '../store/approvals/approval-request.ts';
import {
  carriedFrom,
  copyDecision,
  isSameRequest,
  readCurrentDecisions,
  sourcesOf,
} from '../store/approvals/carried-decisions.ts';
import { readShownReport } from '../store/approvals/previous-request.ts';
import { registerRequest } from '../store/approvals/review.ts';
import type { Assessment } from './assess-plan.ts';
import { type EarlierStage, isFirstStageOf, laterStacks, previewsOfEarlierStage } from './carry-stages.ts';
import { evaluateApprovalRequest } from './evaluate-request.ts';
import { type Candidate, expiryOf, findPreviews, previousCandidate } from './find-sources.ts';
import { isShown } from './gate/holds-of-run.ts';
import { readTerms, storeTerms } from './plan-terms.ts';

type Shown = Pick<ReportedApprovalRequest, 'difference' | 'notes'>;

interface CarriedRequest {
  /** To be saved on the run. The request expires no later than those whose approvals it may take. */
  readonly approval: Pick<RunApproval, 'terms' | 'carried' | 'afterRejection'> & {
    readonly request: RequestedApproval;
  };
  readonly shown?: Shown;
}

const takesPart = (run: RunWithRequest): boolean =>
  run.settings.reviewsOnce === true && run.kind === 'apply' && run.scope === mainScope && !traitsOf(run).isPartial;

/** A release without changes still ends the earlier request, whose decisions must not reach a later one. */
export async function carryNothing(ports: Ports, run: RunWithRequest): Promise<CarriedRequest> {
  if (takesPart(run)) await registerRequest(ports, run);
  return { approval: { request: run.approval.request } };
}

/** Copies the decisions that carry over to the run's new request, which is not saved yet. Safe to repeat. */
export async function carryDecisions(
  ports: Ports,
  run: RunWithRequest,
  document: PlanDocument,
  lines: readonly RunLine[],
  assessment: Assessment,
): Promise<CarriedRequest> {
  const { request } = run.approval;
  if (!takesPart(run)) return { approval: { request } };
  const { terms, digest } = await storeTerms(ports, run, document, lines);
  const later = laterStacks(lines);
  if (request.q > 1) {
    const stages = lines.some(runsUncommitted) ? [] : await previewsOfEarlierStage(ports, run, terms, later);
    const { approval, shown } = await carryToStage(ports, run, stages, assessment);
    return { approval: { ...approval, terms: digest }, ...definedFields({ shown }) };
  }
  // In this order, a preview that another run has just taken is found through that run.
  const previews = await findPreviews(ports, run);
  const previous = await registerRequest(ports, run);
  const candidates = [...previews, ...previousCandidate(ports, run, previous)].map((one) =>
    underHolds(one, assessment),
  );
  const isSame = await together(
    candidates.map(async (one) => one.run.approval.terms === digest || isFirstStageOf(ports, one.run, terms, later)),
  );
  // mutation-point: once.same-terms
  const same = lines.some(runsUncommitted) ? [] : candidates.filter((_one, at) => isSame[at]);
  const taken: Taken[] = [];
  // A user's latest word is on the previous request, so it comes first.
  for (const one of same.toReversed()) taken.push(await take(ports, run, one));
  const others = candidates.filter((one) => !same.includes(one));
  for (const { run: other } of others.filter((one) => isReviewed(one.run)))
    await closeApprovalRequest(ports, sourceOf(other));
  const sources = taken.flatMap((one) => one.sources);
  const { originalExpiresAt } = taken.find((one) => one.originalExpiresAt !== undefined) ?? {};
  const explained = await Promise.all(others.map((one) => explain(ports, one, terms, later)));
  const shown = [...taken, ...explained];
  const afterRejection =
    isRejectionOpen(previous) || explained.some(({ isRejected }, at) => isRejected && !others[at]?.run.approval.gate);
  const notes = shown.flatMap((one) => one.notes ?? []);
  if (afterRejection && run.settings.ruled) notes.push('An earlier plan was rejected, so no rule can allow this one.');
  return {
    approval: {
      // mutation-point: once.lifetime
      request: { ...request, expiresAt: Math.min(request.expiresAt, ...taken.flatMap((one) => one.expiresAt ?? [])) },
      terms: digest,
      ...(afterRejection && { afterRejection }),
      ...(sources.length > 0 && { carried: { q: request.q, sources, ...definedFields({ originalExpiresAt }) } }),
    },
    shown: definedFields({
      notes: notes.length > 0 ? notes : undefined,
      difference: shown.find((one) => one.difference)?.difference,
    }),
  };
}

/** Copies a preview's approvals once more, to a later stage of the same release. */
async function carryToStage(
  ports: Ports,
  run: RunWithRequest,
  stages: readonly EarlierStage[],
  assessment: Assessment,
): Promise<CarriedRequest> {
  let { request } = run.approval;
  const [sources, notes]: [CarrySource[], string[]] = [[], []];
  for (const { source, preview, approvals, coversThisStage } of stages) {
    const { lapsed } = underHolds({ run: preview, lapsed: expiryOf(ports, preview) }, assessment);
    if (lapsed || !coversThisStage) {
      const why = lapsed ? lapses[lapsed] : 'this stage has other changes than it showed';
      notes.push(`The approval of ${placeText(source)} no longer counts: ${why}.`);
      continue;
    }
    for (const one of approvals) await copyDecision(ports, run, carriedFrom(source, one));
    sources.push(source);
    notes.push(...approvals.map(({ person }) => `${person.name} approved the same changes as ${placeText(source)}.`));
    request = { ...request, expiresAt: Math.min(request.expiresAt, preview.approval.request.expiresAt) };
  }
  return {
    approval: { request, ...(sources.length > 0 && { carried: { q: request.q, sources } }) },
    ...(notes.length > 0 && { shown: { notes } }),
  };
}

/** A hold voids approvals. A later approval on a rejected pull request answers only that pull request's own hold. */
function underHolds<One extends Pick<Candidate, 'run' | 'lapsed'>>(
  candidate: One,
  { binding, related, hasConcern }: Assessment,
): One {
  const { run } = candidate;
  const { review } = run.approval;
  const isOwn = ({ cause }: Hold): boolean => cause.is === 'pull-request' && cause.pullRequest === review?.pullRequest;
  // mutation-point: gate.no-carry
  const carries = binding.every(isOwn);
  // Lifting a hold does not revive an approval that was given without knowing of it.
  const knew = related.every((one) => isOwn(one) || isShown(run, one) || one.at < run.request.startedAt);
  if (candidate.lapsed) return candidate;
  if (!carries) return { ...candidate, lapsed: 'held' };
  if (!knew) return { ...candidate, lapsed: 'refused' };
  return review && hasConcern ? { ...candidate, lapsed: 'concern' } : candidate;
}

/** Whether 0.2.0 recorded a rejection of the request, or of one before it, and no release has started since. */
const isRejectionOpen = (run: RunWithRequest | undefined): boolean =>
  (run?.outcome === 'rejected' && !run.approval.gate) || (run?.approval.afterRejection === true && isUnconsumed(run));

const sourceOf = ({ id, approval: { request, review } }: RunWithRequest): CarrySource => ({
  run: id,
  q: request.q,
  digest: request.digest,
  ...(review && { pullRequest: review.pullRequest }),
});

interface Taken extends Shown {
  readonly sources: readonly CarrySource[];
  readonly expiresAt?: number;
  readonly originalExpiresAt?: number | undefined;
}

const maxUndecidedSources = 5;

const lapses: Readonly<Record<NonNullable<Candidate['lapsed']>, string>> = {
  expired: 'it expired',
  changed: 'the pull request was pushed to, reopened or given another base branch afterwards',
  rejected: 'the plan was rejected',
  held: 'the environment is held',
  refused: 'the change was held, rejected or undone afterwards',
  concern: 'the commit has failed a check or skipped an environment since',
};

/** Copies a request's approvals. Rejections follow whenever the decisions are read. */
async function take(ports: Ports, run: RunWithRequest, { run: from, lapsed, authorshipOf }: Candidate): Promise<Taken> {
  const source = sourceOf(from);
  const decisions = await readCurrentDecisions(ports, from);
  const approvals = decisions.filter(({ verdict }) => verdict === 'approve');
  const isOrigin = (one: CarrySource): boolean => decisions.some(({ from }) => from && isSameRequest(from, one));
  // The oldest pull requests stay sources even without decisions, because they can still be rejected.
  const pulls = sourcesOf(from)
    .filter(({ pullRequest }) => pullRequest !== undefined)
    .slice(0, maxUndecidedSources);
  const inherited = sourcesOf(from).filter((one) => pulls.includes(one) || isOrigin(one));
  if (lapsed) {
    const sources = [source, ...inherited].map(({ approves: _approves, ...one }) => one);
    const note = `The approval of ${placeText(source)} no longer counts: ${lapses[lapsed]}.`;
    return { sources, notes: approvals.length > 0 ? [note] : [] };
  }
  if (source.pullRequest !== undefined && approvals.length === 0) return { sources: [source] };
  for (const one of approvals) {
    const copy = carriedFrom(source, one);
    const as = one.from?.as ?? (await authorshipOf(one.person.name));
    await copyDecision(ports, run, { ...copy, from: { ...(copy.from ?? source), ...(as && { as }) } });
  }
  return {
    sources: [{ ...source, approves: true }, ...inherited],
    expiresAt: from.approval.request.expiresAt,
    originalExpiresAt:
      (await readApprovalRequest(ports.table, source.digest, source.run, source.q))?.originalExpiresAt ??
      from.approval.carried?.originalExpiresAt,
    notes: approvals.map(
      ({ person, from }) => `${person.name} approved the same changes as ${placeText(from ?? source)}.`,
    ),
    ...definedFields({ difference: (await readShownReport(ports, from))?.approvalRequest?.difference }),
  };
}

const maxReasons = 20;

/** Only a plan that had all its approvals may hide a change from the next approvers. */
async function explain(
  ports: Ports,
  { run, lapsed, authorshipOf }: Candidate,
  terms: Terms,
  later: ReadonlySet<string>,
): Promise<Shown & { readonly isRejected?: true }> {
  const { verdict, counted } = await evaluateApprovalRequest(ports, run);
  const { digest, pullRequest } = sourceOf(run);
  const place = { digest, ...definedFields({ pullRequest }) };
  const isRejection = (one: Decision): boolean => one.verdict === 'reject' && pullRequest !== undefined;
  const notes = counted.filter(isRejection).map(({ person }) => `${person.name} rejected ${placeText(place)}.`);
  if (verdict === 'reject') return { notes, isRejected: true };
  // A preview's own count does not know the authors of earlier, unreleased changes that it showed.
  const roles =
    pullRequest === undefined ? [] : await Promise.all(counted.map(({ person }) => authorshipOf(person.name)));
  if (roles.includes(undefined)) return { notes };
  // mutation-point: once.difference
  const approved = verdict === 'approve' && counted.length > 0 && !lapsed ? await readTerms(ports, run) : undefined;
  if (!approved) return { notes };
  // A stack that has to wait has not lost its changes.
  const planned = approved.lines.filter(({ id }) => !later.has(id));
  const { lines, reasons } = compareTerms({ ...approved, lines: planned }, terms);
  return { difference: { ...place, lines, reasons: reasons.slice(0, maxReasons) } };
}
