import type { RetireRequest } from '../../../../events/cli-request.ts';
import { retireCommand } from '../../../../events/retire-command.ts';
import { codedError } from '../../../../shared/errors/error.ts';
import { formerPlan, listedPlan, storedPlans } from '../../../../shared/intake/requests/stored-plans.ts';
import { definedFields } from '../../../../shared/json/defined-fields.ts';
import type { Decision } from '../../../../shared/model/approval/decision.ts';
import { defaultPlanName } from '../../../../shared/model/config/plan.ts';
import type { PlanSource } from '../../../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { scopeName } from '../../../../shared/plan/scope.ts';
import { readFreeze } from '../../../../shared/store/freezes/freeze.ts';
import { repeatKey } from '../../../../shared/store/previews/in-the-way.ts';
import { runIdOf } from '../../../../shared/store/runs/create-run.ts';
import { readIntactRun } from '../../../../shared/store/runs/run-store.ts';
import { readFindings } from '../../../../shared/store/scans/store-findings.ts';
import { commandIdOf, headKey, type ScopeAddress, scopeKey } from '../../../../shared/table/keys.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { State, Store } from '../../../queries/reader.ts';
import { assertPushed, pathInRepository } from '../../checkout/git/pushed.ts';
import { findRemote, type Remote } from '../../checkout/git/remote.ts';
import { noteIgnoredFiles } from '../../checkout/project/ignored-files.ts';
import { committedPolicies, isPlanName, planReference } from '../../checkout/project/plan-name.ts';
import { namedCommit } from '../../checkout/pull-requests/named-commit.ts';
import { expandSha, locateScope, type Release, resolveRelease, resolveScope } from '../../checkout/release.ts';
import type { Context } from '../../model/context.ts';
import { awaitOutcome } from '../../runs/outcome.ts';
import { leaseTimeout, type PollOptions } from '../../runs/poll-run.ts';
import { type Backend, needsCommit, type Retirement, type StartRequest, type Writer } from '../backend.ts';
import { noteIfMoved } from '../moved-state.ts';
import { withAwsErrors } from './aws-problem.ts';
import {
  anyCheckout,
  type CommandRequest,
  holdCommandRequest,
  sendCommand,
  waitForCommand,
  waitForHoldAnswer,
  waitForRecord,
  waitForRunId,
} from './command.ts';
import { decideThroughApi, sendWithdrawal, waitAfterDecision } from './decisions.ts';
import { identifyApprover, identifyCaller, identifyUser } from './identity.ts';
import {
  findRepository,
  type Installation,
  openInstallation,
  remoteSession,
  waitForRemoteRun,
} from './installation.ts';

/** Each poll is a billed AWS request. */
const pollIntervalMs = 500;

/** Reads an installation's state with the caller's AWS credentials, and sends every change through its API. `name` is the CloudFormation stack. */
export function createRemoteBackend(name: string, context: Context): Backend {
  const { cwd, environment, reporter, signal } = context;
  const polling = { progress: reporter.progress, signal, everyMs: pollIntervalMs };
  const call = <T>(work: () => Promise<T>): Promise<T> => withAwsErrors(work).finally(() => reporter.progress.clear());

  // The console reads every few seconds, and CloudFormation's rate limit is shared with the account's deployments.
  let opened: Installation | undefined;

  async function connect(remote: Remote): Promise<Connection> {
    opened ??= await openInstallation(name, environment);
    const { store } = opened;
    const repository = await findRepository(store, remote);
    await noteIfMoved(store, repository.id, context);
    return { installation: opened, remote, store, repository };
  }

  async function start(request: CommandRequest, options: PollOptions) {
    const installation = await openInstallation(name, environment);
    const id = await waitForRunId(installation.store, await sendCommand(installation, request), options);
    return { installation, run: await waitForRemoteRun(installation, id, options) };
  }

  return {
    read: (use) => call(async () => use(await connect(await findRemote(cwd)))),
    readScope: (selector, use) =>
      call(async () => {
        const { store, repository, remote } = await connect(await findRemote(cwd));
        const place = await resolveScope(selector, environment, cwd);
        // Use the default branch that GitHub reported: the checkout may have another.
        const scope = scopeName({
          pullRequest: place.pullRequest,
          branch: place.branch ?? '',
          defaultBranch: repository.defaultBranch,
        });
        const listed = (await committedPolicies(remote.root)).flatMap(({ plans }) => plans);
        const address = { repository: repository.id, environment: place.environment, scope };
        const plan = await findLedgerName(store, address, listed, planReference(remote.root, cwd, selector.plan));
        return use({ store, repository }, locateScope({ ...place, repository, scope }, plan));
      }),
    plansInScope: async () => [],
    waitingRuns: async () => [],
    retire: (repository, action, use) =>
      call(async () => {
        const installation = await openInstallation(name, environment);
        return use(
          installation.store,
          await awaitRetirement(installation, await sendRetirement(installation, repository, action), polling),
        );
      }),
    write: (purpose, use) =>
      call(async () => {
        const { remote, person } = await (purpose === 'decide' ? identifyApprover : identifyUser)(name, context);
        return use(createWriter(await connect(remote), { ...person, through: 'aws' }, polling, context));
      }),
    run: (request) =>
      call(async () => {
        const { intent, options, lineCommand, to, as } = request;
        const sha = needsCommit(request) ? await namedCommit(request, context) : undefined;
        const { pullRequest, ...release } = await resolveRelease({ ...request, ...(sha && { sha }) }, environment, cwd);
        const { remote } = await (intent === 'plan' && !options.exec ? identifyCaller : identifyUser)(name, context);
        const source = {
          ...requestFields(remote, release, planReference(remote.root, cwd, request.plan)),
          ...(to === undefined ? {} : { to: planReference(remote.root, cwd, to) }),
          ...definedFields({ as, pullRequest }),
        };
        if (needsCommit(request))
          noteIgnoredFiles(request.plan, { ...release, ...definedFields({ pullRequest }) }, context);
        reporter.progress.show(`Checking that ${release.sha.slice(0, 7)} is pushed to ${remote.remote}`);
        if (needsCommit(request)) await assertPushed(remote, source);
        const bounded = { ...polling, ...leaseTimeout(request) };
        const command = { ...source, intent, ...options, ...(lineCommand && { lineCommand }) };
        const started = await start(command, bounded);
        const run = await followRepeats(started, request, bounded, reporter.note);
        return awaitOutcome(remoteSession(started.installation), run, bounded, request);
      }),
    scan: ({ line, ...selector }) =>
      call(async () => {
        const { environment: env } = await resolveScope(selector, environment, cwd);
        const { remote } = await identifyCaller(name, context);
        // The installation reads the default branch's tip itself.
        const tip = { environment: env, branch: anyCheckout.branch, sha: anyCheckout.commit };
        const source = requestFields(remote, tip, pathInRepository(remote.root, cwd, selector.plan));
        const { installation, run } = await start(
          { ...source, intent: 'drift', ...definedFields({ only: line }) },
          polling,
        );
        return { run, findings: await readFindings(installation.store, run) };
      }),
  };
}

/** Follows the runs that repeat one which a closed preview has blocked (P13). They are plain applies, so any other command keeps its own result. */
async function followRepeats(
  { installation, run }: { readonly installation: Installation; readonly run: Run },
  request: Pick<StartRequest, 'options' | 'lineCommand'>,
  polling: PollOptions,
  note: (text: string) => void,
): Promise<Run> {
  if (run.outcome !== 'failed' || run.pullRequest === undefined) return run;
  const next = await readIntactRun(installation.store.table, runIdOf(repeatKey(run.id), run));
  if (!next) return run;
  note(
    `A closed pull request’s preview blocked run ${run.id.slice(0, 12)}. Run ${next.id.slice(0, 12)} applies again after its removal.`,
  );
  if (request.lineCommand || request.options.recreate || request.options.reconcile) return run;
  const repeated = await waitForRemoteRun(installation, next.id, polling);
  return followRepeats({ installation, run: repeated }, request, polling, note);
}

interface Connection extends State {
  readonly installation: Installation;
  readonly remote: Remote;
}

function createWriter(
  { installation, remote, store, repository }: Connection,
  user: Writer['user'],
  polling: PollOptions,
  context: Context,
): Writer {
  const waitForRun = (id: string): Promise<Run> => waitForRemoteRun(installation, id, polling);
  // The installation identifies the caller itself, so wait for the decision as it was recorded there.
  let recorded: Decision | undefined;
  return {
    store,
    repository,
    user,
    resumeRuns: async () => undefined,
    waitForRun,
    waitForDecision: (request) => waitAfterDecision(installation, request, recorded ?? { person: user }, polling),
    outcomeOf: (run, flags) => awaitOutcome(remoteSession(installation), run, polling, flags),
    async decide(...decision) {
      recorded = await decideThroughApi(installation)(...decision);
      return recorded;
    },
    async submit(run, action) {
      const source = requestFields(remote, { ...run, sha: run.commit }, run.plan.path);
      return waitForRunId(store, await sendCommand(installation, { ...source, ...action, again: run.id }), polling);
    },
    withdraw: async (digest) => waitForRun((await sendWithdrawal(installation, repository.id, digest, user.name)).id),
    async hotfix(run, hotfix) {
      const source = requestFields(remote, { ...run, sha: run.commit }, run.plan.path);
      const command = await sendCommand(installation, { ...source, intent: 'hotfix', again: run.id, hotfix });
      const id = await waitForRunId(store, command, polling);
      return waitForRemoteRun(installation, id, polling, id === run.id ? run.approval.request?.q : undefined);
    },
    async changeHolds({ verb, environment, plan, sha, reason }) {
      const hold = definedFields({
        plan: plan === undefined ? undefined : planReference(remote.root, context.cwd, plan),
        commit: sha === undefined ? undefined : await expandSha(remote.root, sha),
        reason: verb === 'hold' ? reason : undefined,
      });
      const request = holdCommandRequest(remote, verb, environment, hold);
      return waitForHoldAnswer(store, await sendCommand(installation, request), polling);
    },
    async rollBack({ environment, flags, ...waiting }) {
      const { owner, name, root } = remote;
      const rollback = { ...flags, ...(flags.plan && { plan: planReference(root, context.cwd, flags.plan) }) };
      const request = { ...anyCheckout, owner, name, intent: 'rollback', environment, rollback } as const;
      const id = await waitForRunId(store, await sendCommand(installation, request), polling);
      return waitForRemoteRun(installation, id, { ...polling, ...leaseTimeout(waiting) });
    },
    async setFreeze(selector, change) {
      const release = await resolveRelease(selector, context.environment, context.cwd);
      const source = requestFields(remote, { ...release, environment: selector.env }, selector.plan);
      const request: CommandRequest =
        change === 'thaw' ? { ...source, intent: 'unfreeze' } : { ...source, intent: 'freeze', freeze: change };
      await waitForCommand(store, await sendCommand(installation, request), polling);
      return { current: await readFreeze(store, repository.id, selector.env) };
    },
  };
}

/** The fields that every request to the API has. */
function requestFields(
  { owner, name }: Remote,
  { environment, branch, sha }: Pick<Release, 'environment' | 'branch' | 'sha'>,
  path: string,
) {
  return { owner, name, path, environment, branch, commit: sha, reconcile: false };
}

/** Returns the command's id. */
export async function sendRetirement(
  { api, store }: Installation,
  repository: string,
  action: RetireRequest['action'],
): Promise<string> {
  const requestId = store.ids.fresh();
  await api.retire({ requestId, repository, action });
  return commandIdOf(requestId);
}

/** Waits for the command, then until each of its runs pauses or finishes. */
export async function awaitRetirement(
  installation: Installation,
  id: string,
  polling: PollOptions,
): Promise<Retirement> {
  const { retired } = await waitForRecord(installation.store, id, retireCommand, polling);
  if (!retired) throw codedError('INTERNAL', `The installation processed command ${id} but named no repository.`);
  const { runs: ids, ...repository } = retired;
  const runs = [];
  for (const run of ids) runs.push(await waitForRemoteRun(installation, run, polling));
  return { repository, runs };
}

/**
 * The name under which a plan's state is stored, for commands that only read. A renamed plan keeps its former name until it is applied.
 * @throws LockkeeperError PLAN_MISSING for an unknown name.
 */
export async function findLedgerName(
  store: Store,
  place: Omit<ScopeAddress, 'plan'>,
  listed: readonly PlanSource[],
  nameOrPath: string,
): Promise<string> {
  const plan = listedPlan(listed, nameOrPath);
  if (plan && (await store.table.get(headKey(scopeKey({ ...place, plan: plan.name }))))) return plan.name;
  const found = formerPlan(listed, await storedPlans(store, place), plan?.path ?? nameOrPath) ?? plan;
  if (found || nameOrPath === defaultPlanName || !isPlanName(nameOrPath)) return found?.name ?? defaultPlanName;
  const message = `Plan ${quoted(nameOrPath)} is not in lockkeeper.yaml and has no state in this scope.`;
  throw codedError('PLAN_MISSING', message, 'Pass the file or name of a plan to --plan.');
}
