import { storedReason } from '../../approvals/decisions/stored-reason.ts';
import { wakeAfterHold } from '../../approvals/gate/wake-held.ts';
import { distinctLogins, searchAuthors } from '../../approvals/holds/hold-authors.ts';
import { authorizeHold, type HeldPlace } from '../../approvals/holds/hold-voters.ts';
import type { Advice } from '../../errors/advice.ts';
import { codedError, unlessUnreadable, usageError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { Hold } from '../../model/approval/hold.ts';
import type { Policy } from '../../model/config/policy.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { modeOf } from '../../model/run/mode.ts';
import type { PlanSource } from '../../model/run/purpose/purpose.ts';
import { hasRequest, type Run } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { assertKnownEnvironment, environmentPolicy, isProtected, quorumOf } from '../../policy/policy.ts';
import { isPushed, protectedFrom } from '../../policy/promotion.ts';
import type { Repository } from '../../ports/code-host.ts';
import {
  barredAuthors,
  holdEffectText,
  liveAdvice,
  voteAdvice,
  votersText,
} from '../../render/text/approval/hold-commands.ts';
import { liveRelease, readCurrentRelease } from '../../reporting/status/current-release.ts';
import { holdIdOf, setHold } from '../../store/holds/holds.ts';
import { listHeads, readIntactHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { readIntactRun } from '../../store/runs/run-store.ts';
import { checkSide, sideRefusal } from '../../store/sides/environment-side.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { isoNow } from '../../time/timestamps.ts';
import { type HoldCommandPorts, type HoldOrigin, type HoldResult, placeName, useOf } from './hold-command.ts';

export interface NewHold extends HoldOrigin {
  /** As the user typed it. */
  readonly reason: string;
  /** Default: every plan that applies in the environment. */
  readonly plan?: PlanSource | undefined;
  /** Default: the tip of the default branch. */
  readonly commit?: string | undefined;
  /** For a hold that stands for a rejection: the values that it refuses. */
  readonly refuse?: ((plan: PlanSource, environment: string) => Promise<string[]>) | undefined;
}

/**
 * Holds an environment, and the protected ones after it. Safe to repeat.
 * @throws LockkeeperError ENV_UNKNOWN, USAGE, NOT_AN_APPROVER, APPROVER_NOT_A_PERSON, STATE_ROLE, COMMIT_NOT_PUSHED
 */
export async function recordHold(ports: HoldCommandPorts, place: HeldPlace, request: NewHold): Promise<HoldResult> {
  const { repository, policy, environment } = place;
  assertKnownEnvironment(policy, environment);
  const reason = storedReason(ports, request.reason).trim();
  if (!/[\p{L}\p{N}]/u.test(reason))
    throw usageError('A hold needs a reason.', 'Say what is wrong. The approvers who lift the hold will read it.');
  await authorizeHold(ports, place, request.person);
  await checkSide(ports, useOf(place));
  const tip = await ports.codeHost.defaultTip(repository);
  if (request.commit !== undefined) await assertOnDefaultBranch(ports, place, request.commit, tip);
  const runs = await recentRuns(ports.table, repository.id);
  const plans = request.plan ? [request.plan] : await plansIn(ports, place, runs);
  const environments = await heldEnvironments(ports, place);
  const search = searchAuthors(ports, repository);
  const named = request.commit === undefined ? [] : await search.ofCommit(request.commit);
  const commit = request.commit ?? tip;
  const id = holdIdOf(request.start);
  const holds: Hold[] = [];
  // The protected environments come first, in case the command is cut short.
  for (const held of environments.toReversed())
    for (const plan of plans) {
      const unreleased = tip === undefined ? [] : await search.unreleased(plan, held, tip);
      const at = { repository: repository.id, plan: plan.name, environment: held, scope: mainScope };
      // A damaged record must not prevent a hold.
      const live =
        commit === undefined ? undefined : await unlessUnreadable(() => findLiveCommit(ports, repository, at, commit));
      const created: Hold = {
        id,
        plan: plan.name,
        environment: held,
        scope: mainScope,
        state: 'active',
        cause: {
          is: 'person',
          by: request.person,
          reason,
          ...(live && { live }),
          ...(!request.plan && { everyPlan: true }),
        },
        ...definedFields({ upstream: held === environment ? undefined : environment, commit }),
        at: isoNow(ports.clock),
        authors: unreleased.length === 0 ? [] : distinctLogins([...(live ? [] : named), ...unreleased]),
        refused: (await request.refuse?.(plan, held)) ?? [],
        votes: [],
      };
      holds.push(await setHold(ports, repository.id, created));
    }
  await wakeAfterHold(ports, repository.id, environments);
  const missingOf = (one: Hold): number =>
    !modeOf(ports).verifiesPeople && !request.person.ci ? 1 : quorumOf(policy, [one.environment]).required;
  const texts = environments.flatMap((name): Advice[] => {
    const own = holds.filter((one) => one.environment === name) as [Hold, ...Hold[]];
    const authors = modeOf(ports).verifiesPeople
      ? distinctLogins(own.flatMap((one) => barredAuthors(policy, one)))
      : [];
    return [
      [
        `${placeName(policy, own)} is held${name === environment ? '' : ` too, because it comes after ${environment}`}. ${holdEffectText(policy, name)}`,
      ],
      ...liveTexts(policy, own),
      [`Lifting the hold needs ${votersText(missingOf(own[0]), authors)}.`, ...voteAdvice(policy, own[0])],
    ];
  });
  return {
    holds: holds.map((hold) => ({ hold, by: [], missing: hold.state === 'ended' ? 0 : missingOf(hold) })),
    texts: [...texts, ...runs.filter((run) => isUnderWay(run, holds)).map(underWayAdvice)],
  };
}

/** Each plan has a release of its own, and some may not have the commit yet. */
const liveTexts = (policy: Policy, holds: readonly Hold[]): Advice[] =>
  holds.flatMap((one) => {
    const advice = liveAdvice(policy, one);
    return advice.length === 0 ? [] : [holds.length > 1 ? [`Plan ${one.plan}:`, ...advice] : advice];
  });

/** With roles, the other side's environments take no commits from this one. */
async function heldEnvironments({ table }: HoldCommandPorts, place: HeldPlace): Promise<string[]> {
  const held = [];
  for (const environment of new Set([place.environment, ...protectedFrom(place.policy, place.environment)]))
    if (!(await sideRefusal(table, useOf({ ...place, environment })))) held.push(environment);
  return held;
}

/** The plans that a push or promotion releases there, and those that users have applied there. @throws LockkeeperError USAGE */
async function plansIn(ports: HoldCommandPorts, place: HeldPlace, runs: readonly Run[]): Promise<PlanSource[]> {
  const { repository, policy, environment } = place;
  const isBound = (at: Pick<ScopeAddress, 'environment' | 'scope'>): boolean =>
    at.environment === environment && (at.scope === mainScope || isProtected(policy, environment));
  const heads = (await listHeads(ports.table, repository.id)).map((head) => head['address'] as ScopeAddress);
  const used = new Set([
    ...heads.filter(isBound).map(({ plan }) => plan),
    ...runs.filter(isBound).map(({ plan }) => plan.name),
  ]);
  const isChained = environmentPolicy(policy, environment).after !== undefined;
  const listed = policy.plans.filter(({ name }) => isChained || used.has(name) || isPushed(policy, name, environment));
  // Only a local run applies a file that the policy does not list.
  const unlisted = [...used].filter(
    (name) => modeOf(ports).takesUnlistedPlans && !listed.some((plan) => plan.name === name),
  );
  const plans = [...listed, ...unlisted.map((name) => ({ name, path: name }))];
  if (plans.length > 0) return plans;
  if (isProtected(policy, environment)) return [...policy.plans];
  throw usageError(
    `No plan releases ${repository.defaultBranch} to ${environment}, and a hold does not stop previews.`,
    { verb: 'freeze', scope: { environment }, to: 'stop them' },
  );
}

/** A commit elsewhere would leave the branch's releases unable to lift the hold. */
async function assertOnDefaultBranch(
  { codeHost }: HoldCommandPorts,
  { repository }: HeldPlace,
  commit: string,
  tip: string | undefined,
): Promise<void> {
  const isOn = async (end: string | undefined): Promise<boolean> =>
    end !== undefined && isOnBranch({ codeHost }, { repository }, commit, end);
  if ((await isOn(tip)) || (await isOn(await codeHost.branchTip(repository, repository.defaultBranch)))) return;
  throw codedError(
    'COMMIT_NOT_PUSHED',
    `Commit ${commit.slice(0, 7)} is not on ${repository.defaultBranch}, so no hold was set.`,
    'Name a commit of that branch, or none. To stop a pull request before its merge, reject its plan.',
  );
}

const isUnderWay = (run: Run, holds: readonly Hold[]): boolean =>
  run.kind === 'apply' &&
  // A run with a request passes the gate again after its wait.
  (run.phase === 'applying' || (run.phase === 'waiting' && !hasRequest(run))) &&
  holds.some(
    ({ plan, environment, scope }) => plan === run.plan.name && environment === run.environment && scope === run.scope,
  );

const underWayAdvice = ({ id, commit, environment }: Run): Advice => [
  `Commit ${commit.slice(0, 7)} is already being applied to ${environment}.`,
  { verb: 'cancel', run: id, to: 'stop that' },
];

interface LiveCommit {
  /** The run that an undo would have to name. */
  readonly run?: string;
}

/** Undefined unless the scope's release contains the commit. */
async function findLiveCommit(
  ports: HoldCommandPorts,
  repository: Repository,
  at: ScopeAddress,
  commit: string,
): Promise<LiveCommit | undefined> {
  const head = await readIntactHead(ports.table, scopeKey(at));
  const last = head?.settled && (await readIntactRun(ports.table, head.settled.run));
  const release = liveRelease(await readCurrentRelease(ports.objects, at, head, last ? [last] : []));
  if (!release) return undefined;
  if (release.commit !== commit)
    return (await ports.codeHost.ancestry(repository, commit, release.commit)) === 'behind' ? {} : undefined;
  // Undoing the first release would delete everything.
  if (last?.id !== release.run || (head?.history.length ?? 0) < 2) return {};
  const written = (await readLedger(ports.table, scopeKey(at)))
    .flatMap(({ entries }) => entries)
    .filter(({ run, updatedBy }) => run === release.run || updatedBy === release.run);
  const canBeUndone = written.length > 0 && written.every((entry) => traitsOfKind(entry).hasObjects);
  return canBeUndone ? { run: release.run } : {};
}
