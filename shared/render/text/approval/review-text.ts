/** Wording for `approve_on_pull_request`. These functions return plain text, which the caller must escape. */

import type { CarrySource } from '../../../model/approval/review.ts';
import type { ReportedApprovalRequest, RunReport } from '../../../model/run/report.ts';
import { among } from '../../../model/run/status/possible-approvers.ts';

/** `plan 3f2a9c81e4d0 on pull request #12`. */
export const placeText = ({ digest, pullRequest }: Pick<CarrySource, 'digest' | 'pullRequest'>): string =>
  `plan ${digest.slice(0, 12)}${pullRequest === undefined ? '' : ` on pull request #${pullRequest}`}`;

/**
 * An open request's report without the changes that were approved already. Any other report is returned as it is.
 * Headlines count the whole report, because the decision covers it.
 */
export function onlyDifference<R extends RunReport>(report: R): R {
  const difference = report.status === 'awaiting' ? report.approvalRequest?.difference : undefined;
  if (!difference) return report;
  const differing = new Map(difference.lines.map(({ id, resources }) => [id, resources && new Set(resources)]));
  const lines = report.lines.flatMap((line) => {
    if (!differing.has(line.id)) return line.problem ? [line] : [];
    const resources = differing.get(line.id);
    const changes = line.changes.filter(({ key }) => resources?.has(key));
    // If a differing resource has no change of its own, the whole line is shown, so that approvers miss nothing.
    return [resources && changes.length >= resources.size ? { ...line, changes } : line];
  });
  return { ...report, lines };
}

const maxShownHolds = 5;

function holdTexts({ heldBy = [] }: Pick<ReportedApprovalRequest, 'heldBy'>): string[] {
  const more = heldBy.length - maxShownHolds;
  const shown = heldBy.slice(-maxShownHolds).map(({ text }) => text);
  return more > 0 ? [`There ${more === 1 ? 'is 1 older hold' : `are ${more} older holds`} too.`, ...shown] : shown;
}

/** The holds and cautions of an open request. */
export const objectionTexts = (request: Pick<ReportedApprovalRequest, 'heldBy' | 'cautions'>): string[] => [
  ...holdTexts(request),
  ...(request.cautions ?? []),
];

/** What an approval does to the holds that its request shows. */
export function liftTexts({ heldBy = [], barred = [] }: Pick<ReportedApprovalRequest, 'heldBy' | 'barred'>): string[] {
  const lifts = heldBy.flatMap(({ lift }) => lift ?? []);
  if (lifts.length === 0) return [];
  const all = heldBy.length === 1 ? 'the hold' : `all ${heldBy.length} holds`;
  const which = lifts.length < heldBy.length ? `${lifts.length} of the ${heldBy.length} holds` : all;
  const authors = [...new Set(lifts.flatMap(({ without }) => without))].filter((name) => !among(barred, name));
  return [
    `Approving also lifts ${which}, even if the release then fails.`,
    ...(authors.length > 0 ? [`An approval by ${authors.join(' or ')} does not lift a hold on their own change.`] : []),
  ];
}

/**
 * Who has decided on a merge preview and what its merge will do, or why it cannot be approved. Empty for other reports.
 */
export function reviewTexts(report: Pick<RunReport, 'review' | 'approvalRequest' | 'problem'>): string[] {
  const { review, approvalRequest, problem } = report;
  if (!review) return [];
  if (problem?.code === 'RULE_DENIED') return ['This preview cannot be approved, because a rule denies it.'];
  if ('refusals' in review)
    return ['This preview cannot be approved, so the release asks after the merge.', ...review.refusals];
  const { required = 1, approvedBy = [], allowedBy, heldBy = [], cautions = [] } = approvalRequest ?? {};
  if (review.rejectedBy?.length)
    return [
      `Rejected by ${review.rejectedBy.join(', ')}. A release with the same changes is rejected too. To ask the approvers again, push a commit or re-run the check. No rule will release this pull request.`,
    ];
  if (allowedBy) return ['Rules allow this plan, so it needs no approval. It can still be rejected.'];
  const against = objectionTexts({ heldBy, cautions });
  const outcome = heldBy.every(({ cause }) => cause === 'pull-request')
    ? 'If the merge plans the same changes and nothing is held then, they need no second approval.'
    : 'While the hold lasts, the release needs its own approval after the merge.';
  const by = approvedBy.length === 0 ? '' : ` (${approvedBy.join(', ')})`;
  return [
    approvedBy.length >= required
      ? `Approved by ${approvedBy.join(', ')}. ${outcome}`
      : `This plan can be approved now: ${approvedBy.length} of ${required} approvals${by}. ${outcome}`,
    ...against,
  ];
}

/** No approval outweighs a rejection, so such a preview offers none. */
export const isRejectedPreview = ({ review }: Pick<RunReport, 'review'>): boolean =>
  review !== undefined && 'rejectedBy' in review && Boolean(review.rejectedBy?.length);
