import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { scopeOf } from '../../../test/support/harness/harness.ts';
import { stackLine, stacksOn, withRoot } from '../../../test/support/harness/stacks.ts';
import { createTwoSides } from '../../../test/support/harness/two-sides.ts';
import { takeClaim } from '../lease/claim.ts';

test('a preview’s stack is refused the state of one of production’s', async () => {
  const sides = createTwoSides({ registry: withRoot });
  const [preview, production] = [stacksOn(sides.preview), stacksOn(sides.production)];
  const released = await runAwaitingApproval(sides.production, [stackLine('net', { a: '1' })]);
  expect((await answer(sides.production, released)).outcome).toBe('complete');
  preview.states.set('infra/app', production.state());
  const { id, outcome } = await sides.preview.release(1, 'a', [stackLine('app', { a: '2' })]);
  expect([outcome, [...production.state().live.values()]]).toEqual(['failed', ['1']]);
  expect((await sides.preview.lines(id))['app']?.result?.problem?.message).toContain('production');
});

test('a claim that production has left without a ledger entry does not stop a preview', async () => {
  const { preview, production, provider } = createTwoSides();
  const thing = { adapter: 'example', account: { place: 'here' }, key: 'thing:flag' };
  await takeClaim(production.world(), thing, scopeOf('main', 'production'), 'app');
  const { outcome } = await preview.release(1, 'a', [{ id: 'app', things: { flag: 'on' } }]);
  expect([outcome, provider.names()]).toEqual(['complete', ['flag=on']]);
});
