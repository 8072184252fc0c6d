import { readerOfRunProblem } from '../../../shared/advice/report.ts';
import { hintOf, say } from '../../../shared/advice/sentences.ts';
import { isPlanLine } from '../../../shared/engine/redeploy/line-results.ts';
import { everyProblem } from '../../../shared/errors/details.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { hasEnded, isRollingBack } from '../../../shared/model/phase/phase.ts';
import { checkWaitOf } from '../../../shared/model/run/check-wait.ts';
import { type RunLine, runningLine, storedToolOutput } from '../../../shared/model/run/lines/run-line.ts';
import { isRemoval, type RunKind, selectionOf } from '../../../shared/model/run/purpose/purpose.ts';
import type { LineReport, RunReport } from '../../../shared/model/run/report.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { isLinkable } from '../../../shared/plan/preview-address.ts';
import { shortDigest } from '../../../shared/render/text/approval/approval-text.ts';
import { checkWaitText } from '../../../shared/render/text/approval/check-wait.ts';
import { lineStyle, type StatusStyle, statusStyles } from '../../../shared/render/text/labels.ts';
import { lineChanges } from '../../../shared/render/text/planned-changes.ts';
import { isProblemOf, outcomeOf } from '../../../shared/render/text/run/outcome.ts';
import { rollbackOffer } from '../../../shared/render/text/run/rollback-offer.ts';
import { selectionTexts } from '../../../shared/render/text/run/selection.ts';
import { isUnmanaged, unmanagedText } from '../../../shared/render/text/run/unmanaged.ts';
import { type ReadReport, readIn } from '../../../shared/render/text/shown-report.ts';
import { plainRows } from '../../../shared/render/view/plain-view.ts';
import type { SectionName } from '../../../shared/render/view/section.ts';
import { findTakeover, takeoverText } from '../../../shared/reporting/status/taken-over.ts';
import { findRun } from '../../../shared/store/runs/find-run.ts';
import { type RunEvent, readLog } from '../../../shared/store/runs/run-log.ts';
import { readLinesOfRound } from '../../../shared/store/runs/run-store.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import { Interrupted, interruptedProblem } from '../../queries/interrupted.ts';
import { readerOf, readerOfRun, type View } from '../../queries/reader.ts';
import { loadRunReport } from '../../queries/run-report.ts';
import type { Badge, LineView, RunView } from '../model/views.ts';
import { sentencesOfView } from './approval-warnings.ts';
import { changeTone, fieldView, isRunning, leaseWaitOf, pairsOf, problemView, runSummary } from './display.ts';

/** @throws LockkeeperError NOT_FOUND, USAGE, RECEIPT_CORRUPT */
export async function runView(
  { store, repository, flags }: View,
  wanted: string,
  lacksWorkers?: () => Promise<boolean>,
): Promise<RunView> {
  // Checked on both sides of the read, because a command may start or finish meanwhile.
  const lackedWorkers = await lacksWorkers?.();
  const run = await findRun(store, repository.id, wanted);
  const isInterrupted = lackedWorkers && isRunning(run) && (await lacksWorkers?.());
  const [lines, events, report] = await Promise.all([
    readLinesOfRound(store.table, run),
    readLog(store, run.id),
    isRunning(run) || run.progress.report === undefined
      ? undefined
      : loadRunReport(store, run).then((stored) => readIn('console', { ...stored, reader: readerOf(flags, stored) })),
  ]);
  const byId = new Map(lines.map((line) => [line.spec.id, line]));
  const checkWait = checkWaitOf(run);
  const takeover = await findTakeover(store.table, run);
  const problem = takeover ? undefined : report ? report.problem : run.progress.problem;
  return {
    ...runSummary(run),
    activity: isRunning(run) ? 'running' : hasEnded(run) ? 'ended' : 'paused',
    summary: report && outcomeOf(report).title,
    other: takeover ? { run: takeover.id, text: takeoverText(takeover) } : runAhead(run),
    rollback: report && rollbackOffer(report),
    links: (report?.previews ?? []).map(({ url }) => url).filter(isLinkable),
    unmanaged: unmanagedView(report?.drift.filter(isUnmanaged) ?? []),
    lines: report
      ? report.lines.map((line) => reportedLine(line, report, byId.get(line.id)))
      : liveLines(run, lines, !isInterrupted),
    problems:
      problem && !report?.lines.some((line) => isProblemOf(line, problem))
        ? everyProblem(problem).map((each) =>
            problemView(each, report ? readerOfRunProblem(report, report.reader) : readerOfRun(flags, run)),
          )
        : [],
    notes: report
      ? notesOf(report)
      : [...selectionTexts(selectionOf(run)), ...(checkWait ? [checkWaitText(checkWait)] : [])],
    events: [
      { at: run.request.startedAt, event: 'created', round: 1 } as const,
      ...events.filter(({ event }) => event !== 'created'),
    ].map(eventView),
    ...(isInterrupted && interruption(run, flags)),
  };
}

function runAhead(run: Run): RunView['other'] {
  const holder = leaseWaitOf(run)?.holder;
  const text = `This run starts once run ${holder?.slice(0, 12)} has finished. One run at a time may change a scope.`;
  return holder === undefined ? undefined : { run: holder, text };
}

const unmanagedView = (found: RunReport['drift']): RunView['unmanaged'] =>
  found.length === 0
    ? undefined
    : { summary: unmanagedText(found), names: found.map(({ resource }) => resource.label ?? resource.key) };

const interruption = ({ id }: Run, flags: View['flags']): Pick<RunView, 'badge' | 'notes'> => ({
  badge: { text: 'interrupted', tone: 'warn' },
  notes: [
    `No process is working on this run. ${hintOf(interruptedProblem(new Interrupted(id), flags.sharing !== undefined), readerOf(flags))}`,
  ],
});

export const tones = { bad: 'bad', open: 'warn', done: 'good', same: 'neutral' } as const;

/** A removal or rollback is not shown in the color of a successful write. */
const lineBadge = ({ word, tone, symbol }: StatusStyle): Badge => ({
  text: word,
  tone: symbol === '-' ? 'warn' : tones[tone],
});

/** Rollbacks and removals store the edges reversed. */
const dependenciesOf = (line: RunLine, kind: RunKind | undefined): readonly string[] =>
  isRollingBack(line) || isRemoval(kind) ? line.spec.dependants : line.spec.needs;

const hasToolOutput = (line: RunLine | undefined): boolean =>
  line !== undefined && (storedToolOutput(line) ?? line.jobOutputs ?? line.progress?.output) !== undefined;

/** Shows only statuses and error codes. Until the round's report is written, one line's text may hold a secret that only another line knows. */
function liveLines(run: Run, lines: readonly RunLine[], hasWorkers: boolean): LineView[] {
  const queued = new Set(lines.flatMap(({ result, spec }) => (result ? [] : spec.dependants)));
  const unfinished = (id: string): Badge => {
    if (!isRunning(run)) return { text: 'not run', tone: 'neutral' };
    if (queued.has(id)) return { text: 'queued', tone: 'neutral' };
    return hasWorkers ? { text: 'running', tone: 'info' } : { text: 'interrupted', tone: 'warn' };
  };
  return lines.filter(isPlanLine).map((line) => {
    const { spec, result, applied } = line;
    const code = (result?.problem ?? applied?.problem)?.code;
    const status = applied?.problem ? applied.status : result?.status;
    const running = hasWorkers && line.phase === run.phase ? runningLine(line) : undefined;
    return {
      line: spec.id,
      type: `${spec.adapter}.${spec.op}`,
      needs: dependenciesOf(line, run.kind),
      badge: status ? lineBadge(statusStyles[status]) : unfinished(spec.id),
      changes: [],
      details: [],
      outputs: [],
      problem: code && { code, message: 'Details appear when the run pauses or finishes.' },
      hasToolOutput: running !== undefined || hasToolOutput(line),
      progress: running && { startedAt: isoTime(running.since), resources: running.resources },
    };
  });
}

function reportedLine(line: LineReport, report: ReadReport, stored: RunLine | undefined): LineView {
  const { id, adapter, op, outputs, notes = {}, manual, problem } = line;
  const reader = { ...report.reader, line: id };
  const waiting = {
    'Waiting for': line.waitingFor ?? line.waitingOn,
    'Manual step': manual?.instructions,
    'Next step': manual?.confirm && say(reader, { verb: 'confirm', when: 'When it is done' }),
  };
  return {
    line: id,
    type: `${adapter}.${op}`,
    needs: stored ? dependenciesOf(stored, report.kind) : [],
    badge: lineBadge(lineStyle(line, report)),
    changes: lineChanges(line).map(({ type, label, fields }) => ({
      line: id,
      label,
      badge: { text: type, tone: changeTone(type) },
      fields: fields.map(fieldView),
    })),
    details: [waiting, notes].flatMap(pairsOf),
    outputs: pairsOf(outputs),
    problem: problem && problemView(hasToolOutput(stored) ? withoutOutputStep(problem) : problem, reader),
    hasToolOutput: hasToolOutput(stored),
  };
}

/** The page shows the output itself. */
const withoutOutputStep = (problem: Problem): Problem =>
  problem.next ? { ...problem, next: problem.next.filter(({ verb }) => verb !== 'output') } : problem;

/** The page has a place of its own for each of these. */
const laidOut: ReadonlySet<SectionName> = new Set([
  'previews',
  'problems',
  'manual',
  'notes',
  'deletes',
  'replaces',
  'values',
  'unmanaged',
]);

const notesOf = (report: ReadReport): string[] =>
  sentencesOfView(plainRows(report).filter(({ section }) => !laidOut.has(section.name)));

/** Labels for the stored event names that do not explain themselves. */
const eventBadges: Partial<Record<RunEvent['event'], Badge>> = {
  created: { text: 'started', tone: 'neutral' },
  asked: { text: 'approval requested', tone: 'warn' },
  decided: { text: 'decision', tone: 'info' },
  settled: { text: 'result recorded', tone: 'info' },
  died: { text: 'crashed', tone: 'bad' },
  'rolling back': { text: 'rolling back', tone: 'bad' },
  'plan.stale': { text: 'plan out of date', tone: 'warn' },
  'glass broken': { text: 'break-glass approval', tone: 'bad' },
  'surface failed': { text: 'notification failed', tone: 'bad' },
};

function eventView({ at, event, round, detail, problem }: RunEvent): RunView['events'][number] {
  const texts = [
    detail?.replace(/^[0-9a-f]{64}$/, (digest) => `plan ${shortDigest(digest)}`),
    problem && `${problem.code}: ${problem.message}`,
  ];
  return {
    at,
    round,
    badge: eventBadges[event] ?? { text: event, tone: problem ? 'bad' : 'neutral' },
    detail: texts.filter(Boolean).join('; '),
  };
}
