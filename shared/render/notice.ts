/** What a chat notification says, whatever the service. */

import { hintSentences } from '../advice/sentences.ts';
import type { RunReport } from '../model/run/report.ts';
import { type DriftNotice, driftSummary } from './drift-notice.ts';
import { plain } from './text/escape.ts';
import { count } from './text/labels.ts';
import { outcomeOf, releasedText } from './text/run/outcome.ts';
import { type ReadReport, readIn, type ShownReport } from './text/shown-report.ts';
import { type Parts, plainItems } from './view/plain-view.ts';
import { omissionsText, shortenView, titledRows } from './view/shorten.ts';

/** Masked text without markup. All of it is untrusted, and each format escapes it. */
export interface Notice {
  readonly title: string;
  readonly rows: readonly string[];
  /** Small print that identifies the run. */
  readonly footer: string;
}

/** These keep a message within every service's limits, even if each character has to be escaped. */
export const noticeLimits = { title: 200, row: 300, rows: 12 } as const;

const maxListed = 5;
type Subject = Pick<RunReport, 'repository' | 'environment' | 'commit' | 'pullRequest'> & {
  readonly run?: string | undefined;
  readonly plan: string;
};

function noticeOf(glyph: string, subject: Subject, rows: readonly string[], by?: string): Notice {
  const { repository, environment, plan, pullRequest, commit, run } = subject;
  const place = [environment, plan !== 'main' && `plan ${plan}`, pullRequest && `pull request ${pullRequest}`];
  const footer = [`Commit ${commit.slice(0, 7)}`, run && `run ${run.slice(0, 12)}`, by && `started by ${by}`];
  return {
    title: plain(
      `${glyph} ${repository.owner}/${repository.name}: ${place.filter(Boolean).join(', ')}`,
      noticeLimits.title,
    ),
    rows: rows.slice(0, noticeLimits.rows).map((row) => plain(row, noticeLimits.row)),
    footer: plain(footer.filter(Boolean).join(' · '), noticeLimits.row),
  };
}

/** Describes a run that waits for approval or has ended. @param by who started it. */
export function runNotice(report: ShownReport, by: string | undefined): Notice {
  const { glyph, title } = outcomeOf(report);
  const isReleased = report.status === 'complete' && !report.rollback;
  // The title and the note on what is left out take two rows.
  const rows = viewRows(readIn('notification', report), noticeLimits.rows - 2);
  return noticeOf(
    glyph,
    { ...report, plan: report.plan.name },
    [isReleased ? `Released: ${releasedText(report)}` : title, ...rows],
    by,
  );
}

const maxItemRows = 5;

/** Starts a new row before a sentence that would not fit, so that no command is cut. */
function itemRows(parts: Parts): string {
  const rows: string[] = [];
  for (const part of parts.filter(Boolean)) {
    const joined = `${rows.at(-1)} ${part}`;
    // The first row may also get the section's title.
    if (rows.length > 1 && joined.length <= noticeLimits.row) rows.splice(-1, 1, joined);
    else rows.push(part);
  }
  return rows.slice(0, maxItemRows).join('\n');
}

/** A receiver is outside the repository's access rules, so it gets no values. */
function viewRows(report: ReadReport, total: number): string[] {
  const all = plainItems(report).flatMap(({ section, items }) => {
    if (section.kind === 'manual') return { section, rows: items.map(([, ...advice]) => itemRows(advice)) };
    // As one item, so that the way to decide does not wait for every other section to get a row.
    if (section.kind === 'request') return { section, rows: [items.map(itemRows).join('\n')] };
    return section.hasValues ? [] : { section, rows: items.map(itemRows) };
  });
  const shown = shortenView(all, { total, cost: (item) => item.split('\n').length, most: () => maxListed });
  return [...titledRows(shown).flatMap((item) => item.split('\n')), ...omissionsText(all, shown)];
}

function firstOf(rows: readonly string[], noun: string): string[] {
  const more = rows.length - maxListed;
  return [...rows.slice(0, maxListed), ...(more > 0 ? [`and ${count(more, noun)}`] : [])];
}

/** Describes a line that waits for a person. */
export function waitNotice(report: ShownReport, line: string, by: string | undefined): Notice {
  const { lines, reader } = readIn('notification', report);
  const { problem } = lines.find(({ id }) => id === line) ?? {};
  // One sentence a row, so that no command is cut.
  const advice = problem ? hintSentences(problem, { ...reader, line }).map(({ text }) => text) : [];
  const rows = [`Waiting for a person: line ${line}`, problem?.message ?? [], advice].flat();
  return noticeOf('✋', { ...report, plan: report.plan.name }, rows, by);
}

/** Describes a CI job whose failure no run reports. */
export const jobNotice = (subject: Subject, title: string, messages: readonly string[]): Notice =>
  noticeOf('❌', subject, [title, ...firstOf(messages, 'more error')]);

export const driftNotice = (drift: DriftNotice): Notice =>
  noticeOf('🔀', drift.findings, driftSummary(drift, noticeLimits.rows));

export const testNotice = ({ owner, name }: Pick<Subject['repository'], 'owner' | 'name'>): Notice => ({
  title: plain(`🔔 ${owner}/${name}: test`, noticeLimits.title),
  rows: ['Notifications from Lockkeeper reach this channel.'],
  footer: 'Sent by lockkeeper doctor',
});
