import type { RunReport } from '../../model/run/report.ts';
import { mainScope } from '../../plan/scope.ts';
import type { ChatBlock, ChatMessage } from '../../ports/chat.ts';
import { blockingFreeze, offersChannel, windowTitle } from '../text/approval/approval-text.ts';
import { onlyDifference } from '../text/approval/review-text.ts';
import { countsOf, isHidden } from '../text/change-rows.ts';
import { planUrl } from '../text/console-page.ts';
import { plain } from '../text/escape.ts';
import { countOf } from '../text/group-changes.ts';
import { count } from '../text/labels.ts';
import { isDestructive, listedChanges, type PlannedChange } from '../text/planned-changes.ts';
import { removalOf } from '../text/run/outcome.ts';
import { readIn, type ShownReport } from '../text/shown-report.ts';
import { briefView, maxChanges } from '../view/brief-view.ts';
import { plainText } from '../view/plain-view.ts';
import { forecastSections } from '../view/schema-sections.ts';
import { countFrom, type Rows } from '../view/shorten.ts';
import { actions, type Button, button, context, limits, section, sections } from './block-kit.ts';
import { holdButton } from './hold-notice.ts';
import { withIncludeButton } from './include-button.ts';
import { clipEscaped, link, mentionGroup, mrkdwn } from './mrkdwn.ts';
import { slackRows } from './rows.ts';
import { type CardContext, fallback, nameOf, slack, sourceLine, viewRows } from './slack-view.ts';

const maxNameLength = 120;

/** Repeats the first loss of data, unless deleted resources take the dialog's room. */
function confirmationOf(report: ShownReport, planned: readonly PlannedChange[]): Button['confirm'] {
  const losses = forecastSections(report, plainText).find(({ name }) => name === 'losses');
  const [first] = losses?.kind === 'list' ? losses.items : [];
  if (!losses || !first) return confirmationDialog(planned, ' This cannot be undone.');
  const more = countFrom(losses, 1);
  const text = `${losses.title}: ${plain(first.text, maxNameLength)}${more > 0 ? ` (and ${more} more)` : ''}. This cannot be undone.`;
  return (
    confirmationDialog(planned, ' Migrations lose data too. This cannot be undone.') ?? {
      title: 'Lose data?',
      text,
      yes: 'Approve',
      no: 'Cancel',
    }
  );
}

/** The dialog shown before approving destructive changes. Lists as many resources as fit. */
function confirmationDialog(planned: readonly PlannedChange[], end: string): Button['confirm'] {
  const destructive = planned.filter(({ type }) => isDestructive(type));
  if (destructive.length === 0) return undefined;
  const replaced = countOf(destructive.filter(({ type }) => type === 'replace'));
  const verb =
    replaced === 0
      ? 'Deletes'
      : replaced === countOf(destructive)
        ? 'Deletes and recreates without data:'
        : `Deletes (and recreates ${replaced} without data):`;
  const named: string[] = [];
  let text = '';
  for (const { label, line, needsLine } of destructive) {
    named.push(`${plain(label, maxNameLength)}${needsLine ? ` (line ${plain(line, 40)})` : ''}`);
    const left = countOf(destructive.slice(named.length));
    const next = `${verb} ${named.join(', ')}${left > 0 ? ` and ${left} more (see the plan)` : ''}.${end}`;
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

/** Renders an open approval request: what is at stake, the link to the plan with the buttons, and then the other changes. Deterministic. */
export function openCard(whole: ShownReport, card: OpenCard): ChatMessage {
  const { report, buttons: including } = withIncludeButton(readIn('slack', { ...whole, checkUrl: card.checkUrl }));
  const planned = listedChanges(onlyDifference(whole));
  // The plan has the hints on values, and an unmanaged resource is no part of the decision.
  const view = briefView(report, slack, slackRows).filter(({ name }) => name !== 'values' && name !== 'unmanaged');
  const { shown, omitted } = viewRows(report, view, 'See the plan.');
  const at = shown.findIndex(({ section }) => section.name === 'request');
  const packed = (parts: readonly Rows[]): ChatBlock[] => sections(parts.flatMap(({ rows }) => rows));
  const url = planUrl(report);
  const decision = [...(url ? [`*${link(url, 'Review the plan')}*`] : []), ...(shown[at]?.rows ?? [])].join(' · ');
  const left = [...(planned.some(({ fields }) => fields.some(isHidden)) ? ['some values'] : []), ...omitted];
  const counts = countsOf(listedChanges(whole), slackRows);
  const isComplete = planned.length <= maxChanges && !report.approvalRequest?.difference;
  const glyph = blockingFreeze(report) ? '🧊' : removalOf(report) ? '🗑️' : '⏳';
  const mention = card.mention === undefined ? '' : ` ${mentionGroup(card.mention)}`;
  return {
    text: fallback(`${cardTitle(report, report.environment)} (${nameOf(report)}): ${counts.replaceAll('*', '')}.`),
    blocks: [
      section(
        `${glyph} *${cardTitle(report, mrkdwn(report.environment, 60))}*${mention}\n${originLine(report, card)}${isComplete && planned.length > 0 ? '' : `\n${counts}`}`,
        card.id,
      ),
      ...packed(shown.slice(0, Math.max(at, 0))),
      ...(decision === '' ? [] : [section(clipEscaped(decision, limits.sectionText))]),
      ...(offersChannel(report, 'slack') ? [buttons(report, planned, card, including)] : []),
      ...packed(shown.slice(at + 1)),
      ...(left.length > 0 ? [context(`Not shown here: ${left.join(', ')}.`)] : []),
    ],
  };
}

/** Says only what the view's row about the release does not. */
function originLine(report: RunReport, card: OpenCard): string {
  const { commit, commits, rollback } = report;
  const { asker, repositoryUrl } = card;
  const named = commits?.[commit];
  if (!named) return sourceLine(report, card);
  const pull = report.pullRequest ?? (rollback ? undefined : named.pullRequest);
  const [path, suffix] = pull === undefined ? [`commit/${commit}`, ''] : [`pull/${pull}`, ` #${pull}`];
  const name = link(`${repositoryUrl}/${path}`, `${plain(nameOf(report), 200)}${suffix}`);
  return asker === undefined || (asker === named.author && !rollback)
    ? name
    : `${name}, requested by ${mrkdwn(asker, 60)}`;
}

/** A release that waits for a window or freeze may go out while nobody watches, so its card also offers a hold. */
function holdButtons(report: RunReport): object[] {
  const { repository, environment, plan, commit, scope, kind, frozen } = report;
  if (!frozen || kind !== 'apply' || scope !== mainScope) return [];
  return [holdButton({ repository: repository.id, environment, plan: plan.name, commit })];
}

function buttons(
  report: RunReport,
  planned: readonly PlannedChange[],
  { asked }: OpenCard,
  more: readonly object[],
): ChatBlock {
  const value = JSON.stringify({ repository: asked.repository, run: asked.run, q: asked.q, digest: asked.digest });
  const confirm = confirmationOf(report, planned);
  return actions(
    `${asked.run}:${asked.q}`,
    button({ id: buttonIds.approve, label: 'Approve', value, style: 'primary', ...(confirm ? { confirm } : {}) }),
    button({ id: buttonIds.reject, label: 'Reject', value, style: 'danger' }),
    ...more,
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
