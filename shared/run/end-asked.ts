import type { Decision } from '../approvals/decision.ts';
import { closeApprovalRequest } from '../approvals/question.ts';
import type { Problem } from '../errors/error.ts';
import type { Freeze } from '../freeze/freeze.ts';
import { frozenProblem } from '../freeze/frozen.ts';
import { readStaleRecords } from '../guard/stale.ts';
import { dropOpenRuns } from '../ledger/head.ts';
import { buildReport } from './assemble.ts';
import { reportedDecisions } from './decided.ts';
import { endRun } from './ending.ts';
import { approvalRequestOf, type Run } from './items.ts';
import { countManagedResources } from './managed.ts';
import { publish } from './publish.ts';
import type { RunStatus } from './report.ts';
import { storeReport } from './reports.ts';
import { runScope } from './run-scope.ts';
import { readLinesOfRound } from './run-store.ts';
import { finalizeAs, hasApplied } from './settle-asked.ts';
import type { Ports } from './world.ts';

/** Ends a run that is waiting for approval. Changes approved in earlier rounds are kept and get a receipt. */
export async function endAwaitingRun(
  ports: Ports,
  run: Run,
  status: Extract<RunStatus, 'rejected' | 'expired' | 'cancelled' | 'superseded' | 'stale' | 'failed'>,
  { answers = [], problem }: { readonly answers?: readonly Decision[]; readonly problem?: Problem } = {},
): Promise<void> {
  const { q, digest } = approvalRequestOf(run);
  // mutation-point: request.close-on-end
  await closeApprovalRequest(ports, { q, digest, run: run.id });
  if (await hasApplied(ports, run)) await finalizeAs(ports, run, status, { answers, ...(problem ? { problem } : {}) });
  else await endWithoutReceipt(ports, problem ? { ...run, problem } : run, status, answers);
}

/** The error for an approved plan that expired, either during a freeze or before it could be applied. */
export const approvalExpiredProblem = (run: Run, freeze?: Freeze): Problem =>
  freeze
    ? frozenProblem(freeze, run.options.ticked ? undefined : run)
    : {
        code: 'EXPIRED',
        message: `The approval of plan ${approvalRequestOf(run).digest.slice(0, 12)} expired before all changes were applied.`,
        ...(run.options.ticked ? { hint: 'Select the checkbox on the dashboard again.' } : {}),
      };

async function endWithoutReceipt(ports: Ports, run: Run, status: RunStatus, counted: readonly Decision[]): Promise<void> {
  const lines = await readLinesOfRound(ports.table, run);
  const managed = await countManagedResources(ports, run);
  const decisions = reportedDecisions(counted);
  const finishedAt = new Date(ports.clock.now()).toISOString();
  const question = approvalRequestOf(run);
  const shown = { digest: question.digest, expiresAt: new Date(question.expiresAt).toISOString() };
  const report = ports.redactor.maskJson(
    buildReport(run, { status, lines, managed, finishedAt, question: shown, decisions, stops: await readStaleRecords(ports, run.id) }),
  );
  const key = await storeReport(ports, report);
  await publish(ports, run, report);
  await dropOpenRuns(ports, runScope(run), [run.id]);
  await endRun(ports, run, report, key);
}
