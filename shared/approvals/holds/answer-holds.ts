/** What a person's approval does to the holds that its request showed (P7). */

import type { Decision } from '../../model/approval/decision.ts';
import { type Hold, isActive } from '../../model/approval/hold.ts';
import type { PlanDocument } from '../../model/approval/plan-document.ts';
import type { Policy } from '../../model/config/policy.ts';
import { modeOf } from '../../model/run/mode.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { RunWithRequest } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { announceHolds } from '../../reporting/publish/notifications/announce-holds.ts';
import { publishSoakAgain } from '../../reporting/publish/publish-again.ts';
import type { Ports } from '../../runtime/ports.ts';
import { updateHold } from '../../store/holds/holds.ts';
import { isoNow } from '../../time/timestamps.ts';
import { evaluateDecisions } from '../decisions/evaluate-decisions.ts';
import { approversOfRequest } from '../evaluate-request.ts';
import { valuesOfRun } from '../gate/declared-values.ts';
import { holdAddress, holdsOfRun, isShown } from '../gate/holds-of-run.ts';
import { barredAuthorsOf, canLift, isReleasedBy } from '../gate/lifted-holds.ts';

/**
 * Lifts the holds that this release answers, and stops refusing the values that it writes. Does nothing for a release
 * that is empty or that rules allowed. Safe to repeat.
 */
export async function answerHolds(
  ports: Ports,
  run: RunWithRequest,
  policy: Policy,
  document: PlanDocument,
): Promise<void> {
  const { decisions = [], allowedBy } = run.approval.consumed ?? {};
  if (decisions.length === 0 || allowedBy || traitsOf(run).appliesReleased) return;
  const holds = await holdsOfRun(ports.table, run);
  // During a GitHub outage, the plan file's values stay refused.
  const approved = await valuesOfRun(ports, run, document, ports.codeHost.unverified ? [] : holds);
  const lifted = { at: isoNow(ports.clock), by: decisions.map(({ person }) => person.name), run: run.id };
  for (const hold of holds) {
    if (hold.scope !== run.scope) continue;
    const lifts =
      (await canLift(ports, run, document, hold)) && (await isAnswered(ports, run, policy, hold, decisions));
    // `holds` includes other plans' holds. An active one covers every plan, so this plan's own copy is updated.
    const plan = isActive(hold) ? run.plan.name : hold.plan;
    const after = await updateHold(ports, { ...holdAddress(run, hold.environment), plan }, hold.id, (now) => {
      const refused = now.refused.filter((value) => !approved.has(value));
      if (lifts && isActive(now)) return { refused, state: 'ended', lifted };
      return refused.length < now.refused.length ? { refused } : undefined;
    });
    if (after?.lifted?.run !== run.id || !modeOf(ports).publishes) continue;
    await announceHolds(ports, run.repository, [after]);
    if (after.scope === mainScope) await publishSoakAgain(ports, policy, run);
  }
}

async function isAnswered(
  ports: Ports,
  run: RunWithRequest,
  policy: Policy,
  hold: Hold,
  decisions: readonly Decision[],
): Promise<boolean> {
  if (!isShown(run, hold)) return false;
  if (isReleasedBy(run, hold)) return true;
  const eligible = await approversOfRequest(ports, run, policy, decisions);
  // mutation-point: gate.lift-without-authors
  const others = { ...eligible, own: await barredAuthorsOf(ports, run.repository, policy, hold), earlierAuthors: [] };
  return evaluateDecisions(decisions, others).verdict === 'approve';
}
