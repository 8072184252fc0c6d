import type { Channel } from '../advice/reader.ts';
import { say } from '../advice/sentences.ts';
import { isAbsorbable } from '../model/op/resource.ts';
import type { ChatMessage } from '../ports/chat.ts';
import type { Findings, LineFinding } from '../store/scans/findings.ts';
import { driftedLabels, driftedText } from './dashboard/row-text.ts';
import { type AdvisedDrift, type NoticeTarget, type Remedy, stepsToKeep, stepsToRevert } from './drift-advice.ts';
import type { Comment } from './github/comment.ts';
import { context, section } from './slack/block-kit.ts';
import { code as slackCode, message as slackMessage } from './slack/mrkdwn.ts';
import { dashboardPage, pageLink } from './text/console-page.ts';
import { code, message, plain } from './text/escape.ts';
import { countOf, type Grouping, groupEqual } from './text/group-changes.ts';
import { count } from './text/labels.ts';

/** Formats untrusted text as code. */
type Code = (text: string, longest?: number) => string;

const maxResources = 10;

const maxPaths = 5;

/** A scan's drift that has not been reported yet. */
export interface DriftNotice {
  readonly findings: Findings;
  /** The lines with new drift. */
  readonly lines: readonly LineFinding[];
  /** By fingerprint. Drift that no apply reverts has no entry. */
  readonly remedies: ReadonlyMap<string, Remedy>;
  readonly at: NoticeTarget;
}

interface NewDrift extends AdvisedDrift {
  readonly label: string;
  readonly what: string;
  readonly paths: readonly string[];
  readonly count?: number;
}

/** Omits values, because a notice reaches users who may not be allowed to see them. */
function findNewDrift({ lines, remedies }: DriftNotice): NewDrift[] {
  return lines.flatMap(({ id, resources, news = [], stack }) => {
    const isNew = new Set(news);
    const found = resources.flatMap(
      ({ label, drifted, cause, fingerprint, change, pending, stays, hasParts = false }): NewDrift[] => {
        if (!drifted || fingerprint === undefined || !isNew.has(fingerprint)) return [];
        // A pending change has the plan's fields, and its label can name a former address.
        const record =
          hasParts && pending
            ? stack?.toolScan?.records.find(({ address }) => label === address || label.startsWith(`${address} (`))
            : undefined;
        const paths = drifted === 'changed' ? (record?.attributes ?? change?.fields ?? []).map(({ path }) => path) : [];
        const remedy = remedies.get(fingerprint);
        const isMissing = drifted === 'missing';
        const what = driftedText(isMissing ? 'gone' : drifted, cause);
        const absorbs = change?.fields.some(isAbsorbable) ?? false;
        const advised = {
          line: id,
          isStack: stack !== undefined,
          inCluster: stack?.toolScan?.engine === 'kubernetes',
          isMissing,
          hasParts,
          absorbs,
          remedy,
        };
        return [{ ...advised, stays: stays !== undefined || remedy === undefined, label, what, paths }];
      },
    );
    return stack ? groupEqual(found, equalDrift) : found;
  });
}

const equalDrift: Grouping<NewDrift> = {
  labelOf: ({ label }) => label,
  keyOf: ({ what, paths, hasParts, stays, remedy = '' }) => [what, paths, hasParts, stays, remedy],
  isDestructive: ({ what }) => what === driftedLabels.gone,
  relabel: (one, label) => ({ ...one, label }),
};

const listed = (news: readonly NewDrift[], as: Code, most = maxResources): string[] => [
  ...news.slice(0, most).map(({ line, label, what, paths }) => {
    const named = paths.slice(0, maxPaths).map((path) => as(path, 60));
    const more = paths.length > maxPaths ? ` and ${paths.length - maxPaths} more` : '';
    return `${as(label, 100)} (line ${as(line)}): ${what}${named.length === 0 ? '' : `: ${named.join(', ')}${more}`}`;
  }),
  ...(news.length > most ? [`and ${count(countOf(news.slice(most)), 'more resource')}`] : []),
];

/** Also counts earlier drift, so that readers do not assume it was resolved. */
function headline({ plan, environment, lines }: Findings, news: readonly NewDrift[], as: Code): string {
  const known =
    lines.flatMap(({ resources }) => resources).filter(({ drifted }) => drifted !== undefined).length - countOf(news);
  const earlierNote = known <= 0 ? '' : `, plus ${known} reported earlier`;
  return `New drift in ${as(environment)}${plan === 'main' ? '' : ` (plan ${as(plan)})`}: ${count(countOf(news), 'resource')}${earlierNote}`;
}

/** The headline, the resources and how to revert them, in at most `maxRows` rows without markup. */
export function driftSummary(drift: DriftNotice, maxRows: number): string[] {
  const news = findNewDrift(drift);
  const steps = stepsToRevert(news).map((advice) => say(drift.at.reader, ...advice));
  return [headline(drift.findings, news, plain), ...listed(news, plain, maxRows - steps.length - 2), ...steps];
}

const maxStepsLength = 2500;

const nextStepsText = (news: readonly NewDrift[], { reader }: NoticeTarget, channel: Channel): string =>
  say({ ...reader, channel }, ...stepsToRevert(news).flat(), ...stepsToKeep(news));

/** Renders one comment for all new drift in a scan. */
export function renderDriftNotice(drift: DriftNotice): Comment {
  const { findings, at } = drift;
  const news = findNewDrift(drift);
  // Lets a retried step find its comment instead of posting a duplicate.
  const marker = `<!-- lockkeeper drift: ${findings.run} -->`;
  const rows = listed(news, code).map((row) => `- ${row}`);
  const foot = `<sub>Commit ${code(findings.commit.slice(0, 7))} · scan ${code(findings.run, 40)}${pageLink(dashboardPage(at.dashboardUrl), ' · ')}</sub>`;
  const body = `${marker}\n🔀 ${headline(findings, news, code)}.\n\n${rows.join('\n')}\n\n${message(nextStepsText(news, at, 'dashboard'), maxStepsLength)}\n\n${foot}\n`;
  return { marker, body };
}

/** Renders the drift notice for Slack. @param id the block id used to find the message again. */
export function slackDriftNotice(id: string, drift: DriftNotice): ChatMessage {
  const { findings, at } = drift;
  const news = findNewDrift(drift);
  const { owner, name } = findings.repository;
  const head = `🔀 ${headline(findings, news, slackCode)} of ${slackCode(`${owner}/${name}`, 140)}`;
  const text = [head, ...listed(news, slackCode).map((row) => `• ${row}`)].join('\n');
  const steps = slackMessage(nextStepsText(news, at, 'slack'), maxStepsLength);
  return { text: head, blocks: [section(text, id), context(steps)] };
}
