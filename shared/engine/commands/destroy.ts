import { advised } from '../../errors/advice.ts';
import { ownAdviceOf, type Problem } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { outputVariable } from '../../model/iac/command-work.ts';
import { commandEntryIn, commandPart, commandSettingsOf } from '../../model/kinds/command.ts';
import { type CommandEntry, type CommandRecord, endAttempt, type Teardown } from '../../model/ledger/command-entry.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { teardownsOf } from '../../model/ledger/teardown.ts';
import type { CommandJobRecord } from '../../model/run/lines/command-job.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { moreWarnings, previousUndoOutcome, removalWarnings } from '../apply/intents.ts';
import { sourceProblem } from '../stacks/job/job.ts';
import { forgetStep } from '../stacks/state/state-problem.ts';
import type { StackUndoContext } from '../stacks/undo.ts';
import { unresolvedSecret } from '../values/check-inputs.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import { recheckSources } from '../values/production-outputs.ts';
import { type EndedCommand, runCommand, stopEarlierJob } from './job.ts';
import { saveCommand, withCommand } from './records/entry.ts';
import { type CommandValues, openValues } from './records/values.ts';
import { lateUser } from './teardown/crossing.ts';
import { destroyCommandEffect } from './teardown/preview-destroy.ts';
import { findResourceUser, notRunNote } from './teardown/remaining-user.ts';
import { overwrittenNote, settleCommand, shownTeardown } from './teardown/teardowns.ts';

interface DestroyJob extends StackUndoContext {
  /** This round has started a job for the line. */
  readonly begun: boolean;
  readonly removes: (entry: Entry) => boolean;
  readonly mayWrite: ((effect: Effect) => boolean) | undefined;
  readonly mayLeave: (entry: Entry) => boolean;
}

type Destroyed = { readonly ledger: LedgerLine } | JobOutcome;

/** An entry, with the teardown that is next and those after it. */
interface Due {
  readonly entry: CommandEntry;
  readonly command: CommandRecord;
  readonly teardown: Teardown;
  readonly rest: readonly Teardown[];
}

/**
 * Runs the line's teardowns, one job at a time, and removes its entry with the last.
 * @returns the ledger line if nothing is left to run; otherwise the job's result.
 */
export async function destroyCommand(job: DestroyJob): Promise<Destroyed | 'stale'> {
  const { ports, run, ledger, line, mayWrite, mayLeave } = job;
  const entry = commandEntryIn(ledger);
  if (!entry || !job.removes(entry)) return { ledger };
  const isRunning = job.begun && entry.record.destroying === run.id;
  if (!isRunning) await stopEarlierJob(job);
  const command = isRunning ? entry.record : await settleCommand(ports, entry.record, ledger);
  const [teardown, ...rest] = teardownsOf(command);
  if (!teardown || !command.last) return { ledger };
  const due = { entry, command, teardown, rest };
  if (isRunning) return runTeardown(job, due);

  const leave = (kept: string) => (mayLeave(entry) ? finishTeardown(job, { ...due, rest: [] }, { kept }) : 'stale');
  if (line.spec.passed) return leave(line.spec.passed);
  // Production may have taken the database since. Failing would only keep a closed preview alive.
  // mutation-point: command.recheck-sources
  const production = await recheckSources(job, teardown.sources ?? []);
  if (production)
    return finishTeardown(job, due, { kept: `${entry.label}: its destroy command was not run. ${production}` });
  const user = await findResourceUser(job, [teardown, ...rest]);
  if (user && !user.mayInherit) return leave(notRunNote(entry, user));
  // The user came after the removal was prepared. Only that step can pass the teardown on.
  if (user) return failed(job, { code: 'RESOURCE_IN_USE', message: `It was not run, because ${user.why}.` });
  if (mayWrite && !mayWrite(destroyCommandEffect(ports, entry, command.last))) return 'stale';
  if (!ports.simulated) return runTeardown(job, due);
  const destroyed = `${entry.label} (simulated: its destroy command was not run)`;
  return finishTeardown(job, { ...due, rest: [] }, { destroyed });
}

async function runTeardown(job: DestroyJob, due: Due): Promise<Destroyed> {
  const { ports, run, ledger } = job;
  const { entry, command, teardown, rest } = due;
  const { checkout, commit, destroy } = teardown;
  const source = checkout && run.settings.sources?.[checkout.object] ? checkout.object : commit;
  const variables = variablesFor(job, teardown, source);
  if (!('values' in variables)) return failTeardown(job, due, { outcome: 'not-run', problem: variables, stored: {} });

  const marked = { ...command, destroying: run.id };
  const ended = await runCommand(
    { ...job, entries: withCommand(ledger, { ...entry, record: marked }) },
    {
      name: rest.length === 0 ? 'destroy' : `destroy ${teardown.run} ${teardown.at}`,
      source,
      path: destroy.path,
      setup: destroy.setup,
      text: destroy.text,
      variables: variables.values,
      outputs: {},
      repeatable: true,
      obstacle: () => lateUser(job, { ...entry, record: command }),
    },
  );
  if ('later' in ended) return ended;
  const { problem, record } = ended;
  if (problem) return failTeardown(job, { ...due, command: marked }, { ...ended, problem });
  const outcome = { ...outcomeOf(job, due), warnings: ended.warnings };
  return finishTeardown(job, due, outcome, record && { ...record, ended: ports.clock.now() });
}

/** Tells several teardowns apart by their values, and warns of one that may have missed something. */
function outcomeOf(job: DestroyJob, { entry: { label }, teardown, rest }: Due): Outcome {
  const values = shownTeardown(job.ports, teardown);
  const hasOutputs = Object.keys(openValues(job.ports, teardown)?.outputs ?? {}).length > 0;
  const isOneOfSeveral = rest.length > 0 || previousUndoOutcome(job).destroyed.some((one) => one.startsWith(label));
  const destroyed = isOneOfSeveral && values ? `${label} (${values})` : label;
  const { unrecorded, overwritten } = teardown;
  const names = unrecorded?.length ? ` (${unrecorded.join(', ')})` : '';
  const isUnrecorded = unrecorded && (unrecorded.length > 0 || !hasOutputs);
  const doubts = [
    ...(isUnrecorded
      ? [`a run did not succeed, and its outputs were not recorded${names}. Check that it left nothing behind`]
      : []),
    ...(overwritten === undefined ? [] : [overwrittenNote(overwritten)]),
  ];
  return { destroyed, ...(doubts.length > 0 && { kept: `${label}: ${doubts.join('. ')}` }) };
}

function variablesFor(
  { ports, run, line, secrets }: DestroyJob,
  teardown: Teardown,
  source: string,
): { readonly values: CommandValues } | Problem {
  if (!commandSettingsOf(line.spec)) {
    const message = `Commands may not be run in ${run.environment}: set \`environments.${run.environment}.commands\` in the policy.`;
    return { code: 'POLICY_DENIED', message };
  }
  const unusable = sourceProblem(run, source);
  if (unusable) return unusable;
  const stored = openValues(ports, teardown);
  if (!stored) {
    const message = 'Its stored variables are damaged, or the key that encrypted them is lost.';
    return {
      code: 'SEAL_UNREADABLE',
      message,
      hint: 'Restore the key or the ledger item, or remove what it made by hand.',
    };
  }
  const values = { ...stored.variables };
  for (const [name, output] of Object.entries(stored.outputs))
    values[`env.${outputVariable}_${name.toUpperCase()}`] = output;
  for (const [path, address] of Object.entries(teardown.destroy.secrets)) {
    const value = secrets.references[address];
    if (value === undefined)
      return unresolvedSecret(path, address, {
        [address]: `the policy does not allow ${address}`,
        ...secrets.failures,
      });
    values[path] = { value, sensitive: true };
  }
  return { values };
}

type Failure = Pick<EndedCommand, 'outcome' | 'stored'> &
  Partial<Pick<EndedCommand, 'record' | 'warnings'>> & { readonly problem: Problem };

/** The teardown goes to the end of the list, so that the next removal gets to the others. */
async function failTeardown(
  job: DestroyJob,
  { entry, command, teardown, rest }: Due,
  { outcome, record, problem, stored, warnings }: Failure,
): Promise<JobOutcome> {
  const isSkipped = outcome === 'not-run' && job.run.progress.stopping;
  const teardowns = isSkipped ? [teardown, ...rest] : [...rest, { ...teardown, hasFailed: true as const }];
  await saveCommand(job, { ...entry, record: { ...endAttempt(command, outcome), teardowns } }, record);
  if (isSkipped) return { result: { ...emptyResult, status: 'skipped' } };
  const values = teardown.origin === 'succeeded' ? '' : shownTeardown(job.ports, teardown);
  const whose = values && ` It had the values of a run that did not succeed: ${values}.`;
  return failed(job, { ...problem, message: `${problem.message}${whose}` }, stored, warnings);
}

function failed(
  job: DestroyJob,
  cause: Problem,
  stored: CommandJobRecord = {},
  noticed: readonly Problem[] = [],
): JobOutcome {
  const problem: Problem = {
    code: 'DESTROY_FAILED',
    message: `The \`destroy\` command did not succeed. ${cause.message}`,
    ...advised(
      ...ownAdviceOf(cause),
      !cause.next?.some(({ verb }) => verb === 'retry') && { verb: 'retry', run: job.run.id, first: 'fix the cause' },
      { ...forgetStep(job.ledger.line, job.run), to: 'skip the command instead' },
    ),
  };
  const { destroyed, kept, warnings = [] } = previousUndoOutcome(job);
  const done = {
    ...(destroyed.length > 0 && { notes: { destroyed: destroyed.join(', ') } }),
    ...(kept.length > 0 && { kept }),
    ...removalWarnings([...warnings, ...noticed.map(({ message }) => message)]),
  };
  return { result: { ...emptyResult, status: 'destroy_failed', problem, ...commandPart(stored), ...done } };
}

interface Outcome {
  readonly destroyed?: string;
  readonly kept?: string;
  readonly warnings?: EndedCommand['warnings'];
}

/** One write removes the teardown, stores the outcome and closes the job's record. The entry goes with its last teardown. */
async function finishTeardown(
  job: DestroyJob,
  { entry, command, rest }: Due,
  outcome: Outcome,
  external?: LedgerLine['external'],
): Promise<Destroyed> {
  const { ports, scope, lease, run, ledger, guard } = job;
  const earlier = previousUndoOutcome(job);
  // If the removal stops here, the next apply has to run the command again.
  const remaining = { ...endAttempt({ ...command, destroying: run.id }, 'failed'), teardowns: rest };
  guard.beforeWrite(ports.timing.storeTimeout);
  const saved = await saveLedgerLine(ports, scope, lease, run.id, ledger, {
    entries: withCommand(ledger, rest.length > 0 ? { ...entry, record: remaining } : undefined),
    undoOutcome: {
      ...earlier,
      destroyed: [...new Set(earlier.destroyed.concat(outcome.destroyed ?? []))],
      kept: [...new Set(earlier.kept.concat(outcome.kept ?? []))],
      ...moreWarnings(
        earlier,
        outcome.warnings?.map(({ message }) => message),
      ),
      run: run.id,
    },
    ...(external && { external }),
  });
  return rest.length > 0 ? { later: 0 } : { ledger: saved };
}
