import { say } from '../../advice/sentences.ts';
import { clusterNotes, type PlanStale, type RunReport, setupNote } from '../../model/run/report.ts';
import { mainScope } from '../../plan/scope.ts';
import { isGuardWarning } from '../../policy/guards/doubt.ts';
import type { ChatBlock, ChatMessage } from '../../ports/chat.ts';
import { freezeText } from '../../store/freezes/active-freeze.ts';
import {
  approversText,
  blockingFreeze,
  changedValueTexts,
  freezeAdvice,
  missingApprovalsText,
  offersChannel,
  orphanNames,
  resourceLabelsOf,
  ruleNames,
  stopText,
  windowTitle,
} from '../text/approval-text.ts';
import { diffPage, requestPage } from '../text/console-page.ts';
import { plain } from '../text/escape.ts';
import { countOf } from '../text/group-changes.ts';
import { hotfixTexts } from '../text/hotfix-text.ts';
import { count } from '../text/labels.ts';
import { leftOutText } from '../text/left-out.ts';
import { effectOf, removalOf } from '../text/outcome.ts';
import { overwritesTitle, overwriteTexts } from '../text/overwrite-text.ts';
import { isDestructive, listedChanges, type PlannedChange } from '../text/planned-changes.ts';
import { releaseTexts } from '../text/promotion.ts';
import { carriedTexts, onlyDifference } from '../text/review-text.ts';
import { reviewTexts } from '../text/ruling-text.ts';
import { type ReadReport, readIn, type ShownReport } from '../text/shown-report.ts';
import { unreleasedText } from '../text/unreleased-text.ts';
import { valuesHintSentences } from '../text/values-hint.ts';
import { actions, type Button, button, context, limits, section, sections } from './block-kit.ts';
import { slackPageLink } from './console-links.ts';
import type { CardContext } from './frame.ts';
import { fallback, footer, nameOf, sourceLine } from './frame.ts';
import { holdButton } from './hold-notice.ts';
import { code, link, mentionGroup, message, mrkdwn, slackDate } from './mrkdwn.ts';
import { stalePlanText } from './replies.ts';
import { countsOf, maxCardRows, rowsOf } from './rows.ts';

const maxNameLength = 120;

/** The dialog shown before approving destructive changes. Lists as many resources as fit. */
function confirmationDialog(planned: readonly PlannedChange[]): Button['confirm'] {
  const destructive = planned.filter(({ type }) => isDestructive(type));
  if (destructive.length === 0) return undefined;
  const replaced = countOf(destructive.filter(({ type }) => type === 'replace'));
  const verb =
    replaced === 0
      ? 'Deletes'
      : replaced === countOf(destructive)
        ? 'Deletes and recreates without data:'
        : `Deletes (and recreates ${replaced} without data):`;
  const end = ' This cannot be undone.';
  const named: string[] = [];
  let text = '';
  for (const { label, line, needsLine } of destructive) {
    named.push(`${plain(label, maxNameLength)}${needsLine ? ` (line ${plain(line, 40)})` : ''}`);
    const left = countOf(destructive.slice(named.length));
    const next = `${verb} ${named.join(', ')}${left > 0 ? ` and ${left} more (see the check run)` : ''}.${end}`;
    if (text !== '' && next.length >= limits.confirmText) break;
    text = next;
  }
  return { title: `Delete ${count(countOf(destructive), 'resource')}?`, text, yes: 'Approve', no: 'Cancel' };
}

/** Binds a button to one approval request and plan digest. */
interface ButtonValue {
  readonly repository: string;
  readonly run: string;
  readonly q: number;
  readonly digest: string;
}

export interface OpenCard extends CardContext {
  readonly asked: ButtonValue;
  /** Slack id of the group or user to notify. */
  readonly mention?: string;
}

export const buttonIds = { approve: 'lockkeeper-approve', reject: 'lockkeeper-reject' } as const;

/** Renders an open approval request: the changes, expiry, approvers and buttons. Deterministic. */
export function openCard(whole: ShownReport, card: OpenCard): ChatMessage {
  const report = readIn('slack', onlyDifference(whole));
  const planned = listedChanges(report);
  const shown = rowsOf(planned).slice(0, maxCardRows);
  const left = countOf(planned.slice(shown.length));
  const more = left > 0 ? [`…and ${left} more. See ${link(card.checkUrl ?? '', 'the check run')}.`] : [];
  const counts = countsOf(listedChanges(whole));
  const stop = report.stops?.at(-1);
  const leftOut = leftOutText(report);
  return {
    text: fallback(`${cardTitle(report, report.environment)} (${nameOf(report)}): ${counts.replaceAll('*', '')}.`),
    blocks: [
      section(
        `${blockingFreeze(report) ? '🧊' : removalOf(report) ? '🗑️' : '⏳'} *${cardTitle(report, mrkdwn(report.environment, 60))}*${card.mention === undefined ? '' : ` ${mentionGroup(card.mention)}`}\n${sourceLine(report, card)}\n${counts}${slackPageLink(requestPage(report), '\n')}`,
        card.id,
      ),
      ...releaseTexts(report).map((text) => context(message(text, 500))),
      ...(leftOut === undefined ? [] : [section(`❌ *Some lines are left out.* ${mrkdwn(leftOut, 2500)}`)]),
      ...overwriteBlocks(report),
      ...carriedBlocks(report),
      ...sections([...shown, ...more]),
      ...valuesHintSentences(report).map((text) =>
        context(`${message(text, 600)}${slackPageLink(diffPage(report), ' ')}`),
      ),
      ...rulingBlocks(report),
      ...guardBlocks(report),
      ...fieldWarningBlocks(report),
      ...noteBlocks(report),
      ...changedValueBlocks(report),
      ...orphanBlocks(report),
      ...unreleasedBlocks(report),
      ...(stop ? [context(`⚠️ ${stopped(stop, report)}`)] : []),
      ...(report.frozen
        ? [
            context(
              `🧊 ${message(freezeText(report.frozen), 400)} ${message(say(report.reader, ...freezeAdvice(report)), 600)}`,
            ),
          ]
        : []),
      ...hotfixTexts(report).map((text) => context(`🚑 ${mrkdwn(text, 700)}`)),
      context(approvalStatus(report)),
      context(footer(report, card)),
      ...(offersChannel(report, 'slack') ? [buttons(report, planned, card)] : []),
    ],
  };
}

const maxListed = 5;

function overwriteBlocks({ overwrites }: RunReport): ChatBlock[] {
  if (!overwrites) return [];
  const rows = overwriteTexts(overwrites, maxListed).map((text) => `• ${message(text, 400)}`);
  return sections([`⚠️ *${overwritesTitle(overwrites.length)}*`, ...rows]);
}

function carriedBlocks(report: ReadReport): ChatBlock[] {
  const texts = carriedTexts(report);
  const more = texts.length > maxListed ? ['…and more. See the check run.'] : [];
  return texts.length === 0 ? [] : [context(...texts.slice(0, maxListed).map((text) => message(text, 600)), ...more)];
}

function rulingBlocks(report: RunReport): ChatBlock[] {
  const texts = reviewTexts(report, maxListed).map((text, at) => `${at === 0 ? '' : '• '}${message(text, 400)}`);
  return texts.length === 0 ? [] : [context(texts.join('\n'))];
}

const guardBlocks = ({ warnings }: RunReport): ChatBlock[] => {
  const texts = warnings.filter(isGuardWarning).map((one) => `⚠️ In lockkeeper.yaml, ${message(one.message, 400)}`);
  return texts.length === 0 ? [] : [context(...texts.slice(0, maxListed))];
};

const fieldWarningCodes: ReadonlySet<string> = new Set(['FIELD_NOT_KEPT', 'FIELD_LEFT', 'RESOURCE_NOT_READY']);

/** What a migration risks, and what an update loses or leaves as it is, which the rows do not show. */
function fieldWarningBlocks({ warnings }: RunReport): ChatBlock[] {
  const all = [
    ...warnings.filter((one) => one.code === 'MIGRATIONS_CHANGED' || one.code === 'MIGRATION_UNORDERED'),
    ...warnings.filter((one) => fieldWarningCodes.has(one.code)),
  ].map((one) => `⚠️ ${message(one.message, 400)}`);
  const more = all.length > maxListed ? ['…and more. See the check run.'] : [];
  return all.length === 0 ? [] : [context(...all.slice(0, maxListed), ...more)];
}

function noteBlocks({ lines }: RunReport): ChatBlock[] {
  const all = lines.flatMap(({ id, notes }) => {
    const command = notes?.[setupNote];
    const ofCluster = Object.values(clusterNotes).flatMap((name) =>
      notes?.[name] === undefined ? [] : [`Line ${code(id, 40)}, ${name}: ${code(notes[name], 200)}`],
    );
    return [...(command === undefined ? [] : [`Setup of line ${code(id, 40)}: ${code(command, 200)}`]), ...ofCluster];
  });
  const more = all.length > maxListed ? ['…and more. See the check run.'] : [];
  return all.length === 0 ? [] : [context(...all.slice(0, maxListed), ...more)];
}

/** Shows the visible values that changed since the previous approval request. */
function changedValueBlocks({ approvalRequest }: RunReport): ChatBlock[] {
  const moved = approvalRequest ? changedValueTexts(approvalRequest) : [];
  const listed = moved.slice(0, maxListed).map((text) => `Changed since the previous plan: ${mrkdwn(text, 400)}`);
  const more = moved.length > maxListed ? [`…and ${moved.length - maxListed} more changed.`] : [];
  return listed.length === 0 ? [] : [context(...listed, ...more)];
}

/** The commits that the approval releases, after any rejections among them. The check run has the whole list. */
function unreleasedBlocks({ approvalRequest }: RunReport): ChatBlock[] {
  const unreleased = unreleasedText(approvalRequest);
  if (!unreleased) return [];
  const { summary, rejections, commits } = unreleased;
  const listed = (texts: readonly string[], mark: string): string[] => [
    ...texts.slice(0, maxListed).map((text) => `${mark} ${mrkdwn(text, 250)}`),
    ...(texts.length > maxListed ? ['…and more. See the check run.'] : []),
  ];
  const rejected = rejections.length === 0 ? [] : [context(listed(rejections, '⛔').join('\n'))];
  return [...rejected, context([`${mrkdwn(summary, 500)}:`, ...listed(commits, '•')].join('\n'))];
}

/** The approval count, expiry and approvers. */
function approvalStatus(report: RunReport): string {
  const { approvalRequest } = report;
  if (!approvalRequest) return 'The approval request is no longer available. See the check run.';
  const { required = 1, approvedBy = [], expiresAt } = approvalRequest;
  const by = approvedBy.length === 0 ? '' : ` (${mrkdwn(approvedBy.join(', '), 200)})`;
  const done = effectOf(report);
  const stays =
    (report.stops?.length ?? 0) === 0
      ? `nothing is ${done}`
      : removalOf(report)
        ? `nothing more is ${done}`
        : 'applied changes remain';
  const until = `Expires ${slackDate(Date.parse(expiresAt))}. Without approval, the run ends and ${stays}.`;
  if (approvalRequest.allowedBy) return `Allowed by ${mrkdwn(ruleNames(approvalRequest.allowedBy), 300)}.`;
  const missing = missingApprovalsText(approvalRequest);
  const needed = missing === undefined ? '' : ` Still needed: ${mrkdwn(missing, 500)}.`;
  return `*${approvedBy.length} of ${required}* approved${by}.${needed} ${until} Approvers: ${mrkdwn(approversText(approvalRequest), 300)}.`;
}

/** A release that waits for a window or freeze may go out while nobody watches, so its card also offers a hold. */
function holdButtons(report: RunReport): object[] {
  const { repository, environment, plan, commit, scope, kind, frozen } = report;
  if (!frozen || kind !== 'apply' || scope !== mainScope) return [];
  return [holdButton({ repository: repository.id, environment, plan: plan.name, commit })];
}

function buttons(report: RunReport, planned: readonly PlannedChange[], { asked }: OpenCard): ChatBlock {
  const value = JSON.stringify({ repository: asked.repository, run: asked.run, q: asked.q, digest: asked.digest });
  const confirm = confirmationDialog(planned);
  return actions(
    `${asked.run}:${asked.q}`,
    button({ id: buttonIds.approve, label: 'Approve', value, style: 'primary', ...(confirm ? { confirm } : {}) }),
    button({ id: buttonIds.reject, label: 'Reject', value, style: 'danger' }),
    ...holdButtons(report),
  );
}

/** The caller must escape `environment`. */
function cardTitle(report: RunReport, environment: string): string {
  const removal = removalOf(report);
  const release = report.rollback ? 'Rollback' : report.selection ? 'Partial release' : 'Release';
  if (windowTitle(report)) return `${windowTitle(report)} of ${environment}`;
  if (blockingFreeze(report)) return `${removal ?? release} approved, but ${environment} is frozen`;
  if (report.rollback) return `Approval required to roll back ${environment}`;
  if (report.selection) return `Approval required for a partial release in ${environment}`;
  if (report.undoes !== undefined)
    return `Approval required to undo run ${mrkdwn(report.undoes.slice(0, 12))} in ${environment}`;
  return removal === undefined
    ? `Approval required in ${environment}`
    : `Approval required to ${removal.toLowerCase()} in ${environment}`;
}

/** Explains why the previously approved plan stopped. */
const stopped = (stop: PlanStale, report: RunReport): string =>
  stop.replanned === report.approvalRequest?.digest
    ? `${stalePlanText(stop, report)}. A new approval is required.`
    : message(stopText(stop, report.round, resourceLabelsOf(report)), 600);

/** Names the orphans, so that approvers do not assume the apply deletes them. */
function orphanBlocks(report: RunReport): ChatBlock[] {
  const names = orphanNames(report);
  const more = names.length > maxListed ? ` and ${names.length - maxListed} more` : '';
  const listed = names.slice(0, maxListed).map((label) => code(label));
  return names.length === 0 ? [] : [context(`No longer in the plan, kept until pruned: ${listed.join(', ')}${more}.`)];
}
