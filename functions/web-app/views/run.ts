import { readerOfRunProblem } from '../../../shared/advice/report.ts';
import { hintOf, say } from '../../../shared/advice/sentences.ts';
import { isPlanLine } from '../../../shared/engine/redeploy/line-results.ts';
import { everyProblem } from '../../../shared/errors/details.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { replacementOf } from '../../../shared/intake/console/button-gate.ts';
import { hasEnded, isAwaitingApproval, isRollingBack } from '../../../shared/model/phase/phase.ts';
import { isHeldBack } from '../../../shared/model/promotion/promotion.ts';
import { checkWaitOf } from '../../../shared/model/run/check-wait.ts';
import { type RunLine, runningLine, storedToolOutput } from '../../../shared/model/run/lines/run-line.ts';
import { hasPurpose, isRemoval, type RunKind, selectionOf } from '../../../shared/model/run/purpose/purpose.ts';
import type { LineReport, RunReport } from '../../../shared/model/run/report.ts';
import { type Run, runAddress } from '../../../shared/model/run/run.ts';
import { factsOfHold } from '../../../shared/model/run/status/release-hold.ts';
import { isLinkable } from '../../../shared/plan/preview-address.ts';
import { shortDigest } from '../../../shared/render/text/approval/approval-text.ts';
import { checkWaitText } from '../../../shared/render/text/approval/check-wait.ts';
import { releaseName } from '../../../shared/render/text/commit-text.ts';
import { lineStyle, type StatusStyle, statusStyles } from '../../../shared/render/text/labels.ts';
import { lineChanges } from '../../../shared/render/text/planned-changes.ts';
import {
  acceptsConfirmation,
  isProblemOf,
  outcomeOf,
  waitsForManualStep,
} from '../../../shared/render/text/run/outcome.ts';
import { lossItems } from '../../../shared/render/text/run/rollback-losses.ts';
import { rollbackOffer } from '../../../shared/render/text/run/rollback-offer.ts';
import { selectionTexts } from '../../../shared/render/text/run/selection.ts';
import { isUnmanaged, unmanagedText } from '../../../shared/render/text/run/unmanaged.ts';
import { type ReadReport, readIn } from '../../../shared/render/text/shown-report.ts';
import { plainRows } from '../../../shared/render/view/plain-view.ts';
import { isSchemaSection } from '../../../shared/render/view/schema-sections.ts';
import type { SectionName } from '../../../shared/render/view/section.ts';
import type { Rows } from '../../../shared/render/view/shorten.ts';
import { findTakeover, takeoverText } from '../../../shared/reporting/status/taken-over.ts';
import { readActiveHolds } from '../../../shared/store/holds/holds.ts';
import { findRollbackEnds } from '../../../shared/store/receipts/new-rollback.ts';
import { findRun } from '../../../shared/store/runs/find-run.ts';
import { type RunEvent, readLog } from '../../../shared/store/runs/run-log.ts';
import { readLinesOfRound } from '../../../shared/store/runs/run-store.ts';
import { isoTime } from '../../../shared/time/timestamps.ts';
import { Interrupted, interruptedProblem } from '../../queries/interrupted.ts';
import { readerOf, readerOfRun, type View } from '../../queries/reader.ts';
import { loadRunReport } from '../../queries/run-report.ts';
import { rollbackButton } from '../buttons/environment-buttons.ts';
import { futileRollbacks } from '../buttons/futile-rollbacks.ts';
import { type Candidate, offer, withButtons } from '../buttons/offer.ts';
import { runButtons } from '../buttons/run-buttons.ts';
import type { Badge, LineView, RunView } from '../model/views.ts';
import { contextOf, sentencesOfView } from './approval-warnings.ts';
import {
  awaitedDigest,
  changeTone,
  fieldViews,
  isRunning,
  kindText,
  leaseWaitOf,
  pairsOf,
  problemView,
  typeOf,
} from './display.ts';
import { namedRelease } from './environments.ts';
import { type Page, policyFor } from './page.ts';
import { summarizeRun } from './run-list.ts';
import { schemaView } from './schema.ts';

/** @throws LockkeeperError NOT_FOUND, USAGE, RECEIPT_CORRUPT */
export async function runView(given: Page, wanted: string): Promise<RunView> {
  const { store, repository, project } = given;
  // Checked on both sides of the read, because a command may start or finish meanwhile.
  const lackedWorkers = await project?.lacksWorkers?.();
  const run = await findRun(store, repository.id, wanted);
  const isInterrupted = (lackedWorkers && isRunning(run) && (await project?.lacksWorkers?.())) ?? false;
  const [lines, events, stored, offered, summary] = await Promise.all([
    readLinesOfRound(store.table, run),
    readLog(store, run.id),
    isRunning(run) || run.progress.report === undefined ? undefined : loadRunReport(store, run),
    runButtons(given, run, isInterrupted),
    summarizeRun(given, run),
  ]);
  const back = await offer(given, stored && hasEnded(run) ? await rollbackOf(given, run, stored) : []);
  const buttons = [...offered.buttons, ...back.buttons];
  const { flags } = withButtons(given, buttons);
  const report = stored && readIn('console', { ...stored, reader: readerOf(flags, stored) });
  const view = report ? plainRows(report) : [];
  const byId = new Map(lines.map((line) => [line.spec.id, line]));
  const checkWait = checkWaitOf(run);
  const [takeover, later] = await Promise.all([findTakeover(store.table, run), replacementOf(store, run)]);
  const problem = takeover ? undefined : report ? report.problem : run.progress.problem;
  const losses = report ? lossItems(report).map((item) => say(report.reader, item)) : [];
  return {
    ...summary,
    ...(losses.length > 0 && { losses }),
    ...(report && waitsForManualStep(report) && !hasEnded(run) && { badge: manualBadge }),
    activity: isRunning(run) ? 'running' : hasEnded(run) ? 'ended' : 'paused',
    schema: report && schemaView(given, report),
    isScan: hasPurpose(run, 'scan'),
    summary: report && outcomeOf(report).title,
    other: takeover
      ? otherRun(takeover, takeoverText(takeover))
      : later && !isHeldBack(run)
        ? laterRun(later)
        : runAhead(run),
    buttons,
    refusal: isRunning(run) || isAwaitingApproval(run) ? undefined : offered.refusal,
    hotfix: offered.hotfix,
    rollback: back.buttons[0],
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
    next: later ? [] : sentencesOfView(view.filter(({ section }) => section.name === 'next')),
    notes: report
      ? notesOf(report, view).filter((note) => !losses.includes(note))
      : [...selectionTexts(selectionOf(run)), ...(checkWait ? [checkWaitText(checkWait)] : [])],
    events: [
      { at: run.request.startedAt, event: 'created', round: 1 } as const,
      ...events.filter(({ event }) => event !== 'created'),
    ].map(eventView),
    ...(isInterrupted && interruption(run, flags)),
  };
}

const manualBadge: Badge = { text: 'waiting for a manual step', tone: 'warn' };

/** Empty once the environment has changed since the run. */
async function rollbackOf(page: Page, run: Run, report: RunReport): Promise<Candidate[]> {
  const label = page.user && rollbackOffer(report)?.label;
  const ports = { ...page.store, codeHost: page.user?.codeHost };
  const ends = label && (await findRollbackEnds(ports, run.repository, runAddress(run), run.id));
  if (!ends || (await futileRollbacks(page, runAddress(run))).has(ends.to.run)) return [];
  const [from, to] = await Promise.all([namedRelease(page, report), namedRelease(page, ends.to)]);
  const releaseHolds = (await readActiveHolds(page.store.table, runAddress(run))).map(factsOfHold);
  return [rollbackButton(page, await policyFor(page), { ...runAddress(run), releaseHolds }, { from, to }, label)];
}

const otherRun = (other: Run, text: string): RunView['other'] => ({
  run: other.id,
  digest: awaitedDigest(other),
  text,
});

const laterRun = (later: Run): RunView['other'] =>
  otherRun(later, `A later ${kindText(later)}, of commit ${releaseName(later)}, has taken the place of this run.`);

function runAhead(run: Run): RunView['other'] {
  const holder = leaseWaitOf(run)?.holder;
  const text = `This run starts once run ${holder?.slice(0, 12)} has finished. One run at a time may change a scope.`;
  return holder === undefined ? undefined : { run: holder, text };
}

const unmanagedView = (found: RunReport['drift']): RunView['unmanaged'] =>
  found.length === 0
    ? undefined
    : { summary: unmanagedText(found), names: found.map(({ resource }) => resource.label ?? resource.key) };

const interruption = ({ id }: Run, flags: View['flags']): Pick<RunView, 'badge' | 'next'> => ({
  badge: { text: 'interrupted', tone: 'warn' },
  next: [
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
  const unfinished = (id: string, text: string): Badge => {
    if (!isRunning(run)) return { text: 'not run', tone: 'neutral' };
    if (queued.has(id)) return { text: 'queued', tone: 'neutral' };
    return hasWorkers ? { text, tone: 'info' } : { text: 'interrupted', tone: 'warn' };
  };
  return lines.filter(isPlanLine).map((line) => {
    const { spec, result, applied } = line;
    const code = (result?.problem ?? applied?.problem)?.code;
    const status = applied?.problem ? applied.status : result?.status;
    const running = hasWorkers && line.phase === run.phase ? runningLine(line) : undefined;
    const activity = running?.rehearses ? 'rehearsing on a copy' : 'running';
    return {
      line: spec.id,
      type: `${spec.adapter}.${spec.op}`,
      needs: dependenciesOf(line, run.kind),
      badge: status
        ? lineBadge(statusStyles[status])
        : unfinished(spec.id, line.lockWait?.forMemory ? 'waiting for memory' : activity),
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
  const isDue = manual !== undefined && acceptsConfirmation(report);
  const waiting = isDue
    ? {}
    : { 'Waiting for': line.waitingFor ?? line.waitingOn, 'Manual step': manual?.instructions };
  return {
    line: id,
    type: `${adapter}.${op}`,
    needs: stored ? dependenciesOf(stored, report.kind) : [],
    badge: lineBadge(lineStyle(line, report)),
    changes: lineChanges(line).map(({ type, label, fields }) => ({
      line: id,
      label,
      type: typeOf(line, label),
      badge: { text: type, tone: changeTone(type) },
      fields: fieldViews(fields, adapter === 'command'),
    })),
    details: [waiting, notes].flatMap(pairsOf),
    outputs: pairsOf(outputs),
    problem: problem && problemView(hasToolOutput(stored) ? withoutOutputStep(problem) : problem, reader),
    hasToolOutput: hasToolOutput(stored),
    manual: isDue
      ? {
          title: manual.title,
          instructions: manual.instructions,
          text: say(reader, { verb: 'confirm', when: 'When it is done' }),
        }
      : undefined,
  };
}

/** The page shows the output itself. */
const withoutOutputStep = (problem: Problem): Problem =>
  problem.next ? { ...problem, next: problem.next.filter(({ verb }) => verb !== 'output') } : problem;

/** The page has a place of its own for each of these. */
const laidOut: ReadonlySet<SectionName> = new Set([
  'release',
  'next',
  'request',
  'commits',
  'previews',
  'problems',
  'manual',
  'notes',
  'deletes',
  'replaces',
  'values',
  'unmanaged',
]);

const notesOf = (report: ReadReport, view: readonly Rows[]): string[] => [
  ...contextOf(report),
  ...(report.promotion?.verifies === undefined ? selectionTexts(report.selection) : []),
  ...sentencesOfView(view.filter(({ section }) => !laidOut.has(section.name) && !isSchemaSection(section))),
];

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
