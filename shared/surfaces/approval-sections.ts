import { freezeText } from '../freeze/frozen.ts';
import type { ApprovalChannel } from '../policy/types.ts';
import type { RunReport } from '../run/report.ts';
import { approvalsText, decidedTexts, earlierTexts, frozenThen, keptBy, knownOf, leavingOf, shortDigest, stopText, whoMayDecide } from './approval.ts';
import { type PlannedDeed, plannedDeeds } from './deeds.ts';
import { code, message, prose } from './escape.ts';
import { removalOf } from './outcome.ts';
import type { Block } from './shorten.ts';
import type { ShownReport } from './shown-report.ts';
import { spoken } from './spoken.ts';
import { count, utc } from './words.ts';

/** Where the approval request is displayed. That channel's instructions come first. */
export type AskedOn = 'check' | 'comment';

/** Renders an open approval request: destructive changes, instructions, expiry, approvers and digest. */
export function question(report: ShownReport, on: AskedOn): Block {
  const asked = report.status === 'awaiting' ? report.question : undefined;
  const approved = asked && approvalsText(asked);
  const items = asked
    ? [
        ...deletedFirst(report),
        ...(report.frozen ? [`- 🧊 ${message(spoken(`${freezeText(report.frozen)} ${frozenThen(report)}`, on === 'comment', report.stack))}`] : []),
        ...doneAlready(report),
        ...leaving(report),
        ...(approved === undefined ? [] : [`- Approved so far: ${prose(approved)}`]),
        ...earlierTexts(asked).map((text) => `- Changed since plan ${code(shortDigest(asked.earlier?.digest ?? ''))}: ${prose(text)}`),
        `- ${asked.channels ? howToAnswerThrough(asked.channels, shortDigest(asked.digest), report.stack) : howToAnswer(shortDigest(asked.digest), on, report.stack)}`,
        `- Expires ${utc(asked.expiresAt)}. Without approval, the run ends and nothing more is ${removalOf(report) ? 'deleted' : 'applied'}`,
        `- Approvers: ${prose(whoMayDecide(asked))}`,
        `- Plan ${code(shortDigest(asked.digest))}, full digest ${code(asked.digest)}`,
      ]
    : [];
  const head = `\n${askedText(report)} If the plan becomes out of date, the run stops and requests a new approval. Resources outside the plan are not checked.\n\n`;
  return { head, items, tail: '', left: (n) => count(n, 'line of the approval request', 'lines of the approval request'), rank: 0 };
}

function askedText(report: RunReport): string {
  if (keptBy(report)) return '**Approved, but blocked by a freeze.**';
  const removal = removalOf(report);
  if (report.undoes !== undefined)
    return `**Approval required to undo** what run ${code(report.undoes.slice(0, 12))} created${report.restores ? ' and updated' : ''}, as listed below.`;
  return removal === undefined ? '**Approval required** for the changes below.' : `**Approval required to ${removal.toLowerCase()}** the resources below.`;
}

const mostNamed = 5;
const mostDeleted = 25;

/** Lists deletions and replacements, which are shown first because they cannot be undone. */
function deletedFirst(report: RunReport): string[] {
  const planned = plannedDeeds(report);
  const of = (type: PlannedDeed['type']) => planned.filter((one) => one.type === type).map(({ label }) => label);
  return [...namesBelow('🗑️ **Deletes', of('delete')), ...namesBelow('♻️ **Replaces', of('replace'))];
}

function namesBelow(title: string, labels: readonly string[]): string[] {
  if (labels.length === 0) return [];
  const shown = labels.slice(0, mostDeleted).map((label) => `\n  - ${code(label)}`);
  const more = labels.length > mostDeleted ? `\n  - and ${labels.length - mostDeleted} more in the table below` : '';
  return [`- ${title} ${count(labels.length, 'resource')}:**${shown.join('')}${more}`];
}

/** Names the orphans, so that approvers do not assume the apply deletes them. */
function leaving(report: RunReport): string[] {
  const labels = leavingOf(report);
  const more = labels.length > mostNamed ? ` and ${labels.length - mostNamed} more` : '';
  const said = labels.slice(0, mostNamed).map((label) => code(label));
  return labels.length === 0 ? [] : [`- No longer in the plan, kept until pruned: ${said.join(', ')}${more}`];
}

/** Changes made under an earlier approval remain even if this request is rejected. */
function doneAlready({ done = [] }: RunReport): string[] {
  if (done.length === 0) return [];
  const more = done.length > mostNamed ? ` and ${done.length - mostNamed} more` : '';
  return [
    `- Already applied under an earlier approval: ${done
      .slice(0, mostNamed)
      .map((label) => code(label))
      .join(', ')}${more}. This request covers the remaining changes`,
  ];
}

function howToAnswer(digest: string, on: AskedOn, stack = '<stack>'): string {
  const typed = `run ${code(`lockkeeper approve ${digest} --stack ${stack}`)} or ${code(`lockkeeper reject ${digest} --stack ${stack}`)}`;
  if (on === 'check') return `Press **Approve** or **Reject** above, or ${typed}`;
  return `Comment ${code(`/lockkeeper approve ${digest}`)} or ${code(`/lockkeeper reject ${digest}`)} here, use the buttons on the check, or ${typed}`;
}

function howToAnswerThrough(channels: readonly ApprovalChannel[], digest: string, stack = '<stack>'): string {
  if (channels.length === 0) return `The environments of this run have no approval channel in common: change ${code('approval_channels')} in the policy`;
  const ways: Record<ApprovalChannel, string> = {
    aws: `run ${code(`lockkeeper approve ${digest} --stack ${stack}`)} or ${code(`lockkeeper reject ${digest} --stack ${stack}`)}`,
    check: 'press **Approve** or **Reject** on the check',
    comment: `comment ${code(`/lockkeeper approve ${digest}`)} or ${code(`/lockkeeper reject ${digest}`)} on the pull request`,
    dashboard: 'select the checkbox in the dashboard issue',
    slack: 'use the buttons in Slack',
  };
  return `To decide, ${channels.map((channel) => ways[channel]).join('; or ')}`;
}

/** Lists each time the run stopped to plan again. */
export const stops = (report: RunReport): Block => {
  const items = (report.stops ?? []).map((stop) => `- ${prose(stopText(stop, report.round, knownOf(report)))}`);
  const head = report.stops?.every(({ waited }) => waited) ? '**Planned in stages**' : '**Stopped** because the approved plan was out of date';
  return { head: `\n${head}:\n\n`, items, tail: '', left: (n) => count(n, 'stop'), rank: 1 };
};

export const decisions = (report: RunReport): Block => {
  const items = decidedTexts(report).map((text) => `- ${prose(text)}`);
  return { head: '\n**Decisions**\n\n', items, tail: '', left: (n) => count(n, 'decision'), rank: 1 };
};
