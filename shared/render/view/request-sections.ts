/** What an approver must know, and how to decide. */

import type { Reader } from '../../advice/reader.ts';
import { type Advice, adviceFrom, type Step } from '../../errors/advice.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { ReportedApprovalRequest } from '../../model/run/report.ts';
import { candidatesOf } from '../../model/run/status/possible-approvers.ts';
import { freezeText } from '../../store/freezes/active-freeze.ts';
import {
  afterFreezeAdvice,
  approvalsText,
  approversText,
  blockingFreeze,
  changedValueTexts,
  exceptText,
  expiresDuringFreeze,
  needsNobody,
  orphanNames,
  outlastSteps,
  shortDigest,
  windowConsequenceText,
  windowTitle,
} from '../text/approval/approval-text.ts';
import { hotfixTexts } from '../text/approval/hotfix-text.ts';
import { overwritesTitle, overwriteText } from '../text/approval/overwrite-text.ts';
import { isRejectedPreview, liftTexts, objectionTexts, placeText, reviewTexts } from '../text/approval/review-text.ts';
import { shortageText } from '../text/approval/shortage-text.ts';
import { earlierCommitsText, unreleasedText } from '../text/approval/unreleased-text.ts';
import { resourcesText } from '../text/group-changes.ts';
import { formatUtc } from '../text/labels.ts';
import { listedChanges } from '../text/planned-changes.ts';
import { leftOutText } from '../text/run/left-out.ts';
import { effectOf, removalOf } from '../text/run/outcome.ts';
import type { ReadReport } from '../text/shown-report.ts';
import { type Fact, type Item, listSection, type Markup, type Section } from './section.ts';

const importance = 'important';

export function requestSections(report: ReadReport, markup: Markup): Section[] {
  const { overwrites = [], status, review, approvalRequest } = report;
  const { message, prose } = markup;
  // Refusals are Lockkeeper's own sentences. The other texts can quote users.
  const escaped = review && 'refusals' in review ? message : prose;
  const [state = '', ...reasons] = reviewTexts(report).map((text) => escaped(text));
  const request = status === 'awaiting' ? approvalRequest : undefined;
  return [
    listSection({ name: 'review', importance, noun: 'note on the approval' }, review ? [state, ...reasons] : []),
    listSection(
      {
        name: 'overwrites',
        importance,
        noun: 'overwritten change',
        glyph: '⚠️',
        title: overwritesTitle(overwrites.length),
      },
      overwrites.map((overwrite) => message(overwriteText(overwrite))),
    ),
    ...(request ? riskSections(report, request, markup) : []),
    ...((request ?? review) && approvalRequest ? [decisionSection(report, approvalRequest, markup)] : []),
    ...(request ? [commitsSection(report, markup)] : []),
  ];
}

function riskSections(report: ReadReport, request: ReportedApprovalRequest, markup: Markup): Section[] {
  const { name, message, prose } = markup;
  const { frozen, done = [] } = report;
  const leftOut = leftOutText(report);
  const shortage = shortageText(request, { ...report, mode: report.reader.mode });
  const earlier = name(shortDigest(request.earlier?.digest ?? ''));
  return [
    listSection(
      { name: 'shortage', importance, noun: 'note on the approvers', glyph: '⚠️' },
      shortage !== '' ? [message(shortage)] : [],
    ),
    listSection({ name: 'objections', importance, noun: 'objection' }, objections(report, request, markup)),
    listSection(
      { name: 'lifts', importance, noun: 'note on what approving lifts' },
      liftTexts(request).map((text) => prose(text)),
    ),
    listSection(
      { name: 'left-out', importance, noun: 'note on lines left out', glyph: '❌', title: 'Some lines are left out' },
      leftOut === undefined ? [] : [prose(leftOut)],
    ),
    destroyedSection(report, 'delete', markup),
    destroyedSection(report, 'replace', markup),
    listSection(
      { name: 'freeze', importance, noun: 'freeze', glyph: '🧊' },
      frozen ? [{ text: message(freezeText(frozen)), advice: freezeAdvice(report, request) }] : [],
    ),
    listSection(
      { name: 'hotfixes', importance, noun: 'hotfix', glyph: '🚑' },
      hotfixTexts(report).map((text) => prose(text)),
    ),
    // These remain even if the request is rejected.
    listSection(
      { name: 'done', importance, noun: 'applied resource', title: 'Already applied under an earlier approval' },
      done.map((label) => name(label)),
    ),
    // Approvers must not assume that the apply deletes them.
    listSection(
      { name: 'orphans', importance, noun: 'orphan', title: 'No longer in the plan, kept until pruned' },
      orphanNames(report).map((label) => name(label)),
    ),
    listSection(
      {
        name: 'changed-values',
        importance,
        noun: 'changed value',
        title: `Changed since plan ${earlier}`,
        hasValues: true,
      },
      changedValueTexts(report).map((text) => prose(text)),
    ),
  ];
}

/** What stands against the request, what it took over, and how it differs from an approved plan. */
function objections(
  { isBrief }: ReadReport,
  request: ReportedApprovalRequest,
  { message, prose }: Markup,
): (Item | string)[] {
  const { difference, notes = [], digest } = request;
  const whole: Step = { verb: 'show', digest, to: 'see the whole plan, which your decision covers' };
  const anew = isBrief
    ? 'No earlier approval counts.'
    : 'No earlier approval counts while a hold lasts. This plan needs approvals of its own.';
  return [
    ...objectionTexts(request).map((text) => prose(text)),
    ...(request.heldBy ? [anew] : []),
    ...(unreleasedText(request)?.rejections ?? []).map((text) => `Rejected before: ${prose(text)}`),
    ...(difference
      ? [
          {
            text: message(`Only the difference from the approved ${placeText(difference)} is shown.`),
            advice: [whole],
          },
          ...difference.reasons.map((text) => prose(text)),
          ...(difference.lines.length === 0 ? ['Every remaining change was part of that plan.'] : []),
        ]
      : []),
    ...notes.map((text) => prose(text)),
  ];
}

const destroyed = {
  delete: { name: 'deletes', glyph: '🗑️', verb: 'Deletes', noun: 'deleted resource' },
  replace: { name: 'replaces', glyph: '♻️', verb: 'Replaces', noun: 'replaced resource' },
} as const;

/** Named apart from the other changes, because they cannot be undone. */
function destroyedSection(report: ReadReport, type: keyof typeof destroyed, { name }: Markup): Section {
  const { verb, ...heading } = destroyed[type];
  const changes = listedChanges(report).filter((change) => change.type === type);
  return listSection(
    { ...heading, importance, title: `${verb} ${resourcesText(changes)}` },
    changes.map(({ label, line, needsLine, count }) => ({
      text: `${name(label)}${needsLine ? ` (line ${name(line)})` : ''}`,
      count,
    })),
  );
}

/** How the freeze affects the request, and what ends the wait. */
function freezeAdvice(report: ReadReport, { channels: through, required, expiresAt }: ReportedApprovalRequest): Advice {
  const { frozen, reader } = report;
  if (!frozen) return [];
  const isApproved = blockingFreeze(report) !== undefined;
  const resumes = isApproved && (!frozen.window || frozen.window.opens) ? afterFreezeAdvice(reader, frozen) : [];
  const stop: Step =
    required === 0 || frozen.window
      ? { verb: 'cancel', to: 'stop the run', note: 'A later commit can release the same changes.' }
      : { verb: 'withdraw', to: 'take back an approval' };
  if (frozen.window)
    return adviceFrom(
      windowConsequenceText(frozen),
      ...resumes,
      { verb: 'hotfix', when: 'In an emergency', through },
      isApproved && stop,
    );
  if (expiresDuringFreeze(report))
    return adviceFrom(
      `The approval request expires first, at ${formatUtc(expiresAt)}, so the plan will not be applied.`,
      ...outlastSteps(frozen),
      isApproved && stop,
    );
  const unfreeze: Step = { verb: 'unfreeze', scope: { environment: frozen.environment }, to: 'end the freeze early' };
  return isApproved ? [...resumes, unfreeze, stop] : ['Approved changes wait until the freeze ends.'];
}

function decisionSection(report: ReadReport, request: ReportedApprovalRequest, markup: Markup): Section {
  const { name, prose, time } = markup;
  const { digest, expiresAt, channels: through, approvedBy = [] } = request;
  const { channels: _channels, ...unlimited } = request;
  const { isBrief, reader } = report;
  const blocked = blockingFreeze(report);
  const isDecided = blocked !== undefined || needsNobody(report) || isRejectedPreview(report);
  const approved = approvalsText(request) ?? (blocked && `by ${approvedBy.join(', ')}`);
  const facts: (Fact | false | undefined)[] = [
    !isDecided && { name: 'Approvers', text: prose(whoDecides(isBrief ? unlimited : request, reader)) },
    approved !== undefined && !needsNobody(report) && { name: 'Approved', text: prose(approved) },
    !blocked?.window?.opens && {
      name: 'Expires',
      text: `${time(expiresAt)}${isDecided || isBrief ? '' : `. ${endText(report)}`}`,
    },
    !isBrief && { name: 'Plan', text: name(shortDigest(digest)) },
    !isBrief && { name: 'Digest', text: name(digest) },
  ];
  return {
    name: 'request',
    kind: 'request',
    importance,
    noun: 'line of the approval request',
    title: requestTitle(report, markup),
    items: facts.flatMap((fact) => fact || []),
    decisions: isDecided ? [] : (['approve', 'reject'] as const).map((verb) => ({ verb, digest, through })),
  };
}

function endText(report: ReadReport): string {
  if (report.review) return 'A push, another base branch, reopening or a re-run withdraws every decision';
  return `Without approval, the run ends and nothing ${report.done?.length ? 'more ' : ''}is ${effectOf(report)}`;
}

/** A run on a user's machine cannot verify identity, so the policy's approvers are shown but not enforced. */
function whoDecides(request: ReportedApprovalRequest, reader: Reader): string {
  const { verifiesPeople, runsInJobs } = modeOf(reader);
  const listed = candidatesOf(request)?.join(', ');
  if (verifiesPeople) return approversText(request);
  if (!runsInJobs)
    return listed
      ? `${listed} by policy, but a local run needs only your approval`
      : 'you (a local run needs only your approval)';
  const perChange =
    request.barred && !request.barredAuthors
      ? '. Each unreleased change needs approval from others than its author'
      : '';
  const anyone = `whoever the CI host allows${exceptText(undefined, request.barred)}`;
  const who = `${listed === undefined ? anyone : listed || 'nobody'}, through the approval job${perChange}`;
  return reader.channel === 'terminal' ? `${who}. Outside CI, your own approval is enough` : who;
}

function requestTitle(report: ReadReport, { name }: Markup): string {
  const waiting = windowTitle(report);
  if (waiting) return waiting;
  if (blockingFreeze(report)) return 'Approved, but blocked by a freeze';
  if (report.review) return 'Approval before the merge';
  if (report.rollback) return `Approval required to roll back to ${name(report.commit.slice(0, 7))}`;
  if (report.undoes !== undefined)
    return `Approval required to undo what run ${name(report.undoes.slice(0, 12))} created${report.restores ? ' and updated' : ''}`;
  const removal = removalOf(report);
  return removal === undefined ? 'Approval required' : `Approval required to ${removal.toLowerCase()} these resources`;
}

function commitsSection(report: ReadReport, { prose }: Markup): Section {
  const text = report.isBrief ? earlierCommitsText(report) : unreleasedText(report.approvalRequest);
  const { summary = '', commits = [] } = text ?? {};
  return listSection(
    { name: 'commits', importance, noun: 'commit', title: prose(summary) },
    commits.map((text) => prose(text)),
  );
}
