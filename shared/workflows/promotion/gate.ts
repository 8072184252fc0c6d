/** The promotion gate (P14). An apply passes it before it plans, and again under the lease. */

import { findHotfix } from '../../approvals/decisions/find-hotfix.ts';
import { wasTip } from '../../approvals/gate/was-tip.ts';
import { ownAdviceOf, type Problem, withAdvice } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { environmentsWritten, type LoadedPlan } from '../../lifecycle/plan/load-plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { type Concern, distinctConcerns } from '../../model/promotion/concern.ts';
import { covers, type Evidence, isHeld, nextStepAt, type PlannedSoak } from '../../model/promotion/promotion.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { followsBranch, type Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { channelsOf, environmentPolicy, isProtected } from '../../policy/policy.ts';
import { isInChain, isPushed, soakIn, waitingFor } from '../../policy/promotion.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readStage } from '../../store/promotion/stage.ts';
import { mayTrailTip } from '../../store/repositories/branch-order.ts';
import { freeStep, saveRunOrRetry } from '../../store/runs/run-store.ts';
import { upstreamRefusal } from '../../store/sides/environment-side.ts';
import { awaitEvidence, findEvidence, isReleasedHere } from './evidence.ts';
import { checkOrder, isCurrentCommit, type Refusal, superseded, takeTurn, takeTurnNow } from './take-turn.ts';
import { verifyProblems } from './verify-lines.ts';

/** `verifying`: the upstream environment is running its last check. */
type Verdict = Refusal | { readonly status: 'verifying' } | { readonly status: 'passed'; readonly from?: Evidence };

/**
 * Returns the run with what it must remember of promotion, or undefined if it has ended or has to wait. Makes no
 * request if the policy has no `after`.
 */
export async function passPromotionGate<R extends Run>(
  ports: Ports,
  run: R,
  loaded: LoadedPlan,
): Promise<R | undefined> {
  if (loaded.past) return run;
  const verdict = await judge(ports, run, loaded);
  if (verdict.status === 'verifying') return void (await freeStep(ports, run));
  if (verdict.status !== 'passed')
    return void (await closeEarly(ports, run, verdict.status, withHotfixStep(run, loaded, verdict.problem)));
  if (!run.settings.promotion && !isInChain(loaded.policy, run.environment) && !verdict.from) return run;
  if (run.scope !== mainScope && !verdict.from) return run;
  const concerns = await findConcerns(ports, run, loaded.policy, verdict.from);
  const promotion = definedFields({ from: verdict.from, soak: await planSoak(ports, run, loaded), concerns });
  if (run.settings.promotion && canonicalJson(run.settings.promotion) === canonicalJson(promotion)) return run;
  return { ...run, ...(await saveRunOrRetry<Run>(ports, run, { settings: { promotion } })) };
}

/** A hotfix ends every wait for promotion. */
function withHotfixStep({ id, environment }: Run, { policy }: LoadedPlan, problem: Problem): Problem {
  if (problem.code !== 'PROMOTION_PENDING') return problem;
  const through = channelsOf(policy, [environment]);
  return withAdvice(problem, ...ownAdviceOf(problem), {
    verb: 'hotfix',
    run: id,
    through,
    to: 'skip the promotion order',
  });
}

const isWhole = (run: Run): boolean => run.scope === mainScope && !traitsOf(run).isPartial;

/** A release is started by a push or by promotion. Any other apply is a user's, who gets an error instead of a turn. */
const isRelease = (run: Run): boolean => followsBranch(run) && isWhole(run);

async function judge(ports: Ports, run: Run, loaded: LoadedPlan): Promise<Verdict> {
  const { policy } = loaded;
  const inChain = isInChain(policy, run.environment);
  const [invalid] = isWhole(run) ? await verifyProblems(ports, run, loaded) : [];
  if (invalid) return { status: 'failed', problem: invalid };
  const isHotfix = (await findHotfix(ports, run, policy, 'order')) !== undefined;
  // mutation-point: promotion.gate
  const passed = isHotfix ? { status: 'passed' as const } : await checkUpstreams(ports, run, loaded);
  if (passed.status !== 'passed') return passed;
  if (isRelease(run) && (inChain || mayTrailTip(run))) {
    const refusal = await checkRelease(ports, run, loaded, { ...passed, isHotfix });
    if (refusal) return refusal;
  }
  if (isHotfix && inChain && run.scope === mainScope) await takeTurnNow(ports, run);
  return passed;
}

type Passed = Extract<Verdict, { status: 'passed' }> & { readonly isReplaced?: boolean };

/** Asks for evidence for each environment that the run or one of its lines writes to. */
async function checkUpstreams(
  ports: Ports,
  run: Run,
  loaded: LoadedPlan,
): Promise<Passed | Exclude<Verdict, { status: 'passed' }>> {
  let passed: Passed = { status: 'passed' };
  if (!Object.values(loaded.policy.environments).some(({ after }) => after)) return passed;
  for (const environment of environmentsWritten(ports, run, loaded)) {
    const { after } = environmentPolicy(loaded.policy, environment);
    if (!after) continue;
    const isOwn = environment === run.environment;
    const problem = await upstreamRefusal(
      ports.table,
      run,
      after.environment,
      isProtected(loaded.policy, after.environment),
    );
    // Only a user's run waits for a check that is due, and only before it has the lease.
    const finding = problem
      ? ({ is: 'missing', problem } as const)
      : isOwn && !isRelease(run) && !run.settings.promotion && run.phase === 'preparing'
        ? await awaitEvidence(ports, run, after, loaded.hash)
        : findEvidence(
            run,
            after,
            loaded.hash,
            await readStage(ports.table, { ...run, environment: after.environment }),
          );
    if (finding.is === 'verifying') return { status: 'verifying' };
    if (finding.is === 'soaked') {
      if (isOwn || !passed.from) passed = { ...passed, from: finding.evidence, isReplaced: isOwn && !finding.isNewest };
    } else if (!isOwn) return { status: 'failed', problem: foreignWrite(environment, after.environment) };
    else if (run.request.automatic || !(await isReleasedHere(ports, run, loaded.hash)))
      return { status: isRelease(run) ? 'skipped' : 'failed', problem: finding.problem };
  }
  return passed;
}

const foreignWrite = (environment: string, upstream: string): Problem => ({
  code: 'PROMOTION_PENDING',
  message: `A line of this plan writes to ${environment}, which takes only commits that have passed ${upstream}.`,
  hint: `Limit that line with \`environments: [${environment}]\`.`,
});

/** Decides whether the commit is the one that the environment should have now (P6), and whether it is its turn. */
async function checkRelease(
  ports: Ports,
  run: Run,
  { policy }: LoadedPlan,
  { from, isReplaced, isHotfix }: Passed & { readonly isHotfix: boolean },
): Promise<Refusal | undefined> {
  const tip = (await ports.codeHost.branchTip(run.repository, run.branch)) ?? run.commit;
  const inChain = isInChain(policy, run.environment) && isPushed(policy, run.plan.name, run.environment);
  if (tip !== run.commit) {
    const isCurrent = inChain && (await isCurrentCommit(ports, run));
    // mutation-point: promotion.newest
    if (!inChain || !(isHotfix || isCurrent || (from && !isReplaced)))
      return superseded(`A newer commit than ${run.commit.slice(0, 7)} is ready for ${run.environment}.`);
    const outOfOrder = await checkOrder(ports, run, tip, from?.since ?? run.request.startedAt);
    if (outOfOrder) return outOfOrder;
  }
  return inChain && !isHotfix ? takeTurn(ports, run, tip) : undefined;
}

/** The soak that starts if this apply completes. */
async function planSoak(ports: Ports, run: Run, { policy, lines, hash }: LoadedPlan): Promise<PlannedSoak | undefined> {
  const asked = soakIn(policy, run.environment);
  // mutation-point: promotion.whole-apply
  if (!asked || !isWhole(run)) return undefined;
  const { candidate } = await readStage(ports.table, run);
  const isCandidate =
    candidate?.commit === run.commit && candidate.planHash === hash && !candidate.stop && covers(candidate, asked);
  // Lines that were planned as due stay due.
  const continues = isCandidate && (run.settings.promotion?.soak?.continues ?? !run.settings.promotion);
  return {
    ...asked,
    ...waitingFor(policy, run.plan.name, run.environment),
    lines: asked.verify.filter((id) => lines.some((line) => line.id === id)),
    ...(continues && { continues }),
  };
}

/** What is known against the commit of a run that has passed the promotion gate. Undefined if nothing is. */
async function findConcerns(
  ports: Ports,
  run: Run,
  policy: Policy,
  from: Evidence | undefined,
): Promise<readonly Concern[] | undefined> {
  const { environment, settings } = run;
  const skipped = from ? undefined : environmentPolicy(policy, environment).after?.environment;
  const hotfix = (await findHotfix(ports, run, policy, 'order')) ?? (await findHotfix(ports, run, policy, 'window'));
  const own = hotfix && ({ is: 'hotfix', environment, by: hotfix.person.name, reason: hotfix.reason } as const);
  // The branch may have moved on since the run first passed the gate.
  const isKnown = from !== undefined || settings.promotion !== undefined;
  const concerns = distinctConcerns([
    // mutation-point: gate.concerns-travel
    ...(from?.concerns ?? (await skippedConcerns(ports, run, policy, skipped))),
    ...(settings.promotion?.concerns ?? []),
    ...(own ? [{ ...own, ...definedFields({ skipped }) }] : []),
    ...(isKnown || (await wasTip(ports, run)) ? [] : [{ is: 'never-tip' } as const]),
  ]);
  return concerns.length > 0 ? concerns : undefined;
}

/** A commit without evidence brings what the environments before still know of it. */
async function skippedConcerns(
  ports: Ports,
  run: Run,
  policy: Policy,
  environment: string | undefined,
): Promise<Concern[]> {
  if (environment === undefined) return [];
  const { candidate, soaked } = await readStage(ports.table, { ...run, environment });
  const known = [...soaked, ...(candidate ? [candidate] : [])].filter(({ commit }) => commit === run.commit);
  const before = await skippedConcerns(ports, run, policy, environmentPolicy(policy, environment).after?.environment);
  return [...before, ...known.flatMap(({ concerns = [] }) => concerns)];
}

/** Tells a plan that an apply of its commit would be refused. A preview of a merge has no commit to promote yet. */
export async function promotionWarnings(ports: Ports, run: Run, { policy, hash }: LoadedPlan): Promise<Problem[]> {
  const { after } = environmentPolicy(policy, run.environment);
  if (!after || traitsOf(run).isUnmerged || hasPurpose(run, 'exec')) return [];
  const upstream = await readStage(ports.table, { ...run, environment: after.environment });
  const { candidate } = upstream;
  // An apply would end this soak itself.
  if (candidate?.commit === run.commit && isHeld(candidate) && nextStepAt(candidate) <= ports.clock.now()) return [];
  const finding = findEvidence(run, after, hash, upstream);
  if (finding.is !== 'missing' || (await isReleasedHere(ports, run, hash))) return [];
  return [withAdvice(finding.problem, 'An apply is refused until then.')];
}
