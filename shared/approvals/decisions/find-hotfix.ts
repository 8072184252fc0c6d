import type { Person } from '../../model/approval/decision.ts';
import type { Hotfix, HotfixGate } from '../../model/approval/hotfix.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { Run } from '../../model/run/run.ts';
import { among } from '../../model/run/status/possible-approvers.ts';
import { type ApproverPorts, decidedRun, loadEligibleApprovers } from './eligible-approvers.ts';
import { checkEligibility, type Eligibility } from './evaluate-decisions.ts';
import { reportedApprovers, vouchedBy } from './reported-approvers.ts';

/**
 * The hotfix that lets the run skip a gate, if its approver is still eligible. Makes no request for a run without one.
 */
export async function findHotfix(
  ports: ApproverPorts,
  run: Run,
  policy: Policy,
  gate: HotfixGate,
): Promise<Hotfix | undefined> {
  for (const hotfix of run.approval.hotfixes ?? []) {
    if (!hotfix.skips.includes(gate)) continue;
    // mutation-point: hotfix.eligible
    if ((await hotfixEligibility(ports, run, policy, hotfix)).allowed) return hotfix;
  }
  return undefined;
}

/**
 * A hotfix needs one user who could approve every change that the run releases, even in an environment that requires
 * no approval.
 */
export async function hotfixEligibility(
  ports: ApproverPorts,
  run: Run,
  policy: Policy,
  { person, earlierAuthors = [] }: Pick<Hotfix, 'person' | 'earlierAuthors'>,
): Promise<Eligibility> {
  const protects = run.settings.protects?.length ? run.settings.protects : undefined;
  const target = { ...decidedRun(run), protects, unreleased: undefined };
  const known = await loadEligibleApprovers(ports, policy, target, [person]);
  const eligible = vouchedBy(ports, [person]) === 'ci' ? reportedApprovers(known, policy, run, [person]) : known;
  // A CI host has no review for a hotfix, so it counts as declared by whoever started the job.
  const declarer: Person = person.ci ? { ...person, ci: { ...person.ci, role: 'starter' } } : person;
  const eligibility = checkEligibility(declarer, 'approve', eligible);
  if (!eligibility.allowed || eligible.allowSelf) return eligibility;
  // mutation-point: hotfix.earlier-authors
  const changes = run.approval.unreleased?.changeAuthors ?? earlierAuthors;
  if (!changes.some((authors) => among(authors, person.name))) return eligibility;
  const why = `${person.name} wrote or merged an earlier change that this commit would release too. Ask another approver.`;
  return { allowed: false, code: 'NOT_AN_APPROVER', why };
}
