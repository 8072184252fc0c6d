/** `hold` and `unhold` on an installation, which also announces them. */

import { evaluateApprovalRequest } from '../../approvals/evaluate-request.ts';
import type { HeldPlace } from '../../approvals/holds/hold-voters.ts';
import { codedError } from '../../errors/error.ts';
import type { PlanSource } from '../../model/run/purpose/purpose.ts';
import { announceHolds } from '../../reporting/publish/notifications/announce-holds.ts';
import { publishSoakAgain } from '../../reporting/publish/publish-again.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listHolds } from '../../store/holds/holds.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { withPromotionStatus } from './after-lift.ts';
import type { HoldResult } from './hold-command.ts';
import { type NewHold, recordHold } from './record-hold.ts';
import { recordUnhold, type Vote } from './record-unhold.ts';
import { listedPlan } from './stored-plans.ts';

/** `plan` is a name or a path, as the user typed it. */
type Typed<T> = Omit<T, 'plan'> & { readonly plan?: string | undefined };

/** Safe to repeat. @throws LockkeeperError PLAN_MISSING, or as {@link recordHold}. */
export async function holdAndAnnounce(ports: Ports, place: HeldPlace, request: Typed<NewHold>): Promise<HoldResult> {
  const plan = request.plan === undefined ? undefined : requirePlan(place, request.plan);
  return announced(ports, place, await recordHold(ports, place, { ...request, plan }));
}

/** Safe to repeat. @throws LockkeeperError PLAN_MISSING, or as {@link recordUnhold}. */
export async function voteAndAnnounce(ports: Ports, place: HeldPlace, vote: Typed<Vote>): Promise<HoldResult> {
  const plan = vote.plan === undefined ? undefined : await heldPlanName(ports, place, vote.plan);
  const result = await announced(ports, place, await recordUnhold(ports, place, { ...vote, plan }));
  // The run's own step meets the same error, and deals with it.
  return withPromotionStatus(ports, place, result, (run) =>
    evaluateApprovalRequest(ports, run, place.policy).catch(() => undefined),
  );
}

async function announced(ports: Ports, { repository, policy }: HeldPlace, result: HoldResult): Promise<HoldResult> {
  await announceHolds(
    ports,
    repository,
    result.holds.map(({ hold }) => hold),
  );
  for (const { hold } of result.holds)
    await publishSoakAgain(ports, policy, { repository, plan: { name: hold.plan }, environment: hold.environment });
  return result;
}

function requirePlan({ policy: { plans } }: HeldPlace, nameOrPath: string): PlanSource {
  const plan = listedPlan(plans, nameOrPath);
  if (plan) return plan;
  const message = `lockkeeper.yaml on the default branch has no plan ${quoted(nameOrPath)}. It lists ${listed(plans.map(({ name }) => name))}.`;
  throw codedError('PLAN_MISSING', message, 'Name one of them, or leave out --plan to cover every plan.');
}

/** A plan that has left the policy may still be held. */
async function heldPlanName({ table }: Ports, place: HeldPlace, nameOrPath: string): Promise<string> {
  const holds = await listHolds(table, place.repository.id, place.environment);
  return holds.some(({ plan }) => plan === nameOrPath) ? nameOrPath : requirePlan(place, nameOrPath).name;
}
