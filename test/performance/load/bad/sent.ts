/** Valid webhooks for a simulator with pull request 7 and a default branch. */

import { formatButtonId } from '../../../../events/check-button.ts';
import type { Run } from '../../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../../shared/model/run/run-approval.ts';
import { approvalRequestTag } from '../../../../shared/store/approvals/approval-request.ts';
import { deploymentHook, type Hook, pullHook, pushHook } from '../../../simulation/crash/hooks.ts';
import { pushed } from '../../../simulation/crash/scenarios/approval.ts';
import { openSimulator, type Simulator } from '../../../simulation/crash/simulator.ts';
import type { Random } from '../../../simulation/interleaving/random.ts';
import { runsOf } from '../../../simulation/property/state.ts';
import { commitOf, repository } from '../../../support/harness/harness.ts';
import { stackSecrets } from './canaries.ts';

const author = 'mona';
const commentId = 31;

const changes = [
  { id: 'a', things: { a: { secret: 'env://DATABASE_URL' } } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];

/** A released pull request, and a production run awaiting approval. */
export async function released(): Promise<Simulator> {
  const simulator = openSimulator();
  const { harness } = simulator;
  // GitHub, not the event, determines which repository a name refers to.
  harness.code.repository = repository;
  harness.code.people.set(author, 'write');
  for (const [name, value] of Object.entries(stackSecrets)) harness.secrets.set(name, value);
  await pushed(
    simulator,
    'main',
    changes.map((line) => ({ ...line, id: `${line.id}-main`, things: { [`${line.id}-main`]: '1' } })),
  );
  harness.pull(7, 'one', changes);
  await simulator.hook(pullHook('opened', 7, 'one'));
  await simulator.runUntilIdle();
  const phases = runsOf(harness)
    .map(({ phase }) => phase)
    .sort();
  if (phases.join() !== 'awaiting,done') throw new Error(`the simulator’s runs rest in ${phases}`);
  return simulator;
}

const around = (): Pick<Record<string, unknown>, string> => {
  const { repository: own, sender } = pullHook('opened', 7, 'one').payload as Record<string, unknown>;
  return { repository: own, sender };
};

type HookBuilder = (simulator: Simulator, random: Random) => Hook;

const asking = ({ harness }: Simulator): Run => runsOf(harness).find(({ phase }) => phase === 'awaiting') as Run;
const over = ({ harness }: Simulator): Run => runsOf(harness).find(({ phase }) => phase === 'done') as Run;

const words: readonly ((run: Run) => string)[] = [
  () => '/lockkeeper retry',
  () => '/lockkeeper prune --all',
  () => '/lockkeeper prune a',
  ({ approval }) => `/lockkeeper approve ${approval.request?.digest.slice(0, 12)}`,
  ({ approval }) => `/lockkeeper reject ${approval.request?.digest}`,
  () => '/lockkeeper approve',
  ({ approval }) => `/lockkeeper withdraw ${approval.request?.digest.slice(0, 12)}`,
  ({ id }) => `/lockkeeper cancel ${id.slice(0, 12)}`,
  ({ id }) => `/lockkeeper undo ${id}`,
  () => '/lockkeeper adopt a',
  () => '/lockkeeper reconcile b',
  () => '/lockkeeper accept a until 2099-13-45 because',
  () => '/lockkeeper recreate \u202eb',
];

/** One good event of each kind that starts something. */
export const hooks: readonly HookBuilder[] = [
  (_simulator, random) =>
    pullHook(random.one(['opened', 'synchronize', 'reopened', 'closed']), 7, random.one(['one', 'two', 'main'])),
  () => {
    const { event, payload } = pullHook('opened', 7, 'one');
    return { event, payload: { ...payload, action: 'edited', changes: { base: { ref: { from: 'old' } } } } };
  },
  (_simulator, random) => pushHook(random.one(['main', 'one'])),
  (_simulator, random) => deploymentHook(random.one(['one', 'main']), random.one(['success', 'failure'])),
  (simulator, random) => {
    const run = random.one([asking(simulator), over(simulator)]);
    return {
      event: 'check_run',
      payload: { action: 'rerequested', check_run: { id: 4, head_sha: run.commit, external_id: run.id }, ...around() },
    };
  },
  (simulator, random) => {
    const run = asking(simulator);
    const { digest, q } = run.approval.request as RequestedApproval;
    const verb = random.one(['approve', 'reject'] as const);
    const identifier = random.chance(0.2)
      ? formatButtonId({ verb: 'reconcile' })
      : formatButtonId({ verb, digest: digest.slice(0, 12), requestTag: approvalRequestTag({ run: run.id, q }) });
    const check_run = { id: 4, head_sha: run.commit, external_id: run.id };
    return {
      event: 'check_run',
      payload: { action: 'requested_action', check_run, requested_action: { identifier }, ...around() },
    };
  },
  (_simulator, random) => ({
    event: 'check_suite',
    payload: {
      action: 'rerequested',
      check_suite: { head_sha: commitOf(random.one(['one', 'main', 'gone'])) },
      ...around(),
    },
  }),
  (simulator, random) => {
    const body = random.one(words)(asking(simulator));
    simulator.harness.code.written.set(commentId, { login: author, body });
    const issue = { number: 7, state: 'open', pull_request: {} };
    return {
      event: 'issue_comment',
      payload: { action: 'created', issue, comment: { id: commentId, body }, ...around() },
    };
  },
  () => {
    const user = { login: 'lockkeeper[bot]', type: 'Bot' };
    const body = '<!-- lockkeeper:dashboard v="1" -->\r\n**0 pending**';
    return {
      event: 'issues',
      payload: { action: 'edited', issue: { number: 11, body, user }, changes: { body: { from: body } }, ...around() },
    };
  },
];
