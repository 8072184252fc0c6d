import type { Problem } from '../../errors/error.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { outputVariable } from '../../model/iac/command-work.ts';
import {
  type CommandAttempt,
  type DestroyCommand,
  endAttempt,
  withAbandonedAttempt,
} from '../../model/ledger/command-entry.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import type { JobOutcome, LineResult } from '../../model/run/run-line.ts';
import { saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { previousUndoOutcome } from '../apply/intents.ts';
import { destroyCommandEffect } from '../remove/removal-effects.ts';
import { sourceProblem } from '../stacks/job.ts';
import { forgetCommand } from '../stacks/state-problem.ts';
import type { StackUndoContext } from '../stacks/undo.ts';
import { unresolvedSecret } from '../values/check-inputs.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import { recheckSources } from '../values/production-outputs.ts';
import { commandOf, saveCommand, withCommand } from './entry.ts';
import { runCommand, stopEarlierJob } from './job.ts';
import { type CommandValues, openValues } from './values.ts';

/**
 * Runs the line's `destroy` command, at the commit and with the values of its last run, and removes its entry.
 * @param begun whether this round has already started the job.
 * @returns the ledger line if nothing is left to run; otherwise the job's result.
 */
export async function destroyCommand(
  job: StackUndoContext,
  only: (entry: Entry) => boolean,
  mayWrite: (effect: Effect) => boolean,
  begun: boolean,
): Promise<{ readonly ledger: LedgerLine } | JobOutcome | 'stale'> {
  const { ports, ledger } = job;
  const entry = commandOf(ledger);
  if (!entry || !only(entry)) return { ledger };
  if (!begun) await stopEarlierJob(job);
  const { last } = withAbandonedAttempt(entry.command, ledger);
  if (!last?.destroy) return { ledger };
  if (!begun && !mayWrite(destroyCommandEffect(ports, entry, last))) return 'stale';
  // Production may have taken the database since. Failing would only keep a closed preview alive.
  // mutation-point: command.recheck-sources
  const production = begun ? undefined : await recheckSources(job, last.sources ?? []);
  if (production) return removeEntry(job, { kept: `${entry.label}: its destroy command was not run. ${production}` });
  if (ports.simulated)
    return removeEntry(job, { destroyed: `${entry.label} (simulated: its destroy command was not run)` });
  const variables = variablesFor(job, last, last.destroy);
  if (!('values' in variables)) return failed(job, variables);

  const { path, setup, text } = last.destroy;
  const marked = withCommand(ledger, { ...entry, command: { last, destroying: job.run.id } });
  const ended = await runCommand(
    { ...job, ...(!begun && { entries: marked }) },
    {
      name: 'destroy',
      commit: last.commit,
      path,
      setup,
      text,
      variables: variables.values,
      outputs: {},
      repeatable: true,
    },
  );
  if ('later' in ended) return ended;
  if (!ended.problem)
    return removeEntry(job, { destroyed: entry.label }, ended.record && { ...ended.record, ended: ports.clock.now() });
  await saveCommand(job, { ...entry, command: endAttempt(entry.command, ended.outcome) }, ended.record);
  if (ended.outcome === 'not-run' && job.run.progress.stopping)
    return { result: { ...emptyResult, status: 'skipped' } };
  return failed(job, ended.problem, ended.stored);
}

function variablesFor(
  { ports, run, line, secrets }: StackUndoContext,
  attempt: CommandAttempt,
  destroy: DestroyCommand,
): { readonly values: CommandValues } | Problem {
  if (!line.spec.command) {
    const message = `Commands may not be run in ${run.environment}: set \`environments.${run.environment}.commands\` in the policy.`;
    return { code: 'POLICY_DENIED', message };
  }
  const unusable = sourceProblem(run, attempt.commit);
  if (unusable) return unusable;
  const stored = openValues(ports, attempt);
  if (!stored) return { code: 'SEAL_UNREADABLE', message: 'The key that encrypted its variables is lost.' };
  const values = { ...stored.variables };
  for (const [name, output] of Object.entries(stored.outputs))
    values[`env.${outputVariable}_${name.toUpperCase()}`] = output;
  for (const [path, address] of Object.entries(destroy.secrets)) {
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

function failed({ run, ledger }: StackUndoContext, cause: Problem, command: LineResult['command'] = {}): JobOutcome {
  const giveUp = `Fix the cause and remove it again. To skip the command instead, run ${forgetCommand(ledger.line, run)} first.`;
  const problem: Problem = {
    code: 'DESTROY_FAILED',
    message: `The \`destroy\` command did not succeed. ${cause.message}`,
    hint: [cause.hint, giveUp].filter(Boolean).join(' '),
  };
  return { result: { ...emptyResult, status: 'destroy_failed', problem, command } };
}

/** One write removes the entry, stores the outcome and closes the job's record. */
async function removeEntry(
  job: StackUndoContext,
  outcome: { readonly destroyed?: string; readonly kept?: string },
  external?: LedgerLine['external'],
): Promise<{ readonly ledger: LedgerLine }> {
  const { ports, scope, lease, run, ledger, guard } = job;
  const earlier = previousUndoOutcome(job);
  guard.beforeWrite(ports.timing.storeTimeout);
  return {
    ledger: await saveLedgerLine(ports, scope, lease, run.id, ledger, {
      entries: withCommand(ledger, undefined),
      undoOutcome: {
        ...earlier,
        destroyed: earlier.destroyed.concat(outcome.destroyed ?? []),
        kept: earlier.kept.concat(outcome.kept ?? []),
        run: run.id,
      },
      ...(external && { external }),
    }),
  };
}
