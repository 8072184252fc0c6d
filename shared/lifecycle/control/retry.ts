import { mayHaveApplied } from '../../engine/stacks/state/targeting.ts';
import { codedError, type LockkeeperError, usageError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { hasEnded, isAwaitingApproval, phaseLabels } from '../../model/phase/phase.ts';
import { checkWaitOf } from '../../model/run/check-wait.ts';
import { hasPurpose, type Purpose, type Selected, selectedBy } from '../../model/run/purpose/purpose.ts';
import { isDashboardRun, type Run } from '../../model/run/run.ts';
import { checkWaitText } from '../../render/text/approval/check-wait.ts';
import type { Ports } from '../../runtime/ports.ts';
import { promotionToRepeat } from '../../store/repositories/branch-order.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import { resumeRun } from './resume.ts';

/**
 * Creates a new run with the same commit, plan, scope and options. It checks current state under its own lease, so retrying an old commit
 * changes nothing (P6). A waiting run or a failed destroy is resumed instead.
 * @param start an inbound event's id, to deduplicate retries.
 * @param triggeredBy GitHub login of the retrying user.
 * @returns the active run's id.
 * @throws LockkeeperError RUN_NOT_OVER; USAGE for a dashboard request or `exec`.
 */
export async function retryRun(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  run: Run,
  start: string = ports.ids.fresh(),
  triggeredBy?: string,
): Promise<string> {
  // It would encrypt the current values to the first caller's key, on another user's authority.
  // mutation-point: exec.no-retry
  if (hasPurpose(run, 'exec')) throw usageError('A run of exec cannot be retried.', 'Run the exec command again.');
  // Whoever retries an expired preview wants it back, even if its removal failed.
  const hasExpired = hasEnded(run) && run.settings.previewState?.state === 'expired';
  if (!hasExpired && (await resumeRun(ports, run))) return run.id;
  if (isDashboardRun(run))
    throw usageError(
      'A run started from the dashboard cannot be retried.',
      'Select the checkbox on the dashboard again.',
    );
  if (!hasEnded(run)) throw runNotOver(run);
  const { repository, plan, environment, scope, commit, branch, pullRequest } = run;
  // `--recreate` is destructive, so a retry never repeats it.
  const { recreate: _said, afterRemovals: _awaited, ...options } = run.request.options;
  const { name, path, object } = plan;
  // Overrides apply only to the run they started.
  const { adopt: _lift, accept: _acceptance, ...kept } = options;
  return createRun(ports, start, {
    purpose: await purposeToRepeat(ports, run),
    repository,
    plan: { name, path, ...(object === undefined ? {} : { object }) },
    environment,
    scope,
    commit,
    branch,
    options: { ...kept, ...promotionToRepeat(run) },
    retryOf: run.id,
    ...definedFields({ pullRequest, triggeredBy }),
  });
}

/** Whoever retries a preview check wants the preview, whether or not the policy's result has changed. */
async function purposeToRepeat(ports: Pick<Ports, 'table'>, run: Run): Promise<Purpose> {
  const { purpose } = run.request;
  if (purpose.name === 'preview-check') return { name: 'release' };
  return 'selection' in purpose ? { ...purpose, ...(await selectionToRepeat(ports, run)) } : purpose;
}

/** A retry keeps `--only` and `--target`. It drops `--replace` if the earlier run may already have replaced the resources. */
export async function selectionToRepeat(
  { table }: Pick<Ports, 'table'>,
  { id, request }: Run,
): Promise<Selected | undefined> {
  const { selection, replyTo } = selectedBy({ request });
  if (!selection) return undefined;
  const { replace, ...rest } = selection;
  const line = replace && (await readRunLine(table, id, selection.only[0] ?? ''));
  // A line that was interrupted has no result, but its tool may have gone on.
  const isSpent = line && (mayHaveApplied(line) || (line.phase === 'applying' && !line.result));
  return { selection: isSpent ? rest : selection, ...definedFields({ replyTo }) };
}

function runNotOver(run: Run): LockkeeperError {
  const short = run.id.slice(0, 12);
  const checks = checkWaitOf(run);
  if (checks) return codedError('RUN_NOT_OVER', `Run ${short} has not ended. ${checkWaitText(checks)}`);
  if (!isAwaitingApproval(run))
    return codedError('RUN_NOT_OVER', `Run ${short} is still running (${phaseLabels[run.phase]}).`);
  const digest = run.approval.request?.digest.slice(0, 12) ?? '';
  const { partial, request } = run.approval;
  if (partial?.q === request.q && partial.by.length >= partial.required) {
    const message = `Run ${short} needs no more approvals, but is still waiting, for example for a freeze to end or a window to open.`;
    return codedError('RUN_NOT_OVER', message, { verb: 'status', to: 'see what it waits for' });
  }
  return codedError(
    'RUN_NOT_OVER',
    `Run ${short} is waiting for approval of plan ${digest}.`,
    { verb: 'approve', digest, through: run.settings.channels, to: 'let it continue' },
    { verb: 'reject', digest, through: run.settings.channels, to: 'end it' },
  );
}
