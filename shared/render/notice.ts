/** What a chat notification says, whatever the service. */

import { hintSentences } from '../advice/problem.ts';
import type { RunReport } from '../model/run/report.ts';
import { formatUtc } from '../time/timestamps.ts';
import { type DriftNotice, driftSummary } from './drift-notice.ts';
import { plain } from './text/escape.ts';
import { count } from './text/labels.ts';
import { failedLines, isProblemOf, outcomeOf } from './text/outcome.ts';
import { overwritesTitle, overwriteTexts } from './text/overwrite-text.ts';
import { readIn, type ShownReport } from './text/shown-report.ts';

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
/** Leaves room for the commits. */
const maxOverwrites = 2;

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
export function runNotice(report: RunReport, by: string | undefined): Notice {
  const { glyph, title } = outcomeOf(report);
  const isReleased = report.status === 'complete' && !report.rollback;
  const rows = [isReleased ? `Released: ${title}` : title, ...requestRows(report), ...resultRows(report)];
  return noticeOf(glyph, { ...report, plan: report.plan.name }, rows, by);
}

function requestRows({ status, approvalRequest, overwrites }: RunReport): string[] {
  if (status !== 'awaiting' || !approvalRequest) return [];
  const { digest, expiresAt, required = 1, unreleased } = approvalRequest;
  const commits = (unreleased?.commits ?? []).map(({ sha, subject }) => `${sha.slice(0, 7)} ${subject}`);
  return [
    `Plan ${digest.slice(0, 12)} needs ${count(required, 'approval')} by ${formatUtc(Date.parse(expiresAt))}.`,
    ...(overwrites ? [`⚠️ ${overwritesTitle(overwrites.length)}:`, ...overwriteTexts(overwrites, maxOverwrites)] : []),
    ...firstOf(commits, 'more commit', unreleased?.omitted),
  ];
}

function resultRows(report: RunReport): string[] {
  const { status, problem, decisions = [] } = report;
  if (status === 'awaiting') return [];
  const failed = status === 'complete' ? [] : failedLines(report);
  const verdict = status === 'rejected' ? 'reject' : 'approve';
  const people = decisions.filter((one) => one.verdict === verdict);
  const names = people.map(({ person, reason }) => (reason ? `${person} (${reason})` : person)).join(', ');
  const isExplained = status === 'rejected' || (problem && failed.some((line) => isProblemOf(line, problem)));
  return [
    ...(problem && !isExplained ? [problem.message] : []),
    ...firstOf(
      failed.map((line) => `${line.id}: ${line.problem?.message ?? line.status}`),
      'more line',
    ),
    ...(names === '' ? [] : [`${verdict === 'reject' ? 'Rejected' : 'Approved'} by ${names}`]),
  ];
}

function firstOf(rows: readonly string[], noun: string, omitted = 0): string[] {
  const more = Math.max(0, rows.length - maxListed) + omitted;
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
