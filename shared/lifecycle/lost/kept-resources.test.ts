import { expect, test } from 'vitest';
import { createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { ownerMark } from '../../engine/inspect/ownership/owner-mark.ts';
import { at, key, losePreview, marking, night } from './lost.fixture.ts';

test.each([
  ['no mark', 'unmarked', undefined],
  ['another repository’s mark', 'foreign', ownerMark({ ...at, repository: '1' }, 'feat-7', key)],
  ['the mark of another pull request with that number', 'foreign', ownerMark(at, 'other', key)],
  ['the mark of its former name', 'foreign', ownerMark(at, 'feat-7', 'thing:before')],
])('a closed preview’s resource with %s is listed as %s and stays [MUT-861]', async (_what, reason, mark) => {
  const harness = createHarness('installation', { registry: marking(mark) });
  await losePreview(harness);
  await expectKept(harness, reason);
});

async function expectKept(harness: Harness, reason: string): Promise<void> {
  await night(harness);
  expect(harness.provider.names()).toHaveLength(1);
  expect(harness.logged.map(({ fields }) => fields?.['reason'])).toContain(reason);
}

async function withOwnMark(name = 'pr-7'): Promise<Harness> {
  const harness = createHarness('installation', { registry: marking(ownerMark(at, 'feat-7', `thing:${name}`)) });
  await losePreview(harness, name);
  return harness;
}

test('a lost resource that another preview adopted stays after that one closes [MUT-862]', async () => {
  const harness = await withOwnMark();
  await harness.release(8, 'two', [{ id: 'a', things: { 'pr-7': '1' } }]);
  await harness.close(8, 'two');
  await expectKept(harness, 'released');
});

test('a resource that was forgotten is not lost [MUT-863]', async () => {
  const harness = await withOwnMark();
  harness.provider.remove('pr-7');
  await harness.release(7, 'two', [{ id: 'a', things: { 'pr-7': '1' } }]);
  const scope = { scope: 'pr-7', pullRequest: 7, branch: 'feat-7' };
  await harness.command({
    intent: 'prune',
    commit: 'two',
    ...scope,
    options: { busy: 'wait', confirmed: true, forget: true },
  });
  await harness.quiet();
  await harness.close(7, 'two');
  await expectKept(harness, 'released');
});

test('a lost resource whose name any scope could declare stays [MUT-864]', async () => {
  await expectKept(await withOwnMark('reports'), 'shared');
});

test('an open pull request’s lost resource stays [MUT-865]', async () => {
  const harness = await withOwnMark();
  harness.pull(7, 'one', []);
  await expectKept(harness, 'active');
});
