import type { HoldAnswer } from '../../../../events/hold-command.ts';
import { isWokenBy } from '../../../../shared/approvals/gate/wake-held.ts';
import type { Advice } from '../../../../shared/errors/advice.ts';
import { withPromotionStatus } from '../../../../shared/intake/requests/after-lift.ts';
import { answerOf } from '../../../../shared/intake/requests/hold-command.ts';
import { recordHold } from '../../../../shared/intake/requests/record-hold.ts';
import { recordUnhold } from '../../../../shared/intake/requests/record-unhold.ts';
import type { Person } from '../../../../shared/model/approval/decision.ts';
import { phaseLabels } from '../../../../shared/model/phase/phase.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import { mainScope } from '../../../../shared/plan/scope.ts';
import { gitCodeHost } from '../../../../shared/platform/git/code-host.ts';
import { listPendingApprovals } from '../../../../shared/store/approvals/find-request.ts';
import { loadPolicy } from '../../../../shared/store/repositories/load-policy.ts';
import { queueStep } from '../../../../shared/store/runs/phase.ts';
import { isoNow } from '../../../../shared/time/timestamps.ts';
import { type Checkout, expandSha } from '../../checkout/release.ts';
import type { Context } from '../../model/context.ts';
import type { Target } from '../../model/input.ts';
import type { RecoverableSession } from '../../model/session.ts';
import { followRun, type PollOptions, pollStep } from '../../runs/poll-run.ts';
import type { HoldChange } from '../backend.ts';
import { findKnownPlans, selectPlan } from './select-plan.ts';

/** Sets a hold or votes in the local state. In a folder, it then waits for the runs that this woke. */
export async function changeLocalHolds(
  sessions: RecoverableSession,
  { repository, folder }: Checkout,
  context: Context & Pick<Target, 'stateDir'>,
  polling: PollOptions,
  { verb, environment, plan: given, sha, reason }: HoldChange,
  person: Person,
): Promise<HoldAnswer> {
  const { store, runner } = sessions.current();
  const ports = { ...store, codeHost: gitCodeHost(folder), redactor: context.redactor } as const;
  const place = { repository, policy: await loadPolicy(ports, repository), environment };
  const known = { repository, folder, environment, scope: mainScope };
  const plan = given === undefined ? undefined : selectPlan(await findKnownPlans(store, known, context), given);
  const commit = sha === undefined ? undefined : await expandSha(folder, sha);
  const waiting = (await listPendingApprovals(store, repository.id)).map(({ run }) => run);
  const result = await (verb === 'hold'
    ? recordHold(ports, place, { person, start: store.ids.fresh(), reason, plan, commit })
    : recordUnhold(ports, place, { person, at: isoNow(store.clock), plan: plan?.name, covers: () => true }));
  const environments = [environment, ...result.holds.map(({ hold }) => hold.environment)];
  const woken = waiting.filter((run) => isWokenBy(run, environments));
  // On shared state, a run needs the checkout and credentials of its own job.
  const resumed = runner ? [] : await Promise.all(woken.map((run) => followWoken(sessions, run, polling)));
  const isLeft = runner && woken.length > 0 && result.holds.some(({ missing }) => missing === 0);
  const texts: Advice[] = [
    ...(await withPromotionStatus(sessions.current().store, place, result)).texts,
    ...resumed.filter(({ phase }) => phase !== 'awaiting').map(resumedAdvice),
    ...(isLeft ? [['Nothing is applied until the job that releases it runs again.']] : []),
  ];
  return answerOf({ ...result, texts }, context.reader);
}

/** An allowed run leaves `awaiting` by its third step: one starts its execution, and one completes the task. */
const stepsToResume = 3;

/** Nothing may be applied in the background of a command that is about to exit. */
async function followWoken(sessions: RecoverableSession, woken: Run, polling: PollOptions): Promise<Run> {
  let run = woken;
  for (let step = 0; step < stepsToResume && run.phase === 'awaiting'; step++) {
    await queueStep(sessions.current().store, run);
    run = await pollStep(sessions.current().store, run, polling);
  }
  return followRun(sessions, run.id, polling);
}

const resumedAdvice = ({ id, commit, outcome, phase }: Run): Advice => [
  `The run of commit ${commit.slice(0, 7)} went on, and is now ${outcome ?? phaseLabels[phase]}.`,
  { verb: 'receipt', run: id, when: 'For details' },
];
