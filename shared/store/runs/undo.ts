import { codedError, usageError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { type Entry, isOneTimeEntry, isOrphan } from '../../model/ledger/entry.ts';
import { hasEnded, phaseLabels } from '../../model/phase/phase.ts';
import { rollbackStep } from '../../model/run/advice/run-steps.ts';
import { appliesPlan, purposeIf, type RunOptions, type WithPurpose } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { keepsResources, type Run } from '../../model/run/run.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { createRun, type NewRun } from './create-run.ts';

interface UndoOptions extends Pick<RunOptions, 'localUser'> {
  readonly busy?: RunOptions['busy'];
  /** Also restore the values that the run updated. */
  readonly restore?: boolean | undefined;
}

/**
 * Builds a prune that removes only what `run` created. Adopted resources, manual steps and one-time actions are kept, and so are updates
 * unless `restore` is set. Protected environments require approval.
 * @throws LockkeeperError RUN_NOT_OVER; USAGE if `run` is not an apply.
 */
export function buildUndoRun(run: Run, { busy = 'wait', restore, localUser }: UndoOptions = {}): NewRun {
  const short = run.id.slice(0, 12);
  if (!hasEnded(run)) {
    const message = `Run ${short} cannot be undone because it has not ended (${phaseLabels[run.phase]}).`;
    throw codedError('RUN_NOT_OVER', message, { verb: 'cancel', run: run.id, to: 'stop it first' });
  }
  const back = purposeIf(run, 'rollback');
  if (back)
    throw usageError(`Run ${short} is a rollback, which cannot be undone.`, {
      ...rollbackStep(run, back.from.commit, definedFields({ plan: back.plan })),
      to: 'return to the commit that it replaced',
    });
  if (!appliesPlan(run.kind)) {
    const message = `Run ${short} (${run.kind === 'destroy' ? run.kind : traitsOf(run).word}) is no apply, and created nothing to undo.`;
    throw usageError(message, { verb: 'list-runs', to: 'find the id of an apply' });
  }
  const { repository, plan, environment, scope, commit, branch, pullRequest } = run;
  const { name, path } = plan;
  const purpose = { name: 'undo', run: run.id, ...(restore && { restore }) } as const;
  const where = {
    repository,
    plan: { name, path },
    environment,
    scope,
    commit,
    branch,
    ...(pullRequest === undefined ? {} : { pullRequest }),
  };
  return { purpose, ...where, options: { busy, ...(localUser && { localUser }) } };
}

/** Creates and queues an undo run and returns its id. `start` is the command or event id, used to deduplicate. @throws LockkeeperError RUN_NOT_OVER, USAGE. */
export async function undoRun(
  ports: Pick<BasePorts, 'table' | 'ids' | 'queues' | 'clock'>,
  run: Run,
  {
    start = ports.ids.fresh(),
    triggeredBy,
    ...options
  }: UndoOptions & { readonly start?: string; readonly triggeredBy?: string | undefined } = {},
): Promise<string> {
  return createRun(ports, start, {
    ...buildUndoRun(run, options),
    ...(triggeredBy === undefined ? {} : { triggeredBy }),
  });
}

/** Selects orphans, everything for `forget` and `move` or, for an undo, the entries that the run created. Replacements from `--recreate` are kept, since the resource existed before that run. */
export function pruneFilter(run: WithPurpose): (entry: Entry) => boolean {
  if (keepsResources(run) && !purposeIf(run, 'forget')?.orphans) return () => true;
  const undo = purposeIf(run, 'undo')?.run;
  if (undo === undefined) return isOrphan;
  return (entry) =>
    entry.run === undo && entry.createdBy !== 'adopted' && entry.replaces?.run !== undo && !isOneTimeEntry(entry);
}
