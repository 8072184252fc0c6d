/** What a rollback takes back and what stays. Plain text: escape it for display. */

import type { Advice, Step } from '../../../errors/advice.ts';
import { rollbackStep } from '../../../model/run/advice/run-steps.ts';
import {
  isWholeLine,
  type ReportedRollback,
  type Stay,
  type StayingLine,
  stayNote,
} from '../../../model/run/purpose/rollback.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { commitName } from '../commit-text.ts';
import { plain } from '../escape.ts';
import { isOutput } from '../group-changes.ts';
import { count } from '../labels.ts';
import type { ShownReport } from '../shown-report.ts';
import { isToolLine } from '../values-hint.ts';
import { holdAdvice, targetTexts } from './rollback-context.ts';
import { lossItems } from './rollback-losses.ts';

const [maxLines, maxStays] = [10, 12];

const [headLength, tailLength] = [25, 55];

/** Cuts the middle, because the end of a label or path is what distinguishes it from its neighbors. */
function shortName(name: string): string {
  const characters = [...plain(name)];
  const excess = characters.length - headLength - tailLength;
  return (excess > 0 ? characters.toSpliced(headLength, excess, '…') : characters).join('');
}

const list = (names: readonly string[], more = 0): string =>
  `${names.map((name) => shortName(name).replaceAll('`', "'")).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;

const lineList = (ids: readonly string[]): string => list(ids.slice(0, maxLines), ids.length - maxLines);

const reasons: Readonly<Record<Stay['reason'], (line: string, subjects: string) => string>> = {
  destructive: (line, subjects) => `${line}, because going back would ${subjects}`,
  'forward-only': (line, files) => `${line}, which does not run in a rollback${files && `. Still applied: ${files}`}`,
  'needs-outputs': (line, outputs) => `${line}, because it needs the earlier value of ${outputs}`,
  excluded: (line) => `${line}, which is excluded`,
  added: (line, subjects) => `what ${line} added in another release (${subjects})`,
  accepted: (line) =>
    `all of ${line}, because a hand edit of it is accepted. Until that ends, a fix does not change it either`,
  unfinished: (line, files) =>
    `${line}, which does not run in a rollback. Its last run did not succeed, so check what it left${files && `. May be partly applied: ${files}`}`,
  'newer-outputs': (line, outputs) =>
    `the newer value of ${outputs}, which ${line} still uses. For the earlier one, include the line that gives it`,
};

/** For example `db, which is excluded`. */
export const stayReason = ({ line, reason, subjects, more }: StayingLine): string =>
  reasons[reason](plain(line), list(subjects, more));

function stayText(stay: StayingLine): string {
  const { loses, usedBy } = stay;
  const risk = loses ? ` Check that it works with the earlier ${lineList(loses)}.` : '';
  const build = usedBy
    ? ` If it builds what ${lineList(usedBy)} deploys, that code does not go back until you include it.`
    : '';
  return `Stays: ${stayReason(stay)}.${risk}${build}`;
}

/** Empty for any other run. */
export const rollbackAdvice = (report: ShownReport): Advice[] => rollbackItems(report).map((item) => [item]);

function rollbackItems(report: ShownReport): Advice {
  const { rollback, environment, lines, status, isBrief } = report;
  if (!rollback) return [];
  const { from, to, stays, include, reason, follows } = rollback;
  const [live, earlier] = [from, to].map(({ commit }) => commitName(commit, report.commits));
  const heading = isBrief
    ? `From ${live} back to ${earlier}.`
    : `Rollback of ${environment} from ${live} to ${earlier}.`;
  const further = follows
    ? [`${environment} was already rolled back from ${commitName(follows, report.commits)}. This goes further back.`]
    : [];
  const why = reason ? [`Reason: ${plain(reason)}`] : [];
  if (lines.length === 0) return [...further, heading, ...why, ...holdAdvice(report, rollback)];
  const done = lines.filter((line) => line.status === 'applied' || line.earlier);
  const isOpen = status === 'awaiting' || status === 'partial' || (status === 'complete' && report.kind === 'plan');
  const open = lines.filter(
    (line) =>
      isOpen &&
      !['applied', 'unchanged'].includes(line.status) &&
      !stays.some((stay) => stay.line === line.id && isWholeLine(stay)),
  );
  // A stack that is not planned yet may turn out to stay, and so may the lines that wait for it.
  const later = new Set<string>();
  for (const line of open)
    if (line.status === 'pending' && (isToolLine(line) || later.has(line.waitingOn ?? ''))) later.add(line.id);
  const due = open.filter(({ id }) => !later.has(id));
  // The list of changes then says what goes back.
  const isSimple = stays.length + done.length === 0 && open.every(({ status }) => status !== 'pending');
  const created = [...done, ...due]
    .filter((line) => isToolLine(line))
    .flatMap(({ changes }) => changes.filter((change) => change.kind === 'create' && !isOutput(change)))
    .map(({ label }) => label);
  const others = stays.filter(({ reason }) => reason !== 'destructive');
  return [
    ...further,
    ...lossItems(report),
    [
      heading,
      ...(done.length > 0 ? [`Went back: ${lineList(done.map(({ id }) => id))}.`] : []),
      ...(due.length > 0 && !(isBrief && isSimple) ? [`Goes back: ${lineList(due.map(({ id }) => id))}.`] : []),
      ...(later.size > 0 ? [`Planned after that, and may stay: ${lineList([...later])}.`] : []),
      ...(status === 'complete' && done.length + open.length === 0 ? ['Nothing is left to take back.'] : []),
    ].join(' '),
    ...why,
    ...targetTexts(report, rollback),
    ...(created.length > 0 ? [`Created anew, without any earlier data: ${lineList(created)}.`] : []),
    ...(include ? [`Named with --include, and so allowed to delete or run: ${lineList(include)}.`] : []),
    ...others.slice(0, maxStays).map(stayText),
    ...(others.length > maxStays ? [`Also staying: ${lineList(others.slice(maxStays).map(({ line }) => line))}.`] : []),
    ...ranFirstSteps(report, rollback),
    ...(stays.some(({ reason }) => reason === 'accepted') ? [overwriteStep(report, rollback)] : []),
    ...holdAdvice(report, rollback),
  ];
}

function overwriteStep(report: RunReport, rollback: ReportedRollback): Step {
  const step = rollbackStep(report, rollback.to.commit, rollback);
  return { ...step, flags: { ...step.flags, reconcile: true }, to: 'overwrite every hand edit' };
}

function ranFirstSteps(report: RunReport, rollback: ReportedRollback): Step[] {
  const { to, ranFirst } = rollback;
  if (!ranFirst) return [];
  const exclude = (rollback.exclude ?? []).filter((id) => !ranFirst.includes(id));
  const step = rollbackStep(report, to.commit, { ...rollback, include: ranFirst, exclude });
  const when = `${lineList(ranFirst)} ran before a line that it depends on went back. If that line builds the code`;
  return [{ ...step, when, to: 'deploy it' }];
}

/** The title of a rollback that has finished. @param done counts what it changed. */
export function rolledBackTitle({ lines, commit }: RunReport, done = 'nothing changed'): string {
  const staying = lines.filter(({ notes }) => notes?.[stayNote]).length;
  return `Rolled back to ${commit.slice(0, 7)}: ${done}${staying === 0 ? '' : `, ${count(staying, 'line')} left out`}`;
}
