import { expect } from 'vitest';
import { mayFail, sweepFaults } from '../../../test/support/harness/fault-sweep.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import type { RequestedApproval } from '../../model/run/run-approval.ts';
import { recordDecision } from '../../store/approvals/decision.ts';
import {
  effectOn,
  onMain,
  readRequest,
  released,
  type ShownCheckbox,
  showRow,
  submitRequest,
} from './dashboard.fixture.ts';

const plan = [{ id: 'a', things: { x: '1' } }];
const policyOf = () => ({
  events: { push: ['production'] },
  environments: { production: { approvers: [{ github: 'kim' }, { github: 'robin' }] } },
});
let box: ShownCheckbox;
let id: string;
/** Leaves a run awaiting approval. Its row stays pending, so processing a request twice would start a second run. */
async function first(harness: Harness): Promise<void> {
  onMain(harness, 'one', plan, policyOf());
  for (const login of ['kim', 'robin', 'alex']) harness.code.people.set(login, 'write');
  await released(harness, 'one', 'production');
  const [f] = harness.memory.items().filter(({ sk, phase }) => sk === 'META' && phase === 'awaiting');
  const run = await harness.run(String(f?.['id']));
  const { q, digest } = run.approval.request as RequestedApproval;
  await recordDecision(
    { table: harness.memory.table, ids: harness.world().ids },
    { q, digest, run: run.id },
    { verdict: 'approve', person: { name: 'kim', through: 'github' }, at: new Date(harness.clock.now()).toISOString() },
  );
  await harness.sweep();
  harness.clock.advance(60_000);
  onMain(harness, 'two', [{ id: 'a', things: { x: '2' } }], policyOf());
  for (const login of ['kim', 'robin', 'alex']) harness.code.people.set(login, 'write');
  id = await harness.command({
    intent: 'follow',
    commit: 'two',
    environment: 'production',
    scope: 'main',
    branch: 'main',
  });
  await harness.quiet();
  const boxes = await showRow(harness, { pending: [{ id: 'a', effects: [effectOn('x', '2', '1')] }] }, 'production');
  const key = { pk: 'DASH#7101', sk: 'ROW#main#production' };
  const open = {
    run: id,
    kind: 'apply',
    commit: commitOf('two'),
    startedAt: (await harness.run(id)).request.startedAt,
    rests: 'asking',
  };
  await harness.memory.table.write(key, { set: { open } }, { is: 'always' });
  box = boxes.apply;
}
/** The request must only approve the waiting run, with no comment and no new run. */
async function answered(harness: Harness): Promise<void> {
  const sk = await submitRequest(harness, box);
  await harness.quiet();
  for (
    let t = 0;
    t < 6 &&
    ((await harness.run(id)).phase !== 'done' || ['asked', 'working'].includes((await readRequest(harness, sk)).state));
    t += 1
  )
    await harness.sweep();
  const request = await readRequest(harness, sk);
  const run = await harness.run(id);
  expect(run.phase).toBe('done');
  expect(
    harness.memory
      .items()
      .filter(({ sk: key, options }) => key === 'META' && (options as { ticked?: object } | undefined)?.ticked),
  ).toEqual([]);
  if (mayFail(harness) && run.outcome !== 'complete') return;
  expect(run.outcome).toBe('complete');
  expect(harness.provider.names()).toEqual(['x=2']);
  expect(`${request.state} ${request.say}`).toBe('done undefined');
}
sweepFaults(
  'answered once, wherever one fault falls (I7, I10, I11)',
  { 'a request for changes that await approval': [answered] },
  { first, mode: 'installation' },
);
