import { commandOf } from '../../advice/command.ts';
import { anyReader, type Reader } from '../../advice/reader.ts';
import { driftMessage, readerOfRunProblem } from '../../advice/report.ts';
import { say, sentencesOf } from '../../advice/sentences.ts';
import { topicOfReport } from '../../advice/topic.ts';
import { type Advice, adviceFrom } from '../../errors/advice.ts';
import { everyProblem } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { isReadOnly, isRemoval } from '../../model/run/run-kind.ts';
import { decisionTexts, resourceLabelsOf, shortDigest, stopText } from '../text/approval-text.ts';
import { plain } from '../text/escape.ts';
import { groupDrift } from '../text/group-changes.ts';
import {
  count,
  driftLabels,
  formatUtc,
  lineStyle,
  lineType,
  standaloneDriftMessage,
  undoStep,
} from '../text/labels.ts';
import { instructionLines } from '../text/manual-steps.ts';
import { acceptsConfirmation, isProblemOf, outcomeOf, removalOf } from '../text/outcome.ts';
import { overwritesTitle, overwriteTexts } from '../text/overwrite-text.ts';
import { previewText } from '../text/preview-state.ts';
import { releaseTexts } from '../text/promotion.ts';
import { carriedTexts, onlyDifference, reviewTexts } from '../text/review-text.ts';
import { type ReadReport, readIn } from '../text/shown-report.ts';
import { isUnmanaged, unmanagedText } from '../text/unmanaged.ts';
import { isToolLine, summaryHint, valuesHint } from '../text/values-hint.ts';
import { wrap } from '../text/wrap.ts';
import { type ApprovalDisplayOptions, approvalRequestRows } from './approval.ts';
import { allChangeRows, summaryChangeRows } from './change-rows.ts';
import { type Painter, painter } from './paint.ts';
import { rulingRows } from './ruling.ts';
import { problemRows, problemText, sentenceRows } from './terminal-problem.ts';

export interface TerminalOptions extends ApprovalDisplayOptions {
  readonly reader?: Reader;
  readonly colour: boolean;
  /** The wrap width in columns. Values and commands are never split. */
  readonly width: number;
  /** The terminal's width, if the output is a TTY. Otherwise the first and last lines are not wrapped. */
  readonly columns?: number;
  /** Names the unmanaged resources instead of counting them. */
  readonly listsUnmanaged?: boolean | undefined;
  /** Lists every change and drifted resource of a wide stack, instead of a summary. */
  readonly listsAll?: boolean;
}

/** Renders a run report for the terminal: each line with its changes, then the outcome. */
export function renderTerminal(
  whole: RunReport,
  {
    colour,
    width,
    columns = Number.POSITIVE_INFINITY,
    reader = { ...anyReader, ...topicOfReport(whole) },
    listsUnmanaged,
    listsAll,
    ...approval
  }: TerminalOptions,
): string {
  const report = readIn('terminal', { ...onlyDifference(whole), reader });
  const { overwrites = [] } = report;
  const paint = painter(colour);
  const widest = Math.min(40, Math.max(0, ...report.lines.map((line) => plain(line.id).length)));
  const changeRows = listsAll ? allChangeRows : summaryChangeRows;
  const text = [
    ...wrap(
      `Lockkeeper ${report.undoes === undefined ? `${report.rollback ? 'rollback' : (removalOf(report)?.toLowerCase() ?? report.kind)} of ${plain(report.plan.path)}` : `undo of run ${report.undoes.slice(0, 12)}`} in ${plain(report.environment)}, scope ${plain(report.scope)}, commit ${plain(report.commit.slice(0, 7))}`,
      '  ',
      columns,
    ),
    ...releaseTexts(report).flatMap((text) => wrap(text, '  ', columns)),
    ...verdictTexts(report, paint, columns),
    ...carriedTexts(report).flatMap((text) => wrap(plain(text), '  ', width)),
    ...previewRows(report),
    ...(report.lines.length > 0 ? [''] : []),
    ...report.lines.flatMap((line) => lineText(line, changeRows(line), report, widest, paint, width)),
    ...adviceRows(listsAll ? [] : summaryHint(report), reader, width),
    ...adviceRows(valuesHint(report), reader, width),
    ...section(
      stopsHeading(report),
      (report.stops ?? []).map((stop) => stopText(stop, report.round, resourceLabelsOf(report))),
      width,
    ),
    ...todoTexts(report),
    ...section('Recovery', recoveryTexts(report), width),
    ...section('Drift', driftTexts(listsAll ? report.drift : groupDrift(report.drift, isToolLine), reader), width),
    ...(listsUnmanaged ? unmanagedList(report, width) : unmanagedCount(report)),
    ...section(
      report.rollback ? 'Written before the failure' : 'Not undone (these updates remain in effect)',
      report.notUndone,
      width,
    ),
    ...section('Already applied', report.stays ?? [], width),
    ...section(isRemoval(report.kind) ? 'Kept, but no longer managed here' : 'Kept', report.kept, width),
    ...adviceRows(adviceFrom(report.stays && !report.rollback && undoStep, ...(report.next ?? [])), reader, width),
    ...rulingRows(report, paint, width, listsAll),
    ...section(
      'Warnings',
      report.warnings.map((warning) => problemText(warning, reader)),
      width,
    ),
    ...section('Decisions', decisionTexts(report), width),
    ...ownProblems(report).flatMap((problem, at) => [
      ...(at === 0 ? [''] : []),
      ...problemRows(problem, readerOfRunProblem(report, reader), '  ', width, `${paint('bad', '!')} `),
    ]),
    ...section('Approval on the pull request', reviewTexts(report), width),
    ...previewStateRows(report, width),
    ...section(
      overwritesTitle(overwrites.length),
      overwriteTexts(overwrites, listsAll ? overwrites.length : maxOverwrites),
      width,
    ),
    ...approvalRequestRows(report, approval, width),
    '',
    ...wrap(`${outcomeOf(whole).title}. ${managedText(report)}${plain(report.run)}.`, '  ', columns),
  ];
  return `${text.join('\n')}\n`;
}

const maxOverwrites = 25;

function previewStateRows({ previewState }: RunReport, width: number): string[] {
  const text = previewState ? plain(previewText(previewState, 'cli')) : '';
  return text === '' ? [] : ['', ...wrap(text, '', width)];
}

const adviceRows = (advice: Advice, reader: Reader, width: number): string[] =>
  advice.length === 0 ? [] : ['', ...sentenceRows(sentencesOf(advice, reader), '', width)];

function stopsHeading(report: RunReport): string {
  if (report.stops?.every(({ waited }) => waited)) return 'Planned in stages';
  return isReapproval(report)
    ? 'Stopped because the approved plan was out of date'
    : 'Stopped earlier in this run because the approved plan was out of date';
}

/** Whether the open approval request resulted from the latest stop. */
const isReapproval = ({ status, stops, approvalRequest }: RunReport): boolean =>
  status === 'awaiting' && approvalRequest !== undefined && stops?.at(-1)?.replanned === approvalRequest.digest;

/** States an unsuccessful outcome first, so that the planned changes below are not mistaken for applied ones. */
function verdictTexts(report: RunReport, paint: Painter, columns: number): string[] {
  const { status, approvalRequest, stops, done = [], lines } = report;
  if (isReapproval(report)) {
    const [before, now] = [shortDigest(stops?.at(-1)?.approved ?? ''), shortDigest(approvalRequest?.digest ?? '')];
    const stop = stops?.at(-1);
    if (stop?.waited) {
      const text = `The dependencies of line ${plain(stop.step)} are applied. Review and approve the next plan, ${now}.`;
      return wrap(text, '', columns);
    }
    const what =
      done.length > 0 ? `Approved plan ${before} was only partly applied` : `Approved plan ${before} was not applied`;
    const next = now === before ? 'Review and approve it again.' : `Review the new plan, ${now}.`;
    return wrap(paint('bad', `${what} because it is out of date. ${next}`), '', columns);
  }
  if (lines.length === 0 || status === 'complete' || status === 'partial' || status === 'awaiting') return [];
  return wrap(paint('bad', `${outcomeOf(report).title}.`), '', columns);
}

/** Renders manual steps. Instructions are not wrapped, because they can contain commands. */
function todoTexts(report: ReadReport): string[] {
  return report.lines.flatMap(({ id, manual }) => {
    if (!manual) return [];
    const undoing = manual.action === 'undo' ? 'Undo: ' : '';
    const seen = manual.observable ? ' (unless detected automatically)' : '';
    const then = acceptsConfirmation(report)
      ? [`  When done${seen}, run: ${plain(commandOf({ verb: 'confirm', line: id }, report.reader))}`]
      : [];
    const heading = `Manual step for line ${plain(id)}: ${undoing}${plain(manual.title)}`;
    return ['', heading, ...instructionLines(manual).map((row) => `  │ ${row}`), ...then];
  });
}

/** Run-level problems that no line already reports. */
const ownProblems = ({ problem, lines }: RunReport): readonly Problem[] =>
  problem ? everyProblem(problem).filter((one) => !lines.some((line) => isProblemOf(line, one))) : [];

/** Plans and scans hold no lease, so they have no reliable resource count. */
const managedText = ({ kind, managed }: RunReport): string =>
  isReadOnly(kind) ? 'Run ' : `${count(managed, 'resource')} managed; run `;

function lineText(
  line: LineReport,
  changes: readonly string[],
  report: ReadReport,
  widest: number,
  paint: Painter,
  width: number,
): string[] {
  const { symbol, word, tone } = lineStyle(line, report);
  const waits = line.waitingFor ?? (line.waitingOn === undefined ? undefined : `line ${line.waitingOn}`);
  const state =
    waits === undefined
      ? paint(tone, word)
      : line.status === 'waiting'
        ? paint(tone, `waiting for ${plain(waits)}`)
        : `${paint(tone, word)}, waiting for ${plain(waits)}`;
  const first = `${paint(tone, symbol)} ${plain(line.id).padEnd(widest)}  ${plain(lineType(line))}  ${state}`;
  return [
    first,
    ...changes,
    ...noteTexts(line, width),
    ...(line.problem && !isShownAsManualStep(line, report)
      ? problemRows(line.problem, { ...report.reader, line: line.id }, '    ', width)
      : []),
  ];
}

/** Pending manual steps have their own section, so their problem is not repeated. */
const isShownAsManualStep = ({ manual, problem }: LineReport, report: RunReport): boolean =>
  problem?.code === 'MANUAL_STEP_PENDING' && manual !== undefined && acceptsConfirmation(report);

const noteTexts = ({ notes }: LineReport, width: number): string[] =>
  Object.entries(notes ?? {}).flatMap(([name, text]) =>
    wrap(`${plain(name)}: ${plain(text)}`, '      ', width, '    '),
  );

/** Describes a recovery: its source receipt, each line's result and anything skipped. */
function recoveryTexts({ recovery, reader }: ReadReport): string[] {
  if (!recovery) return [];
  const { from, skipped, lines, head, lease, dry } = recovery;
  const verbs = {
    restore: dry ? 'would be restored' : 'restored',
    keep: 'unchanged',
    lost: 'not restored (corrupt, and not in any receipt)',
  } as const;
  return [
    `from the receipt of run ${from.run} (${formatUtc(from.at)}); later runs use a fence above ${from.fence}`,
    ...skipped.map(({ version, at, why }) => `skipped receipt version ${version} (${formatUtc(at)}): ${why}`),
    ...(lease ? [`damaged lease ${dry ? 'would be replaced' : 'replaced'}`] : []),
    ...(head === 'restore' ? [`scope head ${verbs.restore}`] : []),
    ...lines.map(
      ({ line, does, resources }) =>
        `line ${line} ${verbs[does]}${resources.length > 0 ? `: ${resources.join(', ')}` : ''}`,
    ),
    ...lines.flatMap(({ foreign }) => foreign.map(({ label, owner }) => `${label} skipped: it belongs to ${owner}`)),
    ...(dry && (lease || head === 'restore' || lines.some(({ does }) => does === 'restore'))
      ? [say(reader, 'No changes were made.', { verb: 'recover', flags: { yes: true }, to: 'restore' })]
      : []),
  ];
}

const driftTexts = (drift: RunReport['drift'], reader: Reader): string[] =>
  drift
    .filter((item) => !isUnmanaged(item))
    .map((item) => ({ ...item, message: driftMessage(item, reader) }))
    .map((item) => {
      const [whole, where] = [standaloneDriftMessage(item), item.line === undefined ? '' : ` (line ${item.line})`];
      return whole === undefined
        ? `${item.resource.label ?? item.resource.key} ${driftLabels[item.kind]}${where}: ${item.message}`
        : `${whole}${where}.`;
    });

/** Not wrapped, so that a terminal can link the addresses. */
const previewRows = ({ previews = [] }: RunReport): string[] =>
  previews.map(({ line, url }) => `Preview${previews.length > 1 ? ` (${plain(line)})` : ''}: ${plain(url)}`);

function unmanagedCount({ drift, reader }: ReadReport): string[] {
  const unmanaged = drift.filter(isUnmanaged);
  const command = plain(`\`${commandOf({ verb: 'plan', flags: { unmanaged: true } }, reader)}\``);
  return unmanaged.length === 0 ? [] : ['', `${unmanagedText(unmanaged)}. List: ${command}`];
}

function unmanagedList({ drift }: RunReport, width: number): string[] {
  const unmanaged = drift.filter(isUnmanaged);
  const names = unmanaged.map(({ resource }) => resource.label ?? resource.key);
  return section(unmanagedText(unmanaged), names, width);
}

function section(title: string, entries: readonly string[], width: number): string[] {
  return entries.length === 0
    ? []
    : ['', `${title}:`, ...entries.flatMap((entry) => wrap(`- ${plain(entry)}`, '    ', width, '  '))];
}
