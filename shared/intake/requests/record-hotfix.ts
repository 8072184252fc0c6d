import { hotfixEligibility } from '../../approvals/decisions/find-hotfix.ts';
import { storedReason } from '../../approvals/decisions/stored-reason.ts';
import { findUnreleased, planInputsOf } from '../../approvals/find-unreleased.ts';
import { authorsOfIncluded, startedChanges, unreleasedStarters } from '../../approvals/gate/unlisted-authors.ts';
import { codedError, type LockkeeperError, RetryLater, usageError } from '../../errors/error.ts';
import { startHotfixRun } from '../../lifecycle/control/hotfix-run.ts';
import { loadPlan } from '../../lifecycle/plan/load-plan.ts';
import type { Person } from '../../model/approval/decision.ts';
import type { Hotfix, HotfixGate } from '../../model/approval/hotfix.ts';
import type { Policy } from '../../model/config/policy.ts';
import { type Phase, phaseLabels } from '../../model/phase/phase.ts';
import { isHeldBack } from '../../model/promotion/promotion.ts';
import { hasFailedRehearsal } from '../../model/run/lines/rehearsal.ts';
import { appliesPlan, isRemoval } from '../../model/run/purpose/purpose.ts';
import { kindOf, type Run } from '../../model/run/run.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import { windowsOf } from '../../policy/windows.ts';
import type { Ports } from '../../runtime/ports.ts';
import { queueStep } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { readRun, saveRun } from '../../store/runs/run-store.ts';

/** A local checkout has no accounts, so nothing there needs the plan. */
type HotfixPorts = Pick<
  Ports,
  'table' | 'queues' | 'clock' | 'ids' | 'redactor' | 'objects' | 'codeHost' | 'mode' | 'timing'
> &
  (Pick<Ports, 'registry' | 'variable'> | { readonly registry?: never });

/** A hotfix as a user typed it. Without `skip`, it skips whatever could hold the run. */
interface HotfixRequest extends Omit<Hotfix, 'skips'> {
  readonly skip?: HotfixGate | undefined;
}

/** They are stored in the run's item. */
const maxHotfixes = 5;
const beforeWriting: readonly Phase[] = ['preparing', 'planning', 'awaiting', 'guarding'];

/** Whether the run has ended at what a hotfix skips as `order`: promotion, or a rehearsal. */
export const endedInOrder = (run: Run): boolean => isHeldBack(run) || hasFailedRehearsal(run);

/**
 * Records a hotfix on a run and wakes it. A run that promotion or its rehearsal has ended is started again. Safe to
 * repeat.
 * @returns the id of the run that carries the hotfix.
 * @throws LockkeeperError USAGE, RUN_OVER, NOT_AN_APPROVER, APPROVER_NOT_A_PERSON; RetryLater while a step runs
 */
export async function recordHotfix(
  ports: HotfixPorts,
  policy: Policy,
  run: Run,
  request: HotfixRequest,
): Promise<string> {
  if (!run.approval.hotfixes?.some(({ start }) => start === request.start)) {
    const hotfix = await authorizedHotfix(ports, policy, run, request);
    if (endedInOrder(run)) return startHotfixRun(ports, run, hotfix);
    // A step cannot release its claim on a run that was saved meanwhile, so the hotfix would wait for it to expire.
    const claimedMs = (run.progress.step?.until ?? 0) - ports.clock.now();
    if (claimedMs > 0) throw new RetryLater(`a step of run ${run.id} is running`, claimedMs / 1000, 'claimed');
    const hotfixes = [hotfix, ...(run.approval.hotfixes ?? [])].slice(0, maxHotfixes);
    // Readers stop showing the window at once. The run's next step and its approval check read the policy again.
    const settings = hotfix.skips.includes('window') && run.settings.windows ? { windows: {} } : {};
    if (!(await saveRun(ports, run, { approval: { hotfixes }, settings })))
      return recordHotfix(ports, policy, (await readRun(ports.table, run.id)) as Run, request);
    await logEvent(ports, run, 'hotfix', { detail: `by ${hotfix.person.name}: ${hotfix.reason}` });
  }
  await queueStep(ports, run);
  return run.id;
}

/** The gates that could still hold the run under this policy. */
export function gatesAhead(policy: Policy, run: Run): HotfixGate[] {
  const writes = appliesPlan(kindOf(run)) || isRemoval(kindOf(run));
  if (!writes || !(endedInOrder(run) || beforeWriting.includes(run.phase))) return [];
  const isUnjudged = run.phase === 'preparing' && appliesPlan(kindOf(run));
  const { after, commands } = environmentPolicy(policy, run.environment);
  const mayBeHeld = endedInOrder(run) || (isUnjudged && (after || commands?.rehearse));
  return [
    ...(mayBeHeld ? (['order'] as const) : []),
    ...(windowsOf(policy, [run.environment, ...(run.settings.protects ?? [])]) ? (['window'] as const) : []),
  ];
}

export function skippedRehearsal(policy: Policy, { environment }: Run): Pick<Hotfix, 'rehearsal'> {
  const { after, commands } = environmentPolicy(policy, environment);
  return commands?.rehearse ? { rehearsal: after ? 'too' : 'alone' } : {};
}

async function authorizedHotfix(
  ports: HotfixPorts,
  policy: Policy,
  run: Run,
  { skip, ...request }: HotfixRequest,
): Promise<Hotfix> {
  const reason = storedReason(ports, request.reason).trim();
  if (!/[\p{L}\p{N}]/u.test(reason))
    throw usageError('A hotfix needs a reason.', 'Say why the release cannot wait. The receipt will show it.');
  const skips = gatesAhead(policy, run).filter((gate) => skip === undefined || gate === skip);
  if (skips.length === 0) throw nothingToSkip(run, skip);
  if (endedInOrder(run) && !skips.includes('order'))
    throw usageError(
      `Run ${run.id.slice(0, 12)} ${isHeldBack(run) ? 'was held back by the promotion order' : 'failed its rehearsal'}, so skipping the window is not enough.`,
      isHeldBack(run) ? 'Leave out --skip, or wait until the commit is promoted.' : 'Leave out --skip.',
    );
  const authors = await earlierAuthorsOf(ports, run, request.person);
  const hotfix = { ...request, reason, skips, ...skippedRehearsal(policy, run), ...authors };
  const eligibility = await hotfixEligibility(ports, run, policy, hotfix);
  if (!eligibility.allowed)
    throw codedError(eligibility.code, `A hotfix needs someone who may approve the run. ${eligibility.why}`);
  return hotfix;
}

/** A run lists its unreleased commits only when it plans for an approval. */
async function earlierAuthorsOf(ports: HotfixPorts, run: Run, person: Person): Promise<Pick<Hotfix, 'earlierAuthors'>> {
  if (person.ci && appliesPlan(kindOf(run))) {
    const started = await startedChanges(ports, run, (one) => Boolean(one.approval.gate) || endedInOrder(one));
    // The plan is not loaded, so any commit may have changed what it does.
    const elsewhere = await unreleasedStarters(ports, run, true);
    return { earlierAuthors: [...(await authorsOfIncluded(ports, run, started)), ...elsewhere] };
  }
  if (run.approval.unreleased || !appliesPlan(kindOf(run)) || !(ports.registry && ports.codeHost.commits)) return {};
  const unreleased = await findUnreleased(ports, run, planInputsOf(ports, await loadPlan(ports, run)));
  return unreleased?.changeAuthors.length ? { earlierAuthors: unreleased.changeAuthors } : {};
}

function nothingToSkip(run: Run, skip: HotfixGate | undefined): LockkeeperError {
  const name = `Run ${run.id.slice(0, 12)}`;
  const find = { verb: 'list-runs', to: 'find the run that waits' } as const;
  if (!beforeWriting.includes(run.phase) && !endedInOrder(run))
    return codedError('RUN_OVER', `${name} needs no hotfix: it is ${run.outcome ?? phaseLabels[run.phase]}.`, find);
  const gate = { order: 'the promotion order', window: 'a release window', any: 'promotion or a release window' };
  return usageError(`${name} does not wait for ${gate[skip ?? 'any']}. A hotfix skips nothing else.`, find);
}
