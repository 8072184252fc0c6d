/** After a release, finds out what became of the commits that it left behind, and has their messages updated (P14). */

import { problemOf } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { Fate, Revert } from '../../model/promotion/position.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { allDownstreamOf } from '../../policy/promotion.ts';
import { publishAgain } from '../../reporting/publish/publish-again.ts';
import { isWholeRelease } from '../../reporting/status/current-release.ts';
import { isLeftBehind } from '../../reporting/status/promotion-status.ts';
import { oldestFirst, readLink, readUpstream } from '../../reporting/status/read-link.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type Head, readHead } from '../../store/ledger/head.ts';
import { candidatesBefore, fateOf, wasReplaced } from '../../store/promotion/position.ts';
import { readStage, type Stage, type StageTarget, stageScope, updateStage } from '../../store/promotion/stage.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { isoNow } from '../../time/timestamps.ts';

/** Each commit that is looked at costs up to two requests to the code host. */
const maxCommits = 30;
const maxFates = 100;
const maxReverts = 5;
const maxSubjectLength = 120;

/** What one pass knows. `tip` is absent in a local checkout, whose branch may be out of date. */
interface Survey {
  readonly released: string;
  readonly tip: string | undefined;
  readonly runs: readonly Run[];
}

/** Safe to repeat. If the code host fails, the stage's next step tries again, and no release waits for it. */
export async function settleCommits(ports: Ports, at: StageTarget, policy: Policy, { settled }: Stage): Promise<void> {
  try {
    const head = await readHead(ports.table, stageScope(at));
    if (!head || head.history.at(-1)?.sha === settled) return;
    const { released } = await readLink(ports, at);
    if (released === undefined || released === settled) return;
    const later = allDownstreamOf(policy, at.environment);
    const survey = await surveyOf(ports, at, released);
    await settleIn(ports, at, policy, survey, 'own');
    for (const run of overtakenRuns(survey, at)) await publishAgain(ports, run);
    for (const environment of later) await settleIn(ports, { ...at, environment }, policy, survey, 'later');
    const found = later.length > 0 && settled ? await findReverts(ports, at, head, settled, released) : [];
    await updateStage(ports, at, ({ reverts = [] }) => {
      const all = [...reverts.filter((one) => !found.some(({ commit }) => commit === one.commit)), ...found];
      return { settled: released, ...(all.length > 0 && { reverts: all.slice(-maxReverts) }) };
    });
  } catch (error) {
    const { code } = problemOf(error);
    if (!/^(PROVIDER_|CODE_HOST|GIT_FAILED|RECEIPT_)/.test(code)) throw error;
    ports.log.warn('could not find out which commits a release contains', { environment: at.environment, code });
  }
}

/** A hotfix can release a commit that has failed in an earlier environment, whose messages say that it goes no further. */
function overtakenRuns({ released, runs }: Survey, { environment }: StageTarget): Run[] {
  const ofCommit = Map.groupBy(
    runs.filter(({ commit }) => commit === released),
    (run) => run.environment,
  );
  if (!ofCommit.get(environment)?.some(({ approval }) => approval.hotfixes?.length)) return [];
  return [...ofCommit.values()]
    .flatMap((own) => own.slice(-1))
    .filter((run) => run.environment !== environment && run.outcome === 'failed');
}

async function surveyOf(ports: Ports, { repository, plan }: StageTarget, released: string): Promise<Survey> {
  if (!modeOf(ports).receivesEvents) return { released, tip: undefined, runs: [] };
  const runs = (await recentRuns(ports.table, repository.id)).filter(
    (run) => run.scope === mainScope && run.plan.name === plan.name && isWholeRelease(run),
  );
  // The tip is read last, so that it is at least as new as every listed run.
  return {
    released,
    runs: oldestFirst(runs),
    tip: await ports.codeHost.branchTip(repository, repository.defaultBranch),
  };
}

/** @param whose `own`: the environment that made the release. A `later` one can only learn of a force push. */
async function settleIn(
  ports: Ports,
  at: StageTarget,
  policy: Policy,
  survey: Survey,
  whose: 'own' | 'later',
): Promise<void> {
  const [stage, upstream] = [await readStage(ports.table, at), await readUpstream(ports.table, policy, at)];
  const runs = survey.runs.filter(({ environment }) => environment === at.environment);
  const leftBehind = [...Map.groupBy(runs, ({ commit }) => commit).values()]
    .map((own) => own.findLast((run) => !wasReplaced(run) || run.approval.request) ?? own.at(-1))
    .filter((run): run is Run => run !== undefined && isLeftBehind(run));
  const commits = new Set(leftBehind.slice(-maxCommits).map(({ commit }) => commit));
  for (const commit of [upstream?.stage.soaked.at(-1)?.commit, ...candidatesBefore(upstream)])
    if (commit) commits.add(commit);
  commits.delete(survey.released);
  const fates: Fate[] = [];
  for (const commit of commits) {
    const known = fateOf({ stage, upstream, runs }, commit);
    // A fate of this release was stored by a step that may have crashed before it updated the messages.
    if (known && known.release !== survey.released) continue;
    const is = known?.is ?? (await findFate(ports, at, commit, survey, whose));
    if (is) fates.push(known ?? { commit, is, release: survey.released, at: isoNow(ports.clock) });
  }
  if (fates.length === 0) return;
  const isSettled = ({ commit }: { readonly commit: string }): boolean => fates.some((one) => one.commit === commit);
  await updateStage(ports, at, (now) => ({
    fates: [...(now.fates ?? []).filter((one) => !isSettled(one)), ...fates].slice(-maxFates),
  }));
  for (const run of leftBehind.filter(isSettled)) await publishAgain(ports, run);
}

async function findFate(
  { codeHost }: Ports,
  { repository }: StageTarget,
  commit: string,
  { released, tip }: Survey,
  whose: 'own' | 'later',
): Promise<Fate['is'] | undefined> {
  if (commit === tip) return undefined;
  if (whose === 'own' && (await codeHost.ancestry(repository, commit, released)) === 'behind') return 'contained';
  const ancestry = tip === undefined ? 'unknown' : await codeHost.ancestry(repository, commit, tip);
  return ancestry === 'diverged' || ancestry === 'ahead' ? 'withdrawn' : undefined;
}

/** The commits since the previous release that have the subject of `git revert` or of GitHub's Revert button, oldest first. */
async function findReverts(
  { codeHost, redactor, clock }: Ports,
  { repository }: StageTarget,
  { history }: Head,
  since: string,
  commit: string,
): Promise<Revert[]> {
  const at = history.findLast(({ sha }) => sha === commit)?.at ?? isoNow(clock);
  return ((await codeHost.commits?.(repository, { commit, since })) ?? [])
    .filter(({ subject }) => /^revert\b/i.test(subject))
    .map(({ sha, subject }) => ({
      commit: sha,
      subject: redactor.mask(subject).slice(0, maxSubjectLength).toWellFormed(),
      at,
    }))
    .reverse();
}
