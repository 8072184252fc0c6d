import { commandOf } from '../../advice/command.ts';
import { offersFor } from '../../advice/offers.ts';
import { anyReader, type Reader, topicOfReport } from '../../advice/reader.ts';
import { sentencesOf } from '../../advice/sentences.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import { isReadOnly } from '../../model/run/purpose/purpose.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { capitalize } from '../../text/quoted.ts';
import { shortDigest } from '../text/approval/approval-text.ts';
import { onlyDifference } from '../text/approval/review-text.ts';
import { effectText, type VerdictRow } from '../text/approval/ruling-text.ts';
import { fileChangeOf, readableFields } from '../text/command-fields.ts';
import { plain } from '../text/escape.ts';
import { equalChanges } from '../text/group-changes.ts';
import {
  changeLabel,
  fieldName,
  forcesText,
  lineStyle,
  lineType,
  replaceSymbol,
  statusStyles,
} from '../text/labels.ts';
import { groupedChanges, omittedChanges } from '../text/planned-changes.ts';
import { acceptsConfirmation, isProblemOf, outcomeOf, removalOf } from '../text/run/outcome.ts';
import { managedCount } from '../text/run/progress-summary.ts';
import { type ReadReport, readIn } from '../text/shown-report.ts';
import { pairText } from '../text/shown-value.ts';
import { isToolLine } from '../text/values-hint.ts';
import { wrap } from '../text/wrap.ts';
import { howToDecide } from '../view/decide.ts';
import { plainText } from '../view/plain-view.ts';
import { viewOf } from '../view/run-view.ts';
import { itemText, layOut, type Section, type SectionName, type SectionOf } from '../view/section.ts';
import { countFrom } from '../view/shorten.ts';
import { type Painter, painter } from './paint.ts';
import { problemRows, problemText, sentenceRows } from './terminal-problem.ts';

interface TerminalOptions {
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

/** A terminal's reader sees the end, so the lines come early and the request last. Other sections keep their order in between. */
const places: { readonly [Name in SectionName]?: number } = {
  release: -3,
  'earlier-merges': -3,
  promotion: -3,
  previews: -3,
  lines: -2,
  values: -1,
  request: 1,
};

/** Renders a run's view for the terminal: each line with its changes, then the other sections and the outcome. */
export function renderTerminal(whole: RunReport, options: TerminalOptions): string {
  const { columns = Number.POSITIVE_INFINITY, listsAll, reader = { ...anyReader, ...topicOfReport(whole) } } = options;
  const report = readIn('terminal', { ...whole, reader, listsAll });
  const { undoes, rollback, kind, plan, environment, scope, commit, run } = report;
  const what =
    undoes === undefined
      ? `${rollback ? 'rollback' : (removalOf(report)?.toLowerCase() ?? kind)} of ${plain(plan.path)}`
      : `undo of run ${undoes.slice(0, 12)}`;
  const sections = viewOf(report, plainText).toSorted((a, b) => (places[a.name] ?? 0) - (places[b.name] ?? 0));
  const text = [
    ...wrap(
      `Lockkeeper ${what} in ${plain(environment)}, scope ${plain(scope)}, commit ${plain(commit.slice(0, 7))}`,
      '  ',
      columns,
    ),
    ...verdictTexts(report, painter(options.colour), columns),
    ...sections.flatMap((section) => sectionRows(section, report, options)),
    '',
    ...wrap(`${outcomeOf(whole).title}. ${managedText(report)}${plain(run)}.`, '  ', columns),
  ];
  return `${text.join('\n')}\n`;
}

function sectionRows(section: Section, report: ReadReport, options: TerminalOptions): string[] {
  const { width, listsAll } = options;
  const { reader } = report;
  const paint = painter(options.colour);
  const rows = layOut<string[]>(section, {
    list: (list) => listRows(list, report, options),
    // A line's own problem stands beside it.
    problems: ({ items, title }) =>
      items.flatMap(({ problem, of, reader: own }) => {
        if (!problem || of || (!title && report.lines.some((line) => isProblemOf(line, problem)))) return [];
        return title
          ? bullet(problemText(problem, own), width)
          : problemRows(problem, own, '  ', width, `${paint('bad', '!')} `);
      }),
    // Instructions are not wrapped, because they can contain commands.
    manual: ({ items }) =>
      items.flatMap(({ text, instructions, advice = [], line }, at) => [
        ...(at > 0 ? [''] : []),
        text,
        ...instructions.map((row) => `  │ ${row}`),
        ...sentenceRows(sentencesOf(advice, { ...reader, line }), '  ', width),
      ]),
    ruling: ({ items }) => verdictRows(items, paint, width),
    // Not wrapped, so that a terminal can link the addresses.
    previews: ({ items }) =>
      items.map(({ line, url }) => `Preview${items.length > 1 ? ` (${plain(line)})` : ''}: ${plain(url)}`),
    request: (request) => requestRows(request, reader, width),
    lines() {
      const { lines } = onlyDifference(report);
      const widest = Math.min(40, Math.max(0, ...lines.map((line) => plain(line.id).length)));
      const changeRows = listsAll ? allChangeRows : summaryChangeRows;
      return lines.flatMap((line) => lineText(line, changeRows(line), report, widest, paint, width));
    },
  });
  const isHeader = places[section.name] === places.release;
  const isCounted = section.name === 'unmanaged' && !options.listsUnmanaged;
  const title = section.title === undefined || isCounted ? [] : wrap(`${section.title}:`, '  ', width);
  const heading = section.name === 'losses' ? title.map((row) => paint('bad', row)) : title;
  return rows.length === 0 ? [] : [...(isHeader ? [] : ['']), ...heading, ...rows];
}

/** A section of a wide stack can have thousands of items, which its lines list anyway. */
const maxItems = 25;
const summarized: ReadonlySet<SectionName> = new Set(['overwrites', 'deletes', 'replaces', 'rewrites']);

const bullet = (text: string, width: number): string[] => wrap(`- ${text}`, '    ', width, '  ');

function listRows(section: SectionOf<'list'>, { reader }: ReadReport, options: TerminalOptions): string[] {
  const { name, title, items } = section;
  const { width, columns = Number.POSITIVE_INFINITY } = options;
  // The lines show their own notes.
  if (name === 'notes') return [];
  if (name === 'unmanaged' && !options.listsUnmanaged)
    return [`${title}. List: \`${plain(commandOf({ verb: 'plan', flags: { unmanaged: true } }, reader))}\``];
  if (places[name] === places.release)
    return items.flatMap((item) => wrap(itemText(item, reader, plainText), '  ', columns));
  if (title === undefined)
    return items.flatMap(({ text, advice = [], line }) => [
      ...(text === '' ? [] : wrap(text, '  ', width)),
      ...sentenceRows(sentencesOf(advice, { ...reader, line }), '', width),
    ]);
  const shown = summarized.has(name) && !options.listsAll ? items.slice(0, maxItems) : items;
  const more = shown.length < items.length ? [`…and ${countFrom(section, shown.length)} more.`] : [];
  return [...shown.map((item) => itemText(item, reader, plainText)), ...more].flatMap((text) => bullet(text, width));
}

/** Commands are never wrapped. */
function requestRows({ items, decisions }: SectionOf<'request'>, reader: Reader, width: number): string[] {
  const start = (name: string): string => `  ${name.padEnd(9)} `;
  const fact = (name: string, text: string): string[] => wrap(text, ' '.repeat(start(name).length), width, start(name));
  const isTyped = decisions.every((step) => offersFor(step, { ...reader, form: undefined })[0]?.as === 'command');
  return [
    ...items.flatMap(({ name, text }) => fact(name, text)),
    ...(isTyped
      ? decisions.map((step) => `${start(capitalize(step.verb))}${plain(commandOf(step, reader))}`)
      : fact('Decide', plain(howToDecide(decisions, reader)))),
  ];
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

/** Plans and scans hold no lease, so they have no reliable resource count. */
const managedText = (report: RunReport): string =>
  isReadOnly(report.kind) ? 'Run ' : `${managedCount(report)} managed; run `;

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

/** Entries of one stack, besides its deletions and replacements. */
const maxEntries = 200;

const allChangeRows = ({ changes }: LineReport): string[] =>
  changes.filter(({ kind }) => kind !== 'unchanged').flatMap(rowsOf);

/** Groups a wide stack's changes and counts the rest, but leaves out no deletion or replacement. */
function summaryChangeRows(line: LineReport): string[] {
  if (!isToolLine(line)) return allChangeRows(line);
  const entries = groupedChanges(line);
  const end = entries.findLastIndex(equalChanges.isDestructive) + 1 + maxEntries;
  const rest = entries.length > end ? [`    … and ${omittedChanges(line, entries.slice(end))}`] : [];
  return [...entries.slice(0, end).flatMap(rowsOf), ...rest];
}

function rowsOf(change: ShownChange): string[] {
  const symbol = change.replaces ? replaceSymbol(change) : statusStyles[change.kind].symbol;
  const verb = change.adopts || change.as ? `${changeLabel(change)} ` : '';
  const isRun = change.as === 'run';
  const fields = (isRun ? readableFields(change.fields) : change.fields).map((field) => {
    const file = isRun && fileChangeOf(field);
    if (file) return `        ${file.what} ${plain(file.path)}`;
    const values = pairText(field.before, field.after);
    return `        ${plain(fieldName(field))}: ${values}${forcesText(field)}`;
  });
  return [`    ${symbol} ${verb}${plain(change.label)}${replacedText(change)}`, ...fields];
}

function replacedText({ replaces, createsFirst }: ShownChange): string {
  if (!replaces) return '';
  return createsFirst ? ': create replacement, then delete' : ': delete, then create replacement';
}

const tones = { allow: 'done', review: 'open', deny: 'bad' } as const;

/** Each effect's verdict, with its reason below. Resources are never split, so that they can be copied into a rule. */
export const verdictRows = (rows: readonly VerdictRow[], paint: Painter, width: number): string[] =>
  rows.flatMap((row) => [
    `  ${paint(tones[row.verdict], row.verdict.padEnd(6))}  ${plain(row.line || 'the plan')}  ${plain(effectText(row))}`.trimEnd(),
    ...wrap(plain(row.reason), ' '.repeat(10), width, ' '.repeat(10)),
  ]);
