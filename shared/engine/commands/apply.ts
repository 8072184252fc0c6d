import { teardownPrefix } from '../../iac/jobs/stored-object.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { areEffectsApproved } from '../../model/approval/effect.ts';
import { commandEntryIn, commandPart } from '../../model/kinds/command.ts';
import type { CommandEntry } from '../../model/ledger/command-entry.ts';
import {
  type CommandAttempt,
  type CommandRecord,
  type CredentialSource,
  endAttempt,
} from '../../model/ledger/command-entry.ts';
import { unreadNote } from '../../model/ledger/migration-record.ts';
import type { JobOutcome, ResultFields } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { mainScope } from '../../plan/scope.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { consumeOverride } from '../../store/overrides/override.ts';
import { isoNow } from '../../time/timestamps.ts';
import { markStale } from '../apply/mark-stale.ts';
import { oneTimeFields } from '../apply/one-time-entry.ts';
import { isUnselectedLine, unselectedResult } from '../inspect/dashboard-selection.ts';
import { givenOutputs } from '../inspect/effects.ts';
import type { ApplyContext } from '../inspect/ownership/context.ts';
import {
  alreadyListedWarnings,
  withCopiedFromParent,
  withRepeatedVersions,
} from '../migrations/attempts/already-listed.ts';
import { emptyRecord, failureNote, withRolledBack } from '../migrations/attempts/failed-run.ts';
import { withLagging, withUnrecorded } from '../migrations/attempts/marks.ts';
import { blockedBy, emptyResult } from '../values/job-outcomes.ts';
import { readBuildWriters } from './build-dependencies.ts';
import { dueCommand, runEffect, unchangedCommand, withHistoryWarnings } from './change.ts';
import { loggedAttempt } from './databases/logged-attempt.ts';
import { isNewDatabase } from './databases/new-database.ts';
import { unseededWarning } from './databases/seed-edits.ts';
import { laggingWarnings, unrecordedWarning, withWarned } from './databases/table-warnings.ts';
import { type CommandEvaluation, evaluateCommand } from './evaluate.ts';
import { interruptionProblem, interruptionStep } from './interrupted.ts';
import { type EndedCommand, outputsOf, runCommand, stopEarlierJob } from './job.ts';
import { checkRunnable } from './plan.ts';
import type { CommandContext } from './records/context.ts';
import { finishRename, saveCommand, withCommand } from './records/entry.ts';
import { readUsedResources } from './records/used-resources.ts';
import { resultWithOutputs, sealValues, variablesOf } from './records/values.ts';
import { removalAhead } from './teardown/crossing.ts';
import { droppedTeardowns, endRun, withinLimits } from './teardown/teardowns.ts';

interface CommandApplyContext extends ApplyContext, Pick<CommandContext, 'needs' | 'secrets'> {
  readonly line: RunLine;
}

/**
 * Applies one command line. Its job outlives this function, so each invocation resumes from the ledger (P9). One write
 * records the attempt and its job, and one write ends both. A job that has started is followed to its end.
 */
export async function applyCommand(job: CommandApplyContext, begun: boolean): Promise<JobOutcome> {
  if (!begun) await stopEarlierJob(job);
  // Even after the attempt has ended, a repeated delivery must show why it ran, so compare with the one before it.
  const evaluation = await evaluateCommand(begun ? beforeAttempt(job) : job);
  return begun ? follow(job, evaluation) : start(job, evaluation);
}

function beforeAttempt(job: CommandApplyContext): CommandApplyContext {
  const entry = commandEntryIn(job.ledger);
  const earlier = entry && { ...entry, record: endAttempt(entry.record, 'not-run') };
  return { ...job, ledger: { ...job.ledger, entries: earlier ? [earlier] : [] } };
}

async function start(base: CommandApplyContext, evaluation: CommandEvaluation): Promise<JobOutcome> {
  const { last, reasons, isInterrupted, confirmation } = evaluation;
  const isDue = isInterrupted || reasons.length > 0;
  if (isUnselectedLine(base.run, base.line))
    return last && !isDue ? resultWithOutputs(base, last, unselectedResult) : { result: unselectedResult };
  if (evaluation.refusal) return blockedBy(evaluation.refusal);
  // The confirmation still counts for this run, so a crash before the next write loses nothing.
  if (confirmation) await consumeOverride(base.ports, base.scope, base.run.id, confirmation);
  const job = await recordKnownState(base, evaluation);
  if (last && isInterrupted) return waitForPerson(job, last, withHistoryWarnings(emptyResult, evaluation));
  if (last && !isDue) {
    const notes = confirmation && { notes: { done: `confirmed by ${confirmation.by.name}` } };
    return resultWithOutputs(job, last, { ...unchangedCommand(job, evaluation), ...commandPart({}), ...notes });
  }
  const { approved } = job.line.spec;
  // mutation-point: command.check-approval
  if (approved && !areEffectsApproved([runEffect(job, evaluation)], approved, givenOutputs(job))) return markStale(job);
  const { problem, sources } = await checkRunnable(job, evaluation);
  if (problem) return blockedBy(problem);
  const begun = await newAttempt(job, evaluation, sources);
  const entry = entryOf(job, evaluation, { ...evaluation.recorded, ...(last && { last }), begun });
  // mutation-point: command.simulated
  return job.ports.simulated ? simulate(job, evaluation, entry) : follow(job, evaluation, entry);
}

/** Saves what the evaluation learned without running anything: a rename, a confirmation, an abandoned attempt or another scope's seed. */
async function recordKnownState(job: CommandApplyContext, evaluation: CommandEvaluation): Promise<CommandApplyContext> {
  const { found, recorded, last, inputs, reasons, unseen } = evaluation;
  if (!found && !last) return job;
  // An unchanged command follows its dependencies' new resources from now on.
  const { resources, addresses, migrations } = inputs;
  // Other lines have dealt with any change to the files outside its folders.
  const kept = last?.migrations && { ...last.migrations, ...definedFields({ outside: migrations?.outside }) };
  const learned = definedFields({ addresses, migrations: kept ?? migrations });
  // A database that the seed may have missed must not count as seeded.
  const isUnseeded = last && evaluation.command.once && unseededWarning(job, evaluation, last);
  const current = last && reasons.length === 0 && !isUnseeded ? { ...last, resources, ...learned } : last;
  const entry = entryOf(job, evaluation, {
    ...recorded,
    ...(current && { last: withWarned(job, current, unseen) }),
  });
  const ledger = await saveCommand(job, entry);
  await finishRename(job, entry);
  return { ...job, ledger };
}

function entryOf(
  job: CommandApplyContext,
  { found, change, inputs }: CommandEvaluation,
  command: CommandRecord,
): CommandEntry {
  const { op, call, ports, line } = job;
  const built = oneTimeFields(job, {
    identity: { adapter: op.adapter, account: call.identity, key: change.key },
    label: change.label,
    fingerprint: fingerprint(ports.keys.fingerprint, inputs.definition),
    before: found?.entry,
  });
  if (!found) return { ...built, kind: 'command', record: command };
  const { orphan: _orphan, ...kept } = found.entry;
  const moved = found.holder.line !== line.spec.id && { takenFrom: found.holder.line };
  return {
    ...kept,
    key: built.key,
    id: built.key,
    label: built.label,
    ...definedFields({ fingerprint: built.fingerprint }),
    ...moved,
    record: command,
  };
}

async function newAttempt(
  job: CommandApplyContext,
  evaluation: CommandEvaluation,
  sources: readonly CredentialSource[],
): Promise<CommandAttempt> {
  const { ports, run, params } = job;
  const { inputs, destroy, command, last, finding, unseen } = evaluation;
  // A rollback runs fewer migrations than the database has.
  const migrations = command.migrations && last && !isNewDatabase(evaluation, last) ? last.migrations : undefined;
  const source = run.settings.sources?.[run.commit];
  const checkout = source && 'object' in source && source.object.startsWith(teardownPrefix) && { checkout: source };
  const teardown = destroy && { destroy, sources, uses: await readUsedResources(job), ...checkout };
  const kept = destroy ? variablesOf(params).filter(({ secret }) => secret === undefined) : [];
  const attempt = {
    ...definedFields({ migrations }),
    ...inputs,
    run: run.id,
    at: isoNow(ports.clock),
    outputs: outputsOf(job),
    ...teardown,
    ...(hasPurpose(run, 'rollback') && { inRollback: { after: await readBuildWriters(job) } }),
  };
  const warned = withWarned(job, attempt, [...unseen, ...(finding ? [finding.problem.message] : [])]);
  return sealValues(ports, warned, {
    variables: Object.fromEntries(kept.map((one) => [one.path, one.value])),
    outputs: {},
  });
}

/** Records the command as if it had run, with made-up outputs, so that the rest of the plan can be tried. */
function simulate(job: CommandApplyContext, evaluation: CommandEvaluation, entry: CommandEntry): Promise<JobOutcome> {
  const names = Object.keys(outputsOf(job));
  const outputs = Object.fromEntries(names.map((name) => [name, { value: `simulated-${name}`, sensitive: false }]));
  return finish(job, evaluation, entry, { outcome: 'succeeded', record: undefined, outputs, stored: {} });
}

/** @param begun the entry to save with the record of a job that has yet to start. */
async function follow(
  job: CommandApplyContext,
  evaluation: CommandEvaluation,
  begun?: CommandEntry,
): Promise<JobOutcome> {
  const { run, params } = job;
  const { path, setup, run: text, repeatable, connectsTo, migrations } = evaluation.command;
  const entry = begun ?? commandEntryIn(job.ledger);
  const ended = await runCommand(
    { ...job, ...(begun && { entries: withCommand(job.ledger, begun) }) },
    {
      name: 'run',
      source: run.commit,
      path,
      setup,
      text,
      repeatable,
      connectsTo,
      migrations,
      variables: Object.fromEntries(variablesOf(params).map((one) => [one.path, one.value])),
      outputs: outputsOf(job),
      obstacle: entry && (() => removalAhead(job, entry)),
    },
  );
  return 'later' in ended ? ended : finish(job, evaluation, commandEntryIn(job.ledger), ended);
}

const hasCreatedDatabase = ({ run }: CommandApplyContext, { databases }: CommandEvaluation): boolean =>
  databases.some(
    ({ isUsed, entries }) => isUsed && entries.some((one) => one.createdBy === 'lockkeeper' && one.run === run.id),
  );

/** Whether a person has approved the line's files, or has asked to recreate it. */
const isAccepted = ({ run, line }: CommandApplyContext): boolean =>
  Boolean(run.settings.protects?.length || run.request.options.recreate?.includes(line.spec.id));

async function finish(
  job: CommandApplyContext,
  evaluation: CommandEvaluation,
  entry: CommandEntry | undefined,
  ended: EndedCommand,
): Promise<JobOutcome> {
  const { outcome, record, outputs, problem, stored, warnings = [], unrecorded, recordedEarlier = [], failed } = ended;
  const before = withLagging(withUnrecorded(entry?.record ?? {}, unrecorded), ended.lagging);
  const earlier = before.last && !isNewDatabase(evaluation, before.last) ? before.last : undefined;
  const isNewCopy = !earlier && hasCreatedDatabase(job, evaluation);
  const marked = withRepeatedVersions(
    withCopiedFromParent(before, isNewCopy ? recordedEarlier : []),
    recordedEarlier,
    earlier,
    evaluation.shared,
  );
  const ran = withRolledBack(marked, failed, {
    earlier: isNewCopy ? emptyRecord : earlier?.migrations,
    acceptsEdits: evaluation.finding !== undefined && isAccepted(job),
  });
  const ranElsewhere = alreadyListedWarnings(job.run, job.line.spec.id, recordedEarlier, {
    begun: before.begun,
    earlier,
  });
  const begun =
    ran.begun &&
    withWarned(
      job,
      ran.begun,
      ranElsewhere.map(({ message }) => message),
    );
  const command = withinLimits(endRun(job.ports, { ...ran, ...definedFields({ begun }) }, outcome, outputs));
  const teardown = droppedTeardowns(job.ports, before, command);
  const { last } = command;
  const { notes, ...due } = dueCommand(job, evaluation);
  const simulated = job.ports.simulated && { simulated: 'the command was not run' };
  const isUnread = outcome === 'succeeded' && evaluation.command.migrations && !unrecorded && !simulated;
  const unread = isUnread && { [unreadNote]: 'the command succeeded, but its tool may have skipped files' };
  const counted =
    outcome === 'failed' && before.last && job.run.scope !== mainScope && failureNote(ran, earlier?.migrations);
  const added = [
    ...warnings,
    ...ranElsewhere,
    ...(unrecorded?.length ? [unrecordedWarning(job.run, job.line.spec.id, unrecorded, before.begun?.migrations)] : []),
    ...laggingWarnings(job.run, job.line.spec.id, before.begun?.migrations),
  ];
  const shown = {
    ...due,
    notes: { ...(before.begun && notes), ...simulated, ...unread, ...counted, ...definedFields({ teardown }) },
    ...commandPart(stored),
    ...(added.length > 0 && { warnings: [...(due.warnings ?? []), ...added] }),
  };
  const logged = loggedAttempt(job, entry?.record ?? {}, { ...ended, earlier, shown });
  await saveCommand(job, entry && { ...entry, record: { ...command, ...logged } }, record);
  if (last && outcome === 'succeeded') return resultWithOutputs(job, last, { ...shown, status: 'applied' });
  if (outcome === 'not-run' && job.run.progress.stopping && !stored.toolOutput)
    return { result: { ...emptyResult, status: 'skipped' } };
  if (last && outcome === 'unknown' && !evaluation.command.repeatable)
    return waitForPerson(job, last, shown, problem?.message);
  return { result: { ...shown, status: 'failed', ...(problem && { problem }) } };
}

/** Waiting keeps the run's other resources for the person to inspect, where a failure would roll them back. */
function waitForPerson(
  job: CommandApplyContext,
  attempt: CommandAttempt,
  shown: ResultFields,
  how?: string,
): JobOutcome {
  const problem = interruptionProblem(job, how);
  if (job.run.progress.stopping) return { result: { ...shown, status: 'failed', problem } };
  const manual = interruptionStep(job, attempt, how);
  return { result: { ...shown, status: 'waiting', waitingFor: 'confirmation', problem, manual } };
}
