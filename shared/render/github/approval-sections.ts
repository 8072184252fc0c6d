import { commandOf } from '../../advice/command.ts';
import { commentOf } from '../../advice/comment.ts';
import { type Reader } from '../../advice/reader.ts';
import { say } from '../../advice/sentences.ts';
import { type Step } from '../../errors/advice.ts';
import type { ApprovalChannel } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { ReportedApprovalRequest, RunReport } from '../../model/run/report.ts';
import { freezeText } from '../../store/freezes/active-freeze.ts';
import {
  approvalsText,
  approversText,
  blockingFreeze,
  changedValueTexts,
  decisionTexts,
  freezeAdvice,
  needsNobody,
  orphanNames,
  resourceLabelsOf,
  shortDigest,
  stopText,
  windowTitle,
} from '../text/approval-text.ts';
import { pageLink, requestPage } from '../text/console-page.ts';
import { code, message, prose } from '../text/escape.ts';
import { countOf } from '../text/group-changes.ts';
import { count, formatUtc } from '../text/labels.ts';
import { leftOutText } from '../text/left-out.ts';
import { effectOf, removalOf } from '../text/outcome.ts';
import { overwritesTitle, overwriteTexts } from '../text/overwrite-text.ts';
import { listedChanges, type PlannedChange } from '../text/planned-changes.ts';
import { carriedTexts } from '../text/review-text.ts';
import type { Block } from '../text/shorten.ts';
import { type ReadReport } from '../text/shown-report.ts';
import { unreleasedText } from '../text/unreleased-text.ts';

/** Where the approval request is displayed. That channel's instructions come first. */
export type GitHubChannel = 'check' | 'comment' | 'summary';

/** Renders an open approval request: destructive changes, instructions, expiry, approvers and digest. */
export function approvalSection(report: ReadReport, on: GitHubChannel): Block {
  const request = report.status === 'awaiting' ? report.approvalRequest : undefined;
  const approved = request && approvalsText(request);
  const unreleased = unreleasedText(request);
  const page = requestPage(report);
  const items = request
    ? [
        ...(page ? [pageLink(page, '- ')] : []),
        ...carriedTexts(report).map((text) => `- ${message(text)}`),
        ...leftOutNote(report),
        ...destructiveChanges(report),
        ...(unreleased?.rejections ?? []).map((text) => `- ⛔ **Rejected before:** ${prose(text)}`),
        ...(report.frozen
          ? [`- 🧊 ${message(say(report.reader, freezeText(report.frozen), ...freezeAdvice(report)))}`]
          : []),
        ...alreadyApplied(report),
        ...orphanNote(report),
        ...(approved === undefined ? [] : [`- Approved so far: ${prose(approved)}`]),
        ...changedValueTexts(request).map(
          (text) => `- Changed since plan ${code(shortDigest(request.earlier?.digest ?? ''))}: ${prose(text)}`,
        ),
        ...decisionNotes(report, request, on),
        `- Plan ${code(shortDigest(request.digest))}, full digest ${code(request.digest)}`,
        ...(unreleased
          ? [`- ${prose(unreleased.summary)}:`, ...unreleased.commits.map((text) => `  - ${prose(text)}`)]
          : []),
      ]
    : [];
  const ifStale = needsNobody(report) ? 'plans again' : 'stops and requests a new approval';
  const head = `\n${approvalHeading(report)} If the plan becomes out of date, the run ${ifStale}. Resources outside the plan are not checked.\n\n`;
  return {
    head,
    items,
    tail: '',
    left: (n) => count(n, 'line of the approval request', 'lines of the approval request'),
    rank: 0,
  };
}

/** Leads the report, and keeps its count however little room is left. */
export function overwritesSection({ overwrites = [] }: RunReport): Block {
  const items = overwriteTexts(overwrites, maxDeletedNames).map((text) => `- ${message(text)}`);
  const head = `\n⚠️ **${overwritesTitle(overwrites.length)}**\n\n`;
  return { head, items, tail: '', left: (n) => count(n, 'overwritten change'), rank: 0, share: 1 / 4 };
}

/** How to decide, until when, and who may. */
function decisionNotes(report: ReadReport, request: ReportedApprovalRequest, on: GitHubChannel): string[] {
  if (needsNobody(report) || blockingFreeze(report)?.window)
    return [
      `- ${message(say(report.reader, { verb: 'cancel', to: 'stop the run' }))} A later commit can release the same changes. To prevent that, reject the plan instead.`,
    ];
  const expiry = `- Expires ${formatUtc(request.expiresAt)}. Without approval, the run ends and nothing more is ${effectOf(report)}`;
  // Without an installation, nothing receives a comment or a button.
  if (!modeOf(report.reader).receivesEvents) {
    const typed = code(commandOf({ verb: 'approve' }, report.reader), 1000);
    return [`- Start the pipeline’s approval job if it has one, or run ${typed} with the same state`, expiry];
  }
  return [
    `- ${request.channels ? channelInstructions(request.channels, report.reader) : approvalInstructions(on, report.reader)}`,
    expiry,
    `- Approvers: ${prose(approversText(request))}`,
  ];
}

function approvalHeading(report: RunReport): string {
  const waiting = windowTitle(report);
  if (waiting) return `**${waiting}.**`;
  if (blockingFreeze(report)) return '**Approved, but blocked by a freeze.**';
  const removal = removalOf(report);
  if (report.rollback) return `**Approval required to roll back** to ${code(report.commit.slice(0, 7))}.`;
  if (report.undoes !== undefined)
    return `**Approval required to undo** what run ${code(report.undoes.slice(0, 12))} created${report.restores ? ' and updated' : ''}, as listed below.`;
  return removal === undefined
    ? '**Approval required** for the changes below.'
    : `**Approval required to ${removal.toLowerCase()}** the resources below.`;
}

const maxNames = 5;
const maxDeletedNames = 25;

/** Lists deletions and replacements, which are shown first because they cannot be undone. */
function destructiveChanges(report: RunReport): string[] {
  const planned = listedChanges(report);
  const of = (type: PlannedChange['type']) => planned.filter((one) => one.type === type);
  return [...namesBelow('🗑️ **Deletes', of('delete')), ...namesBelow('♻️ **Replaces', of('replace'))];
}

function namesBelow(title: string, changes: readonly PlannedChange[]): string[] {
  if (changes.length === 0) return [];
  const shown = changes
    .slice(0, maxDeletedNames)
    .map(({ label, line, needsLine }) => `\n  - ${code(label)}${needsLine ? ` (line ${code(line)})` : ''}`);
  const left = countOf(changes.slice(maxDeletedNames));
  const more = left > 0 ? `\n  - and ${left} more in the table below` : '';
  return [`- ${title} ${count(countOf(changes), 'resource')}:**${shown.join('')}${more}`];
}

function leftOutNote(report: RunReport): string[] {
  const text = leftOutText(report);
  return text === undefined ? [] : [`- ❌ **Some lines are left out.** ${prose(text)}`];
}

/** Names the orphans, so that approvers do not assume the apply deletes them. */
function orphanNote(report: RunReport): string[] {
  const labels = orphanNames(report);
  const more = labels.length > maxNames ? ` and ${labels.length - maxNames} more` : '';
  const names = labels.slice(0, maxNames).map((label) => code(label));
  return labels.length === 0 ? [] : [`- No longer in the plan, kept until pruned: ${names.join(', ')}${more}`];
}

/** Changes made under an earlier approval remain even if this request is rejected. */
function alreadyApplied({ done = [] }: RunReport): string[] {
  if (done.length === 0) return [];
  const more = done.length > maxNames ? ` and ${done.length - maxNames} more` : '';
  const text = `- Already applied under an earlier approval: ${done
    .slice(0, maxNames)
    .map((label) => code(label))
    .join(', ')}${more}. This request covers the remaining changes`;
  return [text];
}

const decisions: readonly Step[] = [{ verb: 'approve' }, { verb: 'reject' }];

const decisionCommands = (reader: Reader): string =>
  `run ${decisions.map((step) => code(commandOf(step, reader), 1000)).join(' or ')}`;

const decisionComments = (reader: Reader): string =>
  decisions.map((step) => code(commentOf(step, reader)?.comment ?? '')).join(' or ');

function approvalInstructions(on: GitHubChannel, reader: Reader): string {
  const typed = decisionCommands(reader);
  if (on === 'summary') return `Use the buttons on the commit’s Lockkeeper check, or ${typed}`;
  if (on === 'check') return `Press **Approve** or **Reject** above, or ${typed}`;
  return `Comment ${decisionComments(reader)} here, use the buttons on the check, or ${typed}`;
}

export function channelInstructions(channels: readonly ApprovalChannel[], reader: Reader): string {
  if (channels.length === 0)
    return `The environments of this run have no approval channel in common: change ${code('approval_channels')} in the policy`;
  const ways: Record<ApprovalChannel, string> = {
    aws: decisionCommands(reader),
    check: 'press **Approve** or **Reject** on the check',
    comment: `comment ${decisionComments(reader)} on the pull request`,
    console: 'press **Approve** or **Reject** in the console',
    dashboard: 'select the checkbox in the dashboard issue',
    slack: 'use the buttons in Slack',
  };
  return `To decide, ${channels.map((channel) => ways[channel]).join('; or ')}`;
}

/** Lists each time the run stopped to plan again. */
export const replanSection = (report: RunReport): Block => {
  const items = (report.stops ?? []).map(
    (stop) => `- ${prose(stopText(stop, report.round, resourceLabelsOf(report)))}`,
  );
  const head = report.stops?.every(({ waited }) => waited)
    ? '**Planned in stages**'
    : '**Stopped** because the approved plan was out of date';
  return { head: `\n${head}:\n\n`, items, tail: '', left: (n) => count(n, 'stop'), rank: 1 };
};

export const decisionsSection = (report: RunReport): Block => {
  const items = decisionTexts(report).map((text) => `- ${prose(text)}`);
  return { head: '\n**Decisions**\n\n', items, tail: '', left: (n) => count(n, 'decision'), rank: 1 };
};
