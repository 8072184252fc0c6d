import { type CommandContext, completeCommand } from '../model/run/complete-commands.ts';
import { partPaths } from '../model/scan/undeclared-parts.ts';
import type { ChatMessage } from '../ports/chat.ts';
import type { Findings, LineFinding } from '../store/scans/findings.ts';
import { driftedLabels, partsAdvice } from './dashboard/row-text.ts';
import { context, section } from './slack/block-kit.ts';
import { code as slackCode } from './slack/mrkdwn.ts';
import { code, plain } from './text/escape.ts';
import { countOf, type Grouping, groupEqual } from './text/group-changes.ts';
import { count } from './text/labels.ts';

const maxResources = 10;

const maxPaths = 5;

interface NewDrift {
  readonly line: string;
  readonly label: string;
  readonly what: string;
  readonly paths: readonly string[];
  readonly hasParts: boolean;
  /** The dashboard checkbox that reverts the drift. Undefined if it is only a hand-made policy, rule or setting that no resource declares. */
  readonly box: 'repair' | 'apply' | undefined;
  readonly count?: number;
}

/** Drift that has not been reported yet. Omits values, because a notice reaches users who may not be allowed to see them. */
function findNewDrift(lines: readonly LineFinding[]): NewDrift[] {
  return lines.flatMap(({ id, resources, news = [], stack }) => {
    const isNew = new Set(news);
    const found = resources.flatMap(
      ({ label, drifted, fingerprint, change, pending, hasParts = false }): NewDrift[] => {
        if (!drifted || fingerprint === undefined || !isNew.has(fingerprint)) return [];
        // A pending change has the plan's fields, and its label can name a former address.
        const record =
          hasParts && pending
            ? stack?.toolScan?.records.find(({ address }) => label === address || label.startsWith(`${address} (`))
            : undefined;
        const paths = drifted === 'changed' ? (record?.attributes ?? change?.fields ?? []).map(({ path }) => path) : [];
        const parts = partPaths(stack?.toolScan, record?.address ?? label);
        const isPartsOnly = hasParts && paths.every((path) => parts.includes(path));
        const box = isPartsOnly ? undefined : pending ? 'apply' : 'repair';
        return [
          { line: id, label, what: driftedLabels[drifted === 'missing' ? 'gone' : drifted], paths, hasParts, box },
        ];
      },
    );
    return stack ? groupEqual(found, equalDrift) : found;
  });
}

const equalDrift: Grouping<NewDrift> = {
  labelOf: ({ label }) => label,
  keyOf: ({ what, paths, hasParts, box = '' }) => [what, paths, hasParts, box],
  isDestructive: ({ what }) => what === driftedLabels.gone,
  relabel: (one, label) => ({ ...one, label }),
};

type Code = (text: string, longest?: number) => string;

const listed = (news: readonly NewDrift[], as: Code): string[] => [
  ...news.slice(0, maxResources).map(({ line, label, what, paths }) => {
    const named = paths.slice(0, maxPaths).map((path) => as(path, 60));
    const more = paths.length > maxPaths ? ` and ${paths.length - maxPaths} more` : '';
    return `${as(label, 100)} (line ${as(line)}): ${what}${named.length === 0 ? '' : `: ${named.join(', ')}${more}`}`;
  }),
  ...(news.length > maxResources ? [`and ${count(countOf(news.slice(maxResources)), 'more resource')}`] : []),
];

/** Also counts earlier drift, so that readers do not assume it was resolved. */
function headline({ plan, environment, lines }: Findings, news: readonly NewDrift[], as: Code): string {
  const known =
    lines.flatMap(({ resources }) => resources).filter(({ drifted }) => drifted !== undefined).length - countOf(news);
  const earlierNote = known <= 0 ? '' : `, plus ${known} reported earlier`;
  return `New drift in ${as(environment)}${plan === 'main' ? '' : ` (plan ${as(plan)})`}: ${count(countOf(news), 'resource')}${earlierNote}`;
}

/** The headline and the resources, without markup. */
export function driftSummary(findings: Findings, lines: readonly LineFinding[]): string[] {
  const news = findNewDrift(lines);
  return [headline(findings, news, plain), ...listed(news, plain)];
}

/** The installation and the plan file, for suggested commands. */
type NoticeTarget = Pick<CommandContext, 'installation' | 'plan' | 'planName'>;

/** Suggests absorb or accept, which both refuse a missing resource. A stack's drift has to be absorbed in its own source files. */
function keepStepsText(
  { environment, repository }: Findings,
  news: readonly LineFinding[],
  at: NoticeTarget,
  as: Code,
): string {
  if (news.every((line) => line.stack)) return 'To keep it, update the stack’s source files.';
  const lines = news.filter(
    (line) => !line.stack && line.resources.some(({ drifted }) => drifted && drifted !== 'missing'),
  );
  if (lines.length === 0) return 'If a missing resource is no longer needed, remove it from the plan file.';
  const line = lines[0]?.id;
  const others = lines.length > 1 ? ' Do the same for the other lines.' : '';
  const typed = (words: string) =>
    as(completeCommand(`lockkeeper ${words}`, { ...at, environment, branch: repository.defaultBranch, line }), 600);
  return `To copy it into the plan file, run ${typed('drift absorb <line>')}. To allow it temporarily, run ${typed('drift accept <line> --until 7d --reason "why"')}.${others}`;
}

const revertSteps = {
  repair: 'To revert the drift, select **Repair** on the dashboard.',
  apply: 'Where a resource also has a pending change, **Apply** on the dashboard releases it and overwrites the drift.',
};

function nextStepsText(findings: Findings, lines: readonly LineFinding[], at: NoticeTarget, as: Code): string {
  const news = findNewDrift(lines);
  const steps = Object.entries(revertSteps).flatMap(([box, text]) => (news.some((one) => one.box === box) ? text : []));
  if (steps.length > 0) steps.push(keepStepsText(findings, lines, at, as));
  if (news.some(({ hasParts }) => hasParts)) steps.push(partsAdvice);
  return steps.join(' ');
}

/** Lets a retried step find its comment instead of posting a duplicate. */
const driftNoticeMarker = (run: string): string => `<!-- lockkeeper drift: ${run} -->`;

/** Renders one comment for all new drift in a scan. */
export function renderDriftNotice(
  findings: Findings,
  lines: readonly LineFinding[],
  at: NoticeTarget = {},
): { readonly marker: string; readonly body: string } {
  const news = findNewDrift(lines);
  const marker = driftNoticeMarker(findings.run);
  const rows = listed(news, code).map((row) => `- ${row}`);
  const foot = `<sub>Commit ${code(findings.commit.slice(0, 7))} · scan ${code(findings.run, 40)}</sub>`;
  const body = `${marker}\n🔀 ${headline(findings, news, code)}.\n\n${rows.join('\n')}\n\n${nextStepsText(findings, lines, at, code)}\n\n${foot}\n`;
  return { marker, body };
}

/** Renders the drift notice for Slack. @param id the block id used to find the message again. */
export function slackDriftNotice(
  id: string,
  findings: Findings,
  lines: readonly LineFinding[],
  at: NoticeTarget = {},
): ChatMessage {
  const news = findNewDrift(lines);
  const { owner, name } = findings.repository;
  const head = `🔀 ${headline(findings, news, slackCode)} of ${slackCode(`${owner}/${name}`, 140)}`;
  const text = [head, ...listed(news, slackCode).map((row) => `• ${row}`)].join('\n');
  const steps = nextStepsText(findings, lines, at, slackCode);
  return { text: head, blocks: [section(text, id), context(steps.replaceAll('**', '*'))] };
}
