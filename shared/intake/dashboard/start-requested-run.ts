import { submitDecision } from '../../approvals/submit-decision.ts';
import type { RequestedChanges } from '../../model/dashboard/requested-changes.ts';
import { approvalRequestOf, type Run } from '../../model/run/run.ts';
import { recordRequester } from '../../reporting/dashboard/requesters.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readDecisions } from '../../store/approvals/decision.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { updateDashboardRequest } from '../../store/dashboard/request-store.ts';
import { createRun } from '../../store/runs/create-run.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readRun } from '../../store/runs/run-store.ts';
import { findCheckboxRun } from './checkbox-run.ts';
import type { AuthorizedRequest, RowRequest } from './validate-request.ts';

/** Resumes a request that had started or approved a run before a crash. Returns false if there is no such run. */
export async function resumeDashboardRequest(ports: Ports, request: DashboardRequest, sk: string): Promise<boolean> {
  const { box, by } = request;
  if (box === 'rescan' || !by) return false;
  if (await finishIfDecided(ports, request, by.login)) return true;
  const found = await findCheckboxRun(ports, request, sk);
  if (!found.mine) return false;
  await attachToRun(ports, { ...request, box }, sk, found.mine, by.login);
  return true;
}

/** Carries out an authorized request: approves a run waiting on the same changes, joins the checkbox's unfinished run, or starts a new one. */
export async function startRequestedRun(
  ports: Ports,
  request: RowRequest,
  sk: string,
  { run, asking, by, expiresAt }: AuthorizedRequest & Pick<RequestedChanges, 'by' | 'expiresAt'>,
): Promise<void> {
  if (asking) return approveWaitingRun(ports, request, sk, asking, by);
  const { start, id, open } = await findCheckboxRun(ports, request, sk);
  if (!open) {
    const { box, digest, at, line } = request;
    await createRun(ports, start, {
      ...run,
      options: { busy: 'wait', ticked: { box, digest, by, at, tick: sk, expiresAt, ...(line === undefined ? {} : { line }) } },
    });
  }
  await attachToRun(ports, request, sk, id, by);
}

/** Adds the requester to a run. If the run needs approval, its next step records the request as this user's approval. */
async function attachToRun(ports: Ports, request: RowRequest, sk: string, run: string, login: string): Promise<void> {
  await recordRequester(ports, run, { login, at: request.at, tick: sk });
  await updateDashboardRequest(ports, request, { state: 'working', started: run });
  await queueStep(ports, { id: run, repository: { id: request.repository } as Run['repository'] });
}

/** Approves a run that was started elsewhere. The run id is stored on the request first, because after a crash the row may no longer point to that run. */
async function approveWaitingRun(ports: Ports, request: RowRequest, sk: string, run: Run, login: string): Promise<void> {
  await recordRequester(ports, run.id, { login, at: request.at, tick: sk });
  const named = request.started === run.id ? request : await updateDashboardRequest(ports, request, { state: 'asked', started: run.id });
  if (!named) return;
  await submitDecision(ports, run, approvalRequestOf(run), { verdict: 'approve', person: { name: login, through: 'tick' }, told: sk, at: request.at });
  await updateDashboardRequest(ports, named, { state: 'done', started: run.id });
}

/** If the request's decision is already stored, wakes the run, finishes the request and returns true. */
async function finishIfDecided(ports: Ports, request: DashboardRequest, login: string): Promise<boolean> {
  const run = request.started === undefined ? undefined : await readRun(ports.table, request.started);
  if (!run?.question) return false;
  const decisions = await readDecisions(ports.table, { ...run.question, run: run.id });
  if (!decisions.some(({ person }) => person.through === 'tick' && person.name === login)) return false;
  await queueStep(ports, run);
  await updateDashboardRequest(ports, request, { state: 'done', started: run.id });
  return true;
}
