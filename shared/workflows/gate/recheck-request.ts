import { authorizeRequester } from '../../approvals/decisions/authorize-requester.ts';
import type { Problem } from '../../errors/error.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import type { Policy } from '../../model/config/policy.ts';
import { dashboardRequestOf } from '../../model/run/purpose/purpose.ts';
import type { Run } from '../../model/run/run.ts';
import { readRequesters } from '../../reporting/dashboard/requesters.ts';
import type { Ports } from '../../runtime/ports.ts';
import { findActiveFreeze, frozenProblem } from '../../store/freezes/active-freeze.ts';

/**
 * The final check for a dashboard run that needs no approval: the request has not expired, there is no freeze, and a requester is still
 * authorized. Otherwise ends the run and returns false.
 */
export async function recheckDashboardRequest(ports: Ports, run: Run, policy: Policy): Promise<boolean> {
  const found = await refusal(ports, run, policy);
  if (!found) return true;
  await closeEarly(ports, run, found.code === 'EXPIRED' ? 'expired' : 'failed', found.message, found);
  return false;
}

async function refusal(
  ports: Pick<Ports, 'codeHost' | 'mode' | 'table' | 'clock'>,
  run: Run,
  policy: Policy,
): Promise<Problem | undefined> {
  const dashboardRequest = dashboardRequestOf(run);
  if (dashboardRequest && dashboardRequest.expiresAt <= ports.clock.now())
    return {
      code: 'EXPIRED',
      message: 'The dashboard request expired. Nothing was applied.',
      hint: 'Select the checkbox again.',
    };
  const freeze = await findActiveFreeze(ports, run);
  if (freeze) return frozenProblem(freeze);
  if (ports.codeHost.unverified)
    return {
      code: 'TICK_UNVERIFIED',
      message: 'GitHub is unavailable, so the requester’s permissions could not be verified.',
    };
  const place = { repository: run.repository, environment: run.environment, commit: run.commit, protects: [] };
  let why: Problem = { code: 'TICK_UNVERIFIED', message: 'No requester is recorded for this run.' };
  for (const { login } of await readRequesters(ports.table, run)) {
    const refused = await authorizeRequester(ports, policy, place, login);
    // mutation-point: dashboard.reauthorize
    if (!refused) return undefined;
    why = refused;
  }
  return why;
}
