import { expect, test } from 'vitest';
import { commitOf, createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import type { Run } from '../../model/run/run.ts';
import type { RequestedApproval } from '../../model/run/run-approval.ts';
import { decisionTexts } from '../../render/text/approval/approval-text.ts';
import { freeze } from '../../store/freezes/freeze.ts';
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
const approvers = [{ github: 'kim' }, { github: 'robin' }, { github: 'alex' }];
const policyOf = (production: object = {}, push = ['production']) => ({
  events: { push },
  environments: { production: { approvers, ...production } },
});

/** Sets up a production row with drift. */
async function drifted(production: object = {}): Promise<{ readonly harness: Harness; readonly box: ShownCheckbox }> {
  const harness = createHarness('installation');
  onMain(harness, 'one', plan, policyOf(production));
  for (const login of ['kim', 'robin', 'alex']) harness.code.people.set(login, 'write');
  harness.code.authors.set(commitOf('one'), ['alex']);
  await released(harness, 'one', 'production');
  const [first] = harness.memory.items().filter(({ sk, phase }) => sk === 'META' && phase === 'awaiting');
  const { recordDecision: decide } = await import('../../store/approvals/decision.ts');
  const run = await harness.run(String(first?.['id']));
  const { q, digest } = run.approval.request as RequestedApproval;
  for (const name of ['kim', 'robin'])
    await decide(
      { table: harness.memory.table, ids: harness.world().ids },
      { q, digest, run: run.id },
      { verdict: 'approve', person: { name, through: 'github' }, at: new Date(harness.clock.now()).toISOString() },
    );
  await harness.sweep();
  expect(harness.provider.names()).toEqual(['x=1']);
  harness.provider.edit('x', 'by hand');
  const boxes = await showRow(
    harness,
    { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] },
    'production',
  );
  return { harness, box: boxes.repair };
}

const runOf = async (harness: Harness, sk: string): Promise<Run> =>
  harness.run((await readRequest(harness, sk)).started ?? 'none');

test('a request from an approver approves its run and appears in the receipt (I7)', async () => {
  const { harness, box } = await drifted();
  const sk = await submitRequest(harness, box);
  await harness.quiet();
  const run = await runOf(harness, sk);
  expect(run).toMatchObject({ outcome: 'complete', settings: { gated: true } });
  expect(harness.provider.names()).toEqual(['x=1']);
  expect(await harness.report(run.id)).toMatchObject({
    decisions: [{ verdict: 'approve', person: 'kim', through: 'tick', verification: 'verified' }],
    dashboardRequest: { box: 'repair', by: 'kim' },
  });
});

test('a second required approver uses the same checkbox', async () => {
  const { harness, box } = await drifted({ required: 2 });
  const first = await submitRequest(harness, box);
  await harness.quiet();
  expect(await readRequest(harness, first)).toMatchObject({ state: 'done' });
  expect(await runOf(harness, first)).toMatchObject({
    phase: 'awaiting',
    approval: { partial: { by: ['kim'], required: 2 } },
  });
  expect(harness.provider.names()).toEqual(['x=by hand']);
  const second = await submitRequest(harness, box, { login: 'robin' }, { no: 1 });
  await harness.quiet();
  expect((await readRequest(harness, second)).started).toBe((await readRequest(harness, first)).started);
  expect(await runOf(harness, second)).toMatchObject({ outcome: 'complete' });
  expect(harness.provider.names()).toEqual(['x=1']);
});

test('two requests from one user count as one approval [SEC-71]', async () => {
  const { harness, box } = await drifted({ required: 2 });
  await submitRequest(harness, box);
  await harness.quiet();
  const second = await submitRequest(harness, box, { login: 'Kim' }, { no: 1 });
  await harness.quiet();
  expect(await runOf(harness, second)).toMatchObject({ phase: 'awaiting' });
  expect(harness.provider.names()).toEqual(['x=by hand']);
});

test.each([
  ['a user who is not an approver', 'sam'],
  ['the commit author', 'alex'],
])('a request from %s starts no run [SEC-70]', async (_who, login) => {
  const { harness, box } = await drifted();
  const sk = await submitRequest(harness, box, { login });
  await harness.quiet();
  expect(await readRequest(harness, sk)).toMatchObject({
    state: 'refused',
    say: expect.stringContaining('NOT_AN_APPROVER'),
  });
  expect(harness.provider.names()).toEqual(['x=by hand']);
});

test('a request during a freeze is refused with the end time', async () => {
  const { harness, box } = await drifted();
  const now = new Date(harness.clock.now()).toISOString();
  await freeze(
    harness.world(),
    '7101',
    'production',
    { by: { name: 'ada', through: 'aws' }, start: 'freeze', at: now },
    '2h',
    'year end',
  );
  const sk = await submitRequest(harness, box);
  await harness.quiet();
  expect(await readRequest(harness, sk)).toMatchObject({
    state: 'refused',
    say: expect.stringContaining('is frozen until'),
  });
  expect(harness.provider.names()).toEqual(['x=by hand']);
});

test('a request approves a run that is waiting on the same changes', async () => {
  const { harness } = await drifted();
  harness.provider.edit('x', '1');
  harness.clock.advance(60_000);
  onMain(harness, 'two', [{ id: 'a', things: { x: '2' } }], policyOf());
  for (const login of ['kim', 'robin', 'alex']) harness.code.people.set(login, 'write');
  const id = await harness.command({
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
  const sk = await submitRequest(harness, boxes.apply);
  await harness.quiet();
  expect(await readRequest(harness, sk)).toMatchObject({ state: 'done', started: id });
  expect(await harness.run(id)).toMatchObject({ outcome: 'complete' });
  expect(harness.provider.names()).toEqual(['x=2']);
  expect((await harness.report(id)).decisions).toMatchObject([{ person: 'kim', through: 'tick' }]);
});

test('a request that goes stale before the second approval ends without changes (I12)', async () => {
  const { harness, box } = await drifted({ required: 2 });
  const first = await submitRequest(harness, box);
  await harness.quiet();
  harness.provider.edit('x', 'by somebody else');
  await submitRequest(harness, box, { login: 'robin' }, { no: 1 });
  await harness.quiet();
  expect(await runOf(harness, first)).toMatchObject({
    outcome: 'stale',
    progress: { problem: { code: 'TICK_STALE' } },
  });
  expect(harness.provider.names()).toEqual(['x=by somebody else']);
});

test('the receipt, terminal and check name the requester and the approvers', () => {
  const at = '2026-01-05T10:00:00.000Z';
  const dashboardRequest = { box: 'repair', digest: 'a'.repeat(64), by: 'kim', at } as const;
  const decisions = [{ verdict: 'approve', person: 'kim', verification: 'verified', through: 'tick', at }] as const;
  expect(
    decisionTexts({ dashboardRequest, decisions, approvalRequest: { digest: 'b'.repeat(64), expiresAt: at } }),
  ).toEqual([
    'kim requested Repair (aaaaaaaaaaaa) on the dashboard at 2026-01-05 10:00 UTC',
    'kim approved plan bbbbbbbbbbbb at 2026-01-05 10:00 UTC',
  ]);
});

test('a repair does not supersede a waiting release, which then needs a new approval', async () => {
  const { harness } = await drifted();
  harness.clock.advance(60_000);
  onMain(harness, 'two', [plan[0] as object, { id: 'b', things: { y: '2' } }], policyOf());
  harness.code.people.set('alex', 'write');
  harness.provider.edit('x', '1');
  const release = await harness.command({
    intent: 'follow',
    commit: 'two',
    environment: 'production',
    scope: 'main',
    branch: 'main',
  });
  await harness.quiet();
  expect(await harness.run(release)).toMatchObject({ phase: 'awaiting' });
  harness.provider.edit('x', 'by hand');
  harness.clock.advance(60_000);
  const boxes = await showRow(
    harness,
    { drift: [{ id: 'a', effects: [effectOn('x', '1', 'by hand')] }] },
    'production',
  );
  const sk = await submitRequest(harness, boxes.repair);
  await harness.quiet();
  expect(await runOf(harness, sk)).toMatchObject({ outcome: 'complete' });
  expect(await harness.run(release)).toMatchObject({ phase: 'awaiting' });
  expect(harness.provider.names()).toEqual(['x=1']);
});
