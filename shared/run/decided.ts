import { type Decision, makeSureOf, noteIgnored, readDecisions } from '../approvals/decision.ts';
import { electorateFor } from '../approvals/electorate.ts';
import { type Judged, judgeDecisions } from '../approvals/judge-decisions.ts';
import { type Problem, problemOf } from '../errors/error.ts';
import { policyOf } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import { Again } from './again.ts';
import { questionOf, type Run } from './items.ts';
import { loadPolicy } from './load-policy.ts';
import type { ReportedDecision } from './report.ts';
import { logEvent } from './run-log.ts';
import type { ControlWorld } from './world.ts';

/** Converts decisions for reports and receipts. Local users are not authenticated, so they are marked unverified. */
export const reportedDecisions = (decisions: readonly Decision[]): ReportedDecision[] =>
  decisions.map(({ verdict, person, at }) => ({
    verdict,
    person: person.name,
    standing: person.through === 'machine' ? 'unverified, self' : 'verified',
    through: person.through,
    at,
  }));

/**
 * Evaluates the run's decisions against the currently eligible approvers. Logs each ignored decision once.
 * @param policy the default branch's policy, if already loaded.
 */
export async function judgeAsked(world: ControlWorld, run: Run, policy?: Policy): Promise<Judged> {
  const question = { ...questionOf(run), run: run.id };
  const answers = await readDecisions(world.table, question);
  const decisions = world.codeHost.unverified ? withoutHost(answers) : answers;
  const people = decisions.map(({ person }) => person);
  // Local decisions do not depend on policy.
  const known = policy ?? (people.some(({ through }) => through !== 'machine') ? await policyNow(world, run) : policyOf());
  if (known === undefined) return { counted: [], ignored: [] };
  // mutation-point: decision.none-yet
  if (decisions.length === 0) return { counted: [], ignored: [], approvals: { by: [], required: run.required ?? 1 } };
  const judged = judgeDecisions(decisions, await electorateFor(world, known, run, people));
  // During a GitHub outage eligibility is unknown, so no decision is marked as ignored.
  for (const { decision, code, why } of world.codeHost.unverified ? [] : judged.ignored) {
    const masked = world.redactor.mask(why);
    if (!(await noteIgnored(world, question, decision, masked))) continue;
    world.log.warn('decision ignored', { run: run.id, person: world.redactor.mask(decision.person.name), code, why: masked });
    await logEvent(world, run, 'decision ignored', { detail: `${world.redactor.mask(decision.person.name)}: ${masked}` });
  }
  return judged;
}

/** During a GitHub outage only AWS principals can be verified. An unverifiable rejection may prove valid later, so it blocks all approvals. */
function withoutHost(answers: readonly Decision[]): Decision[] {
  const blocked = answers.some(({ verdict, person, ignored }) => verdict === 'reject' && person.through !== 'aws' && ignored === undefined);
  return answers.filter(({ verdict, person }) => person.through === 'aws' && !(blocked && verdict === 'approve'));
}

/** Explains to a user why their decision does not count, or returns undefined if it does. Stores nothing. */
export async function whyIgnored(world: ControlWorld, run: Run, decision: Decision): Promise<Problem | undefined> {
  const policy = await policyNow(world, run);
  if (!policy) return { code: 'POLICY_INVALID', message: 'Your decision was recorded, but no decision counts until the policy file is fixed.' };
  const first = await ignoredBy(world, policy, run, decision);
  return first && { code: first.code, message: `Your decision was recorded but does not count. ${first.why}` };
}

async function ignoredBy(world: ControlWorld, policy: Policy, run: Run, decision: Decision): Promise<Judged['ignored'][number] | undefined> {
  return judgeDecisions([decision], await electorateFor(world, policy, run, [decision.person])).ignored[0];
}

/** Marks an ineligible decision as ignored, so a valid one can replace it. Returns whether it is ignored. */
export async function standsForNothing(world: ControlWorld, run: Run, decision: Decision): Promise<boolean> {
  const policy = await policyNow(world, run);
  const found = policy && (await ignoredBy(world, policy, run, decision));
  if (found) await noteIgnored(world, { ...questionOf(run), run: run.id }, decision, world.redactor.mask(found.why));
  return found !== undefined;
}

/** An invalid policy names no approvers, so the request stays open until the policy is fixed. */
async function policyNow(world: ControlWorld, run: Run): Promise<Policy | undefined> {
  try {
    return await loadPolicy(world, run.repository);
  } catch (error) {
    const problem: Problem = problemOf(error);
    if (problem.code !== 'POLICY_INVALID') throw error;
    world.log.warn('decisions cannot be evaluated because the policy is invalid', { run: run.id, code: problem.code });
    return undefined;
  }
}

/**
 * Locks decisions against withdrawal just before the run acts on them (P7).
 * @throws RetryLater if one changed since it was read.
 */
export async function sureOf(world: ControlWorld, run: Run, counted: readonly Decision[]): Promise<readonly Decision[]> {
  if (await makeSureOf(world, { ...questionOf(run), run: run.id }, counted, run.step?.attempt ?? 0)) return counted;
  throw new Again(`a decision on run ${run.id} was withdrawn during the approval check`, 0);
}
