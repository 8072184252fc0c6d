import { submitDecision } from '../../approvals/decisions/submit-decision.ts';
import { sha256 } from '../../json/sha256.ts';
import { throughDashboard } from '../../model/approval/decision.ts';
import type { RequestedChanges } from '../../model/dashboard/requested-changes.ts';
import { hasRequest, type Run, type RunWithRequest, requestKeyOf } from '../../model/run/run.ts';
import { readRequesters, recordRequester } from '../../reporting/dashboard/requesters.ts';
import type { BasePorts } from '../../runtime/ports.ts';
import { readDecisions } from '../../store/approvals/decision.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { updateDashboardRequest } from '../../store/dashboard/request-store.ts';
import { createRun, runIdOf } from '../../store/runs/create-run.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { readRun } from '../../store/runs/run-store.ts';
import type { AuthorizedRequest, RowRequest } from './validate-request.ts';

/** A safety limit on runs for the same checkbox and digest. */
const maxAttempts = 100;

/** The idempotency key of a checkbox's nth run. */
const startOf = (
  { repository, box, plan, environment, line, digest, run }: DashboardRequest,
  attempt: number,
): string =>
  `tick#${sha256(JSON.stringify([repository, box, plan, environment, digest, run, attempt, ...(line === undefined ? [] : [line])]))}`;

/** Identifies a checkbox's existing or next run. */
interface CheckboxRun {
  readonly start: string;
  readonly id: string;
  /** The run, if it exists and is unfinished. */
  readonly open?: Run;
  /** The run id, if this request already started or joined the run. */
  readonly mine?: string;
}

/**
 * Finds the checkbox's unfinished run, so that concurrent requesters share it, or else the next free run id. A redelivered request gets its
 * original run, even if finished.
 */
async function findCheckboxRun(
  ports: Pick<BasePorts, 'table'>,
  request: DashboardRequest,
  sk: string,
): Promise<CheckboxRun> {
  for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
    const start = startOf(request, attempt);
    const id = runIdOf(start, { plan: { name: request.plan }, environment: request.environment });
    const run = await readRun(ports.table, id);
    if (!run) return { start, id };
    const isMine = (await readRequesters(ports.table, run)).some((one) => one.requestKey === sk);
    // mutation-point: dashboard.reuse-run
    if (run.phase !== 'done' || isMine)
      return { start, id, ...(run.phase === 'done' ? {} : { open: run }), ...(isMine ? { mine: id } : {}) };
  }
  throw new Error(
    `a checkbox for ${request.plan} in ${request.environment} has already started ${maxAttempts} runs for the same changes`,
  );
}

/** Resumes a request that had started or approved a run before a crash. Returns false if there is no such run. */
export async function resumeDashboardRequest(
  ports: BasePorts,
  request: DashboardRequest,
  sk: string,
): Promise<boolean> {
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
  ports: BasePorts,
  request: RowRequest,
  sk: string,
  { run, changes, asking, by, expiresAt }: AuthorizedRequest & Pick<RequestedChanges, 'by' | 'expiresAt'>,
): Promise<void> {
  if (asking) return approveWaitingRun(ports, request, sk, asking, by);
  const { start, id, open } = await findCheckboxRun(ports, request, sk);
  if (!open) {
    const requested = { ...changes, by, at: request.at, requestKey: sk, expiresAt };
    await createRun(ports, start, {
      ...run,
      purpose: { name: `dashboard-${changes.box}`, request: requested },
      options: { busy: 'wait' },
    });
  }
  await attachToRun(ports, request, sk, id, by);
}

/** Adds the requester to a run. If the run needs approval, its next step records the request as this user's approval. */
async function attachToRun(
  ports: BasePorts,
  request: RowRequest,
  sk: string,
  run: string,
  login: string,
): Promise<void> {
  await recordRequester(ports, run, { login, at: request.at, requestKey: sk });
  await updateDashboardRequest(ports, request, { state: 'working', started: run });
  await queueStep(ports, { id: run, repository: { id: request.repository } as Run['repository'] });
}

/** Approves a run that was started elsewhere. The run id is stored on the request first, because after a crash the row may no longer point to that run. */
async function approveWaitingRun(
  ports: BasePorts,
  request: RowRequest,
  sk: string,
  run: RunWithRequest,
  login: string,
): Promise<void> {
  await recordRequester(ports, run.id, { login, at: request.at, requestKey: sk });
  const named =
    request.started === run.id
      ? request
      : await updateDashboardRequest(ports, request, { state: 'asked', started: run.id });
  if (!named) return;
  const person = { name: login, through: throughDashboard } as const;
  await submitDecision(ports, run, run.approval.request, { verdict: 'approve', person, eventId: sk, at: request.at });
  await updateDashboardRequest(ports, named, { state: 'done', started: run.id });
}

/** If the request's decision is already stored, wakes the run, finishes the request and returns true. */
async function finishIfDecided(ports: BasePorts, request: DashboardRequest, login: string): Promise<boolean> {
  const run = request.started === undefined ? undefined : await readRun(ports.table, request.started);
  if (!run || !hasRequest(run)) return false;
  const decisions = await readDecisions(ports.table, requestKeyOf(run));
  if (!decisions.some(({ person }) => person.through === throughDashboard && person.name === login)) return false;
  await queueStep(ports, run);
  await updateDashboardRequest(ports, request, { state: 'done', started: run.id });
  return true;
}
