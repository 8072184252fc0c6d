import { userInfo } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { submitDecision, withdrawDecisionByDigest } from '../../../../shared/approvals/decisions/submit-decision.ts';
import { isHeldSinceRequest } from '../../../../shared/approvals/gate/holds-of-run.ts';
import { authorizeHold } from '../../../../shared/approvals/holds/hold-voters.ts';
import { setFreeze } from '../../../../shared/approvals/set-freeze.ts';
import type { Advice } from '../../../../shared/errors/advice.ts';
import { orUndefined, ownAdviceOf, RetryLater } from '../../../../shared/errors/error.ts';
import { recordHotfix } from '../../../../shared/intake/requests/record-hotfix.ts';
import { cancelRun } from '../../../../shared/lifecycle/control/cancel.ts';
import { retryRun } from '../../../../shared/lifecycle/control/retry.ts';
import type { Person } from '../../../../shared/model/approval/decision.ts';
import { phaseLabels } from '../../../../shared/model/phase/phase.ts';
import { isHeldBack } from '../../../../shared/model/promotion/promotion.ts';
import { stepScope } from '../../../../shared/model/run/advice/run-steps.ts';
import { purposeIf, type RunOptions } from '../../../../shared/model/run/purpose/purpose.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { isCancelled, type Run, runScope } from '../../../../shared/model/run/run.ts';
import { gitCodeHost } from '../../../../shared/platform/git/code-host.ts';
import { plannedText } from '../../../../shared/render/text/run/outcome.ts';
import { findActiveFreeze } from '../../../../shared/store/freezes/active-freeze.ts';
import type { Actor } from '../../../../shared/store/overrides/override.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import { createRun } from '../../../../shared/store/runs/create-run.ts';
import { logEvent } from '../../../../shared/store/runs/run-log.ts';
import { readRun } from '../../../../shared/store/runs/run-store.ts';
import { buildUndoRun } from '../../../../shared/store/runs/undo.ts';
import { isoNow } from '../../../../shared/time/timestamps.ts';
import { runKindOf } from '../../../queries/approval-list.ts';
import { throwIfInterrupted } from '../../../queries/interrupted.ts';
import type { Store } from '../../../queries/reader.ts';
import { loadRunReport } from '../../../queries/run-report.ts';
import { fetchMissing } from '../../checkout/fetch-missing.ts';
import { ciActor, inCi } from '../../checkout/git/ci-variables.ts';
import type { Checkout } from '../../checkout/release.ts';
import { jobUser } from '../../ci/job-user.ts';
import { type Context, noteFor } from '../../model/context.ts';
import type { Target } from '../../model/input.ts';
import type { RecoverableSession } from '../../model/session.ts';
import { awaitOutcome } from '../../runs/outcome.ts';
import { followRun, listDecidedRuns } from '../../runs/poll-run.ts';
import { localEventPollMs } from '../../runs/wait-for-events.ts';
import type { Writer } from '../backend.ts';
import { changeLocalHolds } from './change-holds.ts';
import { refreshBlockedRemovals, withCurrentPlans } from './current-plans.ts';
import { chooseBusyPolicy, resumeInterruptedRuns } from './interrupted-runs.ts';
import { takeOverScope } from './postgres/take-over.ts';
import { currentPlanOf, findKnownPlans, storePlans } from './select-plan.ts';
import { fetchRollbackCommits, startLocalRollback } from './start-rollback.ts';
import { localPollMs } from './storage.ts';
import { wakeAwaitingRuns } from './wake-awaiting.ts';

export const localUser = () => ({ name: userInfo().username, through: 'machine' }) as const;

/** The run option that names the user: on shared state, the CI host's. A container's user may have only a number. */
export function runAuthor(sessions?: RecoverableSession, context?: Context): Pick<RunOptions, 'localUser'> {
  const actor = sessions?.current().runner && ciActor(context?.environment ?? {});
  return { localUser: actor ?? orUndefined(() => localUser().name) ?? `uid ${process.getuid?.()}` };
}

/** Who gives a command: in a CI job with shared state, the user that the host reports. */
export const actingUser = (
  sessions: RecoverableSession,
  { environment }: Pick<Context, 'environment'>,
): Person & Actor =>
  sessions.current().runner && inCi(environment) ? { ...jobUser(environment), through: 'machine' } : localUser();

/** Records who made a change and when, under a fresh idempotency key. */
export const attribution = ({ ids, clock }: Store, by: Actor) => ({
  by,
  start: ids.fresh(),
  at: isoNow(clock),
});

/** Writes directly to the local state. */
export function createLocalWriter(
  sessions: RecoverableSession,
  { repository, folder }: Checkout,
  context: Context & Pick<Target, 'stateDir'>,
): Writer {
  const { progress } = context.reporter;
  const note = noteFor(context);
  const polling = { progress, signal: context.signal, everyMs: localPollMs };
  const store = (): Store => sessions.current().store;
  const user = () => actingUser(sessions, context);
  /** On PostgreSQL, only the run that a command names tells which scope's interrupted runs are its to finish. */
  async function takeOver(run: Run, intent: string): Promise<Run> {
    if (sessions.current().runner) {
      await takeOverScope(sessions, { ...run, intent }, polling, note);
      if (run.phase === 'awaiting') await wakeAwaitingRuns(sessions, polling, note, undefined, run);
    }
    return (await readRun(store().table, run.id)) ?? run;
  }
  const refreshRemovals = (): Promise<void> => refreshBlockedRemovals(sessions, { repository, folder }, context);
  const fetchCommitsOf = (run: Run): Promise<void> =>
    fetchRollbackCommits(folder, run.commit, run.request.purpose, note);
  async function authorizeJobUser(environment: string, person: Person): Promise<void> {
    const ports = { ...store(), codeHost: gitCodeHost(folder) } as const;
    await authorizeHold(ports, { repository, policy: await loadPolicy(ports, repository), environment }, person);
  }
  /** Repeats a write that gives way to a running step, as a queue would. */
  async function betweenSteps<T>(run: Run, save: (current: Run) => Promise<T>): Promise<T> {
    for (let current = run; ; current = (await readRun(store().table, run.id)) as Run) {
      throwIfInterrupted(context.signal);
      try {
        return await save(current);
      } catch (error) {
        if (!(error instanceof RetryLater)) throw error;
      }
      await setTimeout(localPollMs);
    }
  }
  return {
    get store() {
      return store();
    },
    // Looked up on demand: a container's user may have no name, and retry and undo need none.
    get user() {
      return user();
    },
    repository,
    resumeRuns: (exceptDigest) =>
      refreshRemovals().then(() => resumeInterruptedRuns(sessions, polling, note, exceptDigest)),
    endSoak: async (environment, plan) =>
      (await import('./soak/own-checks.ts')).runOwnChecks(
        { sessions, polling, note },
        { repository, environment },
        plan,
      ),
    waitForRun: (id) => followRun(sessions, id, polling),
    waitForDecision: ({ run, q }) => followRun(sessions, run, polling, q),
    outcomeOf: (run, flags) => awaitOutcome(sessions, run, polling, flags, { providerPollMs: localEventPollMs }),
    async decide(_store, run, request, decision) {
      if (decision.verdict === 'reject') return submitDecision(store(), run, request, decision);
      await fetchCommitsOf(run);
      return submitDecision(store(), await withCurrentPlans(store(), run, folder, context), request, decision);
    },
    async rollBack(request, jobUser) {
      if (jobUser) await authorizeJobUser(request.environment, jobUser);
      return startLocalRollback(
        sessions,
        { repository, folder },
        context,
        polling,
        request,
        runAuthor(sessions, context),
      );
    },
    async submit(named, { intent, restore, jobUser }) {
      if (intent === 'retry' && inCi(context.environment))
        await fetchMissing({ folder, repository, sha: named.commit }, note);
      if (jobUser) await authorizeJobUser(named.environment, jobUser);
      if (intent === 'retry') await fetchCommitsOf(named);
      const run =
        intent === 'cancel' ? named : await takeOver(named, intent === 'retry' ? named.request.intent : 'prune');
      if (intent === 'cancel') {
        if (run.phase === 'done' && isCancelled(run))
          note(`Run ${run.id.slice(0, 12)} was already cancelled. Showing its result.`);
        await cancelRun(store(), run, { name: user().name });
        return run.id;
      }
      if (intent === 'retry' && wasContinued(named, run)) return run.id;
      if (intent === 'retry' && run.phase === 'done' && isHeldBack(run)) {
        const { runUpstreamCheck } = await import('./soak/upstream-check.ts');
        for (const warning of await runUpstreamCheck({ sessions, polling, note }, run, context))
          note(warning.message, ...ownAdviceOf(warning));
      }
      const known = await findKnownPlans(store(), { ...run, folder }, context);
      const plan = currentPlanOf(known, run);
      const busy = run.kind === 'plan' ? 'fail' : await chooseBusyPolicy(sessions, runScope({ ...run, plan }), note);
      const moveTo = purposeIf(run, 'move')?.to;
      const plans = await storePlans(store(), known, moveTo ? [plan, moveTo.plan] : [plan]);
      const options = { busy, ...runAuthor(sessions, context), ...plans };
      const request = { ...run.request, options: { ...run.request.options, ...options } };
      if (intent === 'retry') return retryRun(store(), { ...run, plan, request });
      const undo = buildUndoRun({ ...run, plan }, { restore });
      return createRun(store(), store().ids.fresh(), { ...undo, options: { ...undo.options, ...options } });
    },
    async withdraw(digest) {
      const run = await withdrawDecisionByDigest(store(), repository.id, digest, user());
      await logEvent(store(), run, 'withdrawn', { detail: `by ${user().name}` });
      return followRun(sessions, run.id, polling, run.approval.request?.q);
    },
    async hotfix(run, request) {
      await fetchCommitsOf(run);
      const ports = { ...store(), codeHost: gitCodeHost(folder), redactor: context.redactor } as const;
      const [person, { start, at }] = [user(), attribution(store(), user())];
      const policy = await loadPolicy(ports, repository);
      const id = await betweenSteps(run, (now) => recordHotfix(ports, policy, now, { ...request, person, start, at }));
      return followRun(sessions, id, polling, id === run.id ? run.approval.request?.q : undefined);
    },
    changeHolds: (change, voter) =>
      changeLocalHolds(sessions, { repository, folder }, context, polling, change, voter ?? user()),
    async setFreeze({ env: environment }, change) {
      const policy = await loadPolicy({ codeHost: gitCodeHost(folder) }, repository);
      const approved = await listDecidedRuns(store(), repository.id);
      await refreshRemovals();
      // Record the freeze before resuming any run, so that it blocks those runs too.
      const current = await setFreeze(
        store(),
        { policy, repository, environment },
        change,
        attribution(store(), user()),
      );
      if (sessions.current().runner) {
        // Such a run needs the checkout and credentials of its own scope.
        for (const run of approved.filter((one) => one.environment === environment && change === 'thaw'))
          note(...(await stillWaitingAdvice(store(), run)));
        return { current, resumed: [] };
      }
      // The user who lifts a freeze may not know what was approved, so announce it before applying.
      for (const run of approved)
        if (!(await findActiveFreeze(store(), run)))
          note(
            `Resuming the ${(await isApproved(store(), run)) ? 'approved ' : ''}${await describeRun(store(), run)}.`,
          );
      await resumeInterruptedRuns(sessions, polling, note);
      const resumed: RunReport[] = [];
      for (const run of approved) {
        if (await findActiveFreeze(store(), run)) continue;
        // If another process serves the state, it stops as soon as no command is waiting.
        const ended = await followRun(sessions, run.id, polling, run.approval.request?.q);
        const report = await loadRunReport(store(), ended);
        const why = report.status === 'superseded' && report.problem ? ` ${report.problem.message}` : '';
        note(
          `Run ${run.id.slice(0, 12)}, which the freeze had blocked, is now ${ended.outcome ?? phaseLabels[ended.phase]}.${why}`,
        );
        resumed.push(report);
      }
      return { current, resumed };
    },
  };
}

/** Whether this command has just resumed the run, so that there is nothing to repeat. One that then failed or was dropped is repeated. */
function wasContinued(before: Run, after: Run): boolean {
  if (before.phase === 'done' || before.phase === 'waiting') return false;
  if (after.phase === 'awaiting') return before.phase !== 'awaiting' || before.round !== after.round;
  return after.phase === 'waiting' || after.outcome === 'complete' || after.outcome === 'rejected';
}

/** Whether the run's last step found enough approvals, and no hold has voided them since. */
async function isApproved({ table }: Store, run: Run): Promise<boolean> {
  const { partial, request } = run.approval;
  const hasQuorum = partial !== undefined && partial.q === request?.q && partial.by.length >= partial.required;
  return hasQuorum && !(await isHeldSinceRequest(table, run));
}

async function stillWaitingAdvice(store: Store, run: Run): Promise<Advice> {
  const [digest, scope] = [run.approval.request?.digest, stepScope(run)];
  const what = await describeRun(store, run);
  return (await isApproved(store, run))
    ? [
        `The approved ${what} is still waiting.`,
        { verb: 'approve', digest, scope, to: 'apply it', note: 'Or run its job again.' },
      ]
    : [
        `The ${what} still needs approval.`,
        { verb: 'status', scope: { environment: run.environment }, when: 'For details' },
      ];
}

async function describeRun(store: Store, run: Run): Promise<string> {
  const changes = plannedText(await loadRunReport(store, run));
  return `${runKindOf(run)} of ${run.environment}, ${run.scope}: ${changes} (plan ${run.approval.request?.digest.slice(0, 12)}, run ${run.id.slice(0, 12)})`;
}
