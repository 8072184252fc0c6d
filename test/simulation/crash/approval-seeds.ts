/** Random user actions in a protected environment: push, decide, withdraw and cancel (P7). */

import { cancelRun } from '../../../shared/lifecycle/control/cancel.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../shared/model/run/run-approval.ts';
import { recordDecision, withdrawDecision } from '../../../shared/store/approvals/decision.ts';
import { deployedTiming } from '../../support/harness/cloud-harness.ts';
import { approvalRequestOf } from '../../support/harness/stored-run.ts';
import { runsOf } from '../property/state.ts';
import { pushHook } from './hooks.ts';
import { approveAll, release, runFinalChecks } from './scenario.ts';
import { commitTo } from './scenarios/approval.ts';
import type { SeedState } from './seed-state.ts';

const approvers = ['robin', 'alex', 'kim'] as const;

/** Ports that bypass the gate, for writes made by the test itself. */
const ungatedPorts = ({ simulator: { harness }, moves }: SeedState) => {
  const quiet = (): undefined => undefined;
  const log = { info: quiet, warn: quiet, error: quiet };
  let count = 0;
  return {
    table: harness.memory.table,
    queues: harness.queues.queues,
    clock: harness.clock,
    timing: deployedTiming,
    log,
    ids: { fresh: () => `by hand ${moves.length}-${++count}` },
  };
};

/** Two to four lines. Some use earlier outputs, and some do not change between commits. */
function planOf({ random, commits }: SeedState): object[] {
  return Array.from({ length: 2 + random.below(3) }, (_, at) => {
    const value =
      at > 0 && random.chance(0.3)
        ? { from: `l${random.below(at)}.value` }
        : `v${random.chance(0.6) ? commits % 3 : 0}`;
    return {
      id: `l${at}`,
      things: { [`n${at}`]: value },
      ...(at > 0 && random.chance(0.3) ? { depends_on: [`l${at - 1}`] } : {}),
    };
  });
}

const headOf = ({ commits }: SeedState): string => `c${commits}`;

export async function push(scene: SeedState): Promise<string> {
  scene.commits += 1;
  scene.simulator.harness.clock.advance(1);
  await commitTo(scene.simulator, headOf(scene), planOf(scene));
  scene.workers.push(await scene.simulator.send(pushHook(headOf(scene))));
  return `a push of ${headOf(scene)}`;
}

type Asking = Run & { readonly question: RequestedApproval };

function pickAwaitingRun({ simulator, random }: SeedState): Asking | undefined {
  const asking = runsOf(simulator.harness).filter(
    (run): run is Asking => run.phase === 'awaiting' && approvalRequestOf(run) !== undefined,
  );
  return asking.length === 0 ? undefined : random.one(asking);
}

async function answer(scene: SeedState): Promise<string> {
  const { simulator, random } = scene;
  const run = pickAwaitingRun(scene);
  if (!run) return 'no approval is pending';
  const { q, digest } = approvalRequestOf(run);
  const name = random.one(approvers);
  const verdict = random.chance(0.85) ? 'approve' : 'reject';
  const at = simulator.harness.clock.now();
  const made = { verdict, person: { name, through: 'github' }, at: new Date(at).toISOString() } as const;
  const stands = await recordDecision(ungatedPorts(scene), { q, digest, run: run.id }, made);
  if (stands === made) simulator.answers.push({ run: run.id, q, digest, verdict, inTime: true, at, by: name });
  await simulator.harness.queues.queues.control({ format: 1, run: run.id, group: run.repository.id });
  return `${name} decides ${verdict} on request ${q} of run ${run.id.slice(0, 6)}`;
}

/** Withdraws approvals only, because the I7 check does not model withdrawn rejections. */
async function withdraw(scene: SeedState): Promise<string> {
  const { simulator, random } = scene;
  const run = pickAwaitingRun(scene);
  const name = random.one(approvers);
  if (!run) return 'no approval is pending';
  const { q, digest } = approvalRequestOf(run);
  const now = new Date(simulator.harness.clock.now()).toISOString();
  const given = { approve: '9999', reject: '0000' };
  const came = await withdrawDecision(
    ungatedPorts(scene),
    { q, digest, run: run.id },
    { name, through: 'github' },
    now,
    given,
  );
  const { answers } = simulator;
  // A withdrawn approval authorizes nothing.
  if (came === 'withdrawn')
    answers.splice(
      0,
      answers.length,
      ...answers.filter((one) => one.by !== name || one.q !== q || one.run !== run.id || one.verdict !== 'approve'),
    );
  return `${name} withdraws the decision on request ${q} of run ${run.id.slice(0, 6)}: ${came}`;
}

async function cancel(scene: SeedState): Promise<string> {
  const { simulator, random } = scene;
  const unfinished = runsOf(simulator.harness).filter(({ phase }) => phase !== 'done');
  if (unfinished.length === 0 || random.chance(0.7)) return 'nobody cancels';
  const run = random.one(unfinished);
  await cancelRun(ungatedPorts(scene), run, { name: 'olga' });
  return `run ${run.id.slice(0, 6)} is cancelled`;
}

/** Makes the pending plan stale. */
async function deletePlannedResource(scene: SeedState): Promise<string> {
  const { provider } = scene.simulator.harness;
  const things = provider.things();
  if (!pickAwaitingRun(scene) || things.length === 0) return 'no approval is pending';
  const { name } = scene.random.one(things);
  provider.remove(name);
  scene.simulator.removed.add(name);
  return `${name} is deleted at the provider while approval is pending`;
}

export const approvalActions: readonly ((scene: SeedState) => Promise<string>)[] = [
  push,
  answer,
  answer,
  answer,
  withdraw,
  cancel,
  deletePlannedResource,
  deletePlannedResource,
];

/** Approves pending requests, releases the newest commit and runs the final checks. */
export async function finishApprovalSeed(scene: SeedState): Promise<readonly string[]> {
  const { simulator } = scene;
  await approveAll(simulator);
  const where = { commit: headOf(scene) };
  await release(simulator, where);
  const broken = simulator.violations();
  return broken.length > 0 ? broken : runFinalChecks(simulator, where);
}
