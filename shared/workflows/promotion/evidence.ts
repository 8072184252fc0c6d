import { type Advice, advised, type Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { advanceStage } from '../../lifecycle/promotion/advance.ts';
import type { AfterPolicy } from '../../model/config/policy.ts';
import { covers, type Evidence, isHeld, nextStepAt } from '../../model/promotion/promotion.ts';
import { modeOf } from '../../model/run/mode.ts';
import { appliesPlan } from '../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../model/run/report.ts';
import { reportOfJson } from '../../model/run/report-codec.ts';
import { isDashboardRun, type Run, runAddress, runScope } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { progressOf } from '../../store/promotion/position.ts';
import { readStage, type Stage, updateStage } from '../../store/promotion/stage.ts';
import { verifierStep, waitText } from '../../store/promotion/waiting.ts';
import { receiptsOf } from '../../store/receipts/chain.ts';
import { scopePath } from '../../table/keys.ts';

/** `verifying`: the run is listed as a waiter, and is woken with the result. */
type Finding =
  | { readonly is: 'soaked'; readonly evidence: Evidence; readonly isNewest: boolean }
  | { readonly is: 'verifying' }
  | { readonly is: 'missing'; readonly problem: Problem };

/**
 * Looks for proof that the run's commit and plan file soaked upstream, as the policy asks now. Only reads.
 * @param instead a further hint, for a commit that has not soaked.
 */
export function findEvidence(run: Run, after: AfterPolicy, hash: string, upstream: Stage, instead?: string): Finding {
  // mutation-point: promotion.commit
  const evidence = upstream.soaked.find(({ commit }) => commit === run.commit);
  // mutation-point: promotion.current-policy
  if (evidence?.planHash === hash && covers(evidence, after))
    return { is: 'soaked', evidence, isNewest: evidence === upstream.soaked.at(-1) };
  const [why, ...next] = explain(run, after.environment, upstream, evidence && evidence.planHash === hash);
  const message = `${why} ${run.environment} takes only commits that have passed ${after.environment}.`;
  const advice = advised(...next, !evidence && instead);
  const isStopped = upstream.candidate?.commit === run.commit && upstream.candidate.stop !== undefined;
  const details = { upstream: after.environment, ...(isStopped && { stopped: true }) };
  return { is: 'missing', problem: { code: 'PROMOTION_PENDING', message, ...advice, details } };
}

/** How to apply the newest soaked commit instead, unless the environment has a later one, such as a hotfix. */
async function newestHint(ports: Ports, run: Run, { soaked }: Stage): Promise<string | undefined> {
  const newest = soaked.at(-1)?.commit;
  if (run.request.intent !== 'apply' || !newest || soaked.some(({ commit }) => commit === run.commit)) return undefined;
  const current = (await readHead(ports.table, runScope(run)))?.history.at(-1)?.sha;
  if (current && (await ports.codeHost.ancestry(run.repository, newest, current)) === 'behind') return undefined;
  // A local run reads the plan file on disk, whatever `--sha` says.
  const how = modeOf(ports).readsCheckout
    ? `check out ${newest.slice(0, 7)} and add \`--branch ${run.repository.defaultBranch}\``
    : `add \`--sha ${newest}\``;
  return `To use the newest commit that has passed, ${how}.`;
}

/** Like {@link findEvidence}, but first ends a soak that is due. Locally, no timer does that between commands. */
export async function awaitEvidence(ports: Ports, run: Run, after: AfterPolicy, hash: string): Promise<Finding> {
  const at = { ...run, environment: after.environment };
  const stage = await readStage(ports.table, at);
  const { candidate } = stage;
  const isDue = candidate?.commit === run.commit && isHeld(candidate) && nextStepAt(candidate) <= ports.clock.now();
  const findIn = async (now: Stage) => findEvidence(run, after, hash, now, await newestHint(ports, run, now));
  const isVerifying = (now: Stage): boolean =>
    now.candidate?.commit === run.commit && now.candidate.state === 'verifying';
  if (isDue) await advanceStage(ports, at);
  if (modeOf(ports).runsInJobs) {
    const now = isDue ? await readStage(ports.table, at) : stage;
    return isVerifying(now) ? awaitsItsRunner(run, after.environment, now) : findIn(now);
  }
  if (!isDue) return findIn(stage);
  const advanced = await updateStage(ports, at, (now) =>
    isVerifying(now) ? { waiters: [...new Set([...(now.waiters ?? []), run.id])] } : undefined,
  );
  return isVerifying(advanced) ? { is: 'verifying' } : findIn(advanced);
}

/** The command has already run or awaited the check if it could. It lacks the upstream's credentials (P15). */
function awaitsItsRunner({ id, commit }: Run, upstream: string, { candidate }: Stage): Finding {
  const message = `Commit ${commit.slice(0, 7)} has soaked in ${upstream}, and its last check has yet to finish there.`;
  const next: Step[] = [verifierStep(candidate?.verifier, upstream), { verb: 'retry', run: id, when: 'After that' }];
  return { is: 'missing', problem: { code: 'PROMOTION_PENDING', message, next } };
}

/** What is missing, and what to do about it. @param isSamePlan set if the commit did soak. */
function explain(run: Run, upstream: string, stage: Stage, isSamePlan?: boolean): [string, ...Advice] {
  const { candidate } = stage;
  const subject = `Commit ${run.commit.slice(0, 7)}`;
  const later: string | Step = isDashboardRun(run)
    ? 'Select the checkbox again once it has passed.'
    : run.request.intent === 'follow'
      ? 'A release starts by itself once this commit, or a newer one, has passed.'
      : { verb: 'retry', run: run.id, when: 'Once it has passed' };
  if (candidate?.commit === run.commit && candidate.state !== 'soaked') {
    const progress = progressOf(candidate, stage, Date.parse(run.request.startedAt));
    if (progress.is !== 'stopped') return [waitText(progress), later];
    const when = `While no newer commit is in ${upstream}`;
    return [
      waitText(progress),
      'Merge a fix.',
      { verb: 'retry', run: progress.run, scope: { environment: upstream }, when, to: 'try this one again' },
    ];
  }
  const scope = { environment: upstream, branch: run.repository.defaultBranch };
  const apply: Step = { verb: 'apply', scope, to: `release it to ${upstream} first` };
  const next = run.request.intent === 'follow' ? later : apply;
  if (isSamePlan === false) return [`${subject} passed ${upstream} with a different plan file.`, next];
  return [waitText({ is: isSamePlan ? 'outdated' : 'absent', commit: run.commit, in: upstream }), next];
}

/** Whether the environment has this commit already, so that a repair or a repeated apply releases nothing new. */
export async function isReleasedHere(ports: Ports, run: Run, hash: string): Promise<boolean> {
  const head = await readHead(ports.table, runScope(run));
  const last = head?.history.at(-1);
  // mutation-point: promotion.released-here
  if (last?.sha !== run.commit || last.partial || head?.tombstone) return false;
  if (last.live && last.live.commit !== run.commit) return false;
  const receipt = head?.receipt === undefined ? undefined : await ports.objects.get(head.receipt);
  const report = receipt && reportOfJson(receipt.body);
  const isRelease = !report || (appliesPlan(report.kind) && report.commit === run.commit);
  if (isRelease ? isFailedHotfix(report) : !(await releaseStands(ports, run))) return false;
  // An uncommitted plan file can differ at the same commit.
  return run.plan.object === undefined || report?.plan.hash === hash;
}

/** A hotfix ends with its run, so one that failed does not let the commit in. */
const isFailedHotfix = (report: RunReport | undefined): boolean =>
  report?.status !== 'complete' && report?.hotfixes?.some(({ skipped }) => skipped.includes('order')) === true;

const maxReceiptsRead = 25;

/** Looks past prunes and undos for the commit's last apply that was not undone. */
async function releaseStands({ objects }: Ports, run: Run): Promise<boolean> {
  const undone = new Set<string>();
  let read = 0;
  for await (const receipt of receiptsOf(objects, scopePath(runAddress(run)))) {
    if (receipt.undoes !== undefined) undone.add(receipt.undoes);
    else if (appliesPlan(receipt.kind) && receipt.commit === run.commit && !undone.has(receipt.run))
      return !isFailedHotfix(receipt);
    if (++read === maxReceiptsRead) break;
  }
  return undone.size === 0;
}
