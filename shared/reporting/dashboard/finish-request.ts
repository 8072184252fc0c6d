import { dashboardMessage } from '../../../events/control/control-codec.ts';
import { readerAt, topicOfRun } from '../../advice/reader.ts';
import type { Step } from '../../errors/advice.ts';
import { adviceOf, type Problem, withAdvice } from '../../errors/error.ts';
import { findEffects } from '../../model/approval/plan-document.ts';
import { hasEnded, isAwaitingApproval } from '../../model/phase/phase.ts';
import type { RunStatus } from '../../model/run/report.ts';
import { isDashboardRun, type Run } from '../../model/run/run.ts';
import type { Objects } from '../../ports/objects.ts';
import { problemText } from '../../render/github/markdown-view.ts';
import { prose } from '../../render/text/escape.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { updateDashboardRequest } from '../../store/dashboard/request-store.ts';
import { readIntactLinesOfRound, readIntactRun } from '../../store/runs/run-store.ts';
import { firstFailure } from '../report/build-report.ts';
import { readRequesters } from './requesters.ts';
import { rescanRow } from './rescan-after-run.ts';

/** Ends a request as refused or expired, and stores the message for the requester. */
export async function refuseDashboardRequest(
  ports: BasePorts & Pick<Ports, 'redactor' | 'installation'>,
  request: DashboardRequest,
  problem: Problem,
): Promise<void> {
  ports.log.info('dashboard request refused', { repository: request.repository, box: request.box, code: problem.code });
  const say = requestResultText(ports, request, problem);
  await updateDashboardRequest(ports, request, { state: problem.code === 'EXPIRED' ? 'expired' : 'refused', say });
}

const checkboxLabels: Readonly<Record<DashboardRequest['box'], string>> = {
  apply: 'Apply',
  repair: 'Repair',
  'repair-all': 'Repair all',
  rescan: 'Rescan all',
};

/** Formats a problem for the requester as masked Markdown. */
function requestResultText(
  ports: Pick<Ports, 'redactor' | 'mode' | 'installation'>,
  { box, plan, environment, line }: DashboardRequest,
  problem: Problem,
  run?: Run,
): string {
  const where =
    box === 'rescan'
      ? ''
      : ` of ${line === undefined ? '' : `stack **${prose(line)}** of `}**${prose(plan)}** in **${prose(environment)}**`;
  const reader = readerAt(ports, 'dashboard', { ...(run && topicOfRun(run)), line });
  return `${checkboxLabels[box]}${where}: ${problemText(maskProblem(ports, problem), reader)}`;
}

/**
 * Finishes a request once its run awaits approval or ends. Stores a message for the requester if there was a problem, and rescans the row if
 * the run did not succeed.
 */
export async function finishDashboardRequest(
  ports: BasePorts & Pick<Ports, 'codeHost' | 'objects' | 'redactor' | 'installation'>,
  request: DashboardRequest,
): Promise<void> {
  const run = request.started === undefined ? undefined : await readIntactRun(ports.table, request.started);
  if (!run) return;
  if (isAwaitingApproval(run) && request.state === 'working')
    return void (await updateDashboardRequest(ports, request, { state: 'done', started: run.id }));
  if (!hasEnded(run)) return;
  const problem = await problemOfRun(ports, run);
  const state =
    run.outcome === 'complete' || run.outcome === 'partial'
      ? 'done'
      : run.outcome === 'expired'
        ? 'expired'
        : 'refused';
  if (state !== 'done' && isDashboardRun(run)) await rescanRow(ports, run);
  if (request.state === state && problem === undefined) return;
  await updateDashboardRequest(ports, request, {
    state,
    started: run.id,
    ...(problem ? { say: requestResultText(ports, request, problem, run) } : {}),
  });
}

/** What to tell the requester if a run ended in one of these ways without an error of its own. */
const plainEndings: Readonly<Partial<Record<RunStatus, Problem>>> = {
  expired: { code: 'EXPIRED', message: 'The approval request expired.' },
  rejected: { code: 'REJECTED', message: 'An approver rejected the plan.' },
  superseded: { code: 'SUPERSEDED', message: 'A later run replaced this one.' },
};

/** The problem to report: the run's own, or that of its first failed line. */
async function problemOfRun(
  { table, objects }: Pick<Ports, 'table' | 'objects'>,
  run: Run,
): Promise<Problem | undefined> {
  const { id, outcome } = run;
  const { problem, warnings = [] } = run.progress;
  if (outcome === 'complete') return warnings.find(({ code }) => code === 'DRIFT_GONE');
  if (outcome === 'partial') return undefined;
  if (problem) return withRepairComment(objects, run, problem);
  const plain = outcome && plainEndings[outcome];
  if (plain) return plain;
  const failed = outcome === 'failed' ? firstFailure(await readIntactLinesOfRound(table, run)) : undefined;
  if (failed) {
    const message = `Line ${failed.line}: ${failed.problem.message}`;
    return { ...failed.problem, message, details: { line: failed.line } };
  }
  return {
    code: 'INTERNAL',
    message: `Run ${id.slice(0, 12)} ended with status ${outcome ?? 'unknown'}.`,
    next: [{ verb: 'receipt', run: id, when: 'For details' }],
  };
}

/** Queues every dashboard request that started or approved the run. Idempotent. */
export async function wakeDashboardRequests(
  ports: Pick<Ports, 'table' | 'queues'>,
  run: Pick<Run, 'id' | 'repository' | 'request' | 'scan'>,
): Promise<void> {
  if (!isDashboardRun(run) && !run.scan.onDashboard) return;
  for (const { requestKey } of await readRequesters(ports.table, run))
    await ports.queues.control(dashboardMessage(run.repository.id, requestKey));
}

const maxCommands = 3;

/** A checkbox acts on the row's commit. A line comment acts on the environment's own, so it can repair while that one soaks. */
async function withRepairComment(objects: Objects, run: Run, problem: Problem): Promise<Problem> {
  const { purpose } = run.request;
  if (purpose.name !== 'dashboard-repair' || problem.code !== 'PROMOTION_PENDING') return problem;
  const lines = await findEffects(objects, purpose.request.digest);
  const steps = lines.slice(0, maxCommands).map(
    ({ id }): Step => ({
      verb: 'reconcile',
      line: id,
      to: `repair ${id} from the commit that ${run.environment} has now`,
    }),
  );
  const more = lines.length > maxCommands && 'The other lines can be repaired like these.';
  return withAdvice(problem, ...adviceOf(problem), more, ...steps);
}
