import { expect, test } from 'vitest';
import { commitOf, createHarness } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import { anyReader } from '../../advice/reader.ts';
import { driftMessage } from '../../advice/report.ts';
import { codedError } from '../../errors/error.ts';

const plan = (id: string, name: string, check: string) => [
  { id, things: { [name]: 'data' } },
  { id: 'check', things: { [check]: '1' }, depends_on: [id] },
  { id: 'app', things: { url: { from: `${id}.id` } }, depends_on: ['check'] },
];

async function released() {
  const harness = createHarness();
  harness.provider.faults.fail(
    ({ method, name }) => method === 'POST' && name === 'refused',
    codedError('PROVIDER_INVALID', 'The provider refuses this.'),
    Number.POSITIVE_INFINITY,
  );
  await harness.release(7, 'one', plan('db', 'old', 'fine'));
  /** Releases and prunes. Returns what the release said of the old database, and whether that is left. */
  async function pruneAfter(commit: string, lines: readonly object[], more = {}) {
    const { drift } = await harness.report((await harness.release(7, commit, lines, more)).id);
    await harness.command({ intent: 'prune', commit, scope: 'pr-7', options: { busy: 'wait', confirmed: true } });
    await harness.quiet();
    const item = drift.find(({ resource }) => resource.label === 'thing old');
    const said = item && driftMessage(item, anyReader);
    return [said, harness.provider.find('old') !== undefined];
  }
  return pruneAfter;
}

test.each([
  ['db', {}],
  ['db', { on_failure: 'continue' }],
  ['next', {}],
  ['next', { on_failure: 'continue' }],
])('a database that line %s replaces stays until the app has moved on (%j)', async (id, more) => {
  const pruneAfter = await released();
  for (const commit of ['two', 'three'])
    expect(await pruneAfter(commit, plan(id, 'new', 'refused'), more)).toEqual([
      expect.stringMatching(/kept until lines .*app.* have been applied/),
      true,
    ]);
  expect(await pruneAfter('four', plan(id, 'new', 'fine'))).toEqual([expect.stringContaining('prune db'), false]);
});

test('it can be pruned, with a caution, if its replacement could not be created', async () => {
  const pruneAfter = await released();
  expect(await pruneAfter('two', plan('next', 'refused', 'fine'))).toEqual([
    expect.stringMatching(/nothing live from .*app.* then run .*prune db/),
    false,
  ]);
});

test.each(['db', 'next'])('it stays if line %s replaces it and its user is renamed', async (id) => {
  const pruneAfter = await released();
  for (const commit of ['two', 'three']) {
    const others = plan(id, 'new', 'refused').slice(0, 2);
    const app = { id: 'web', things: { url: { from: `${id}.id` } }, depends_on: ['check'] };
    expect(await pruneAfter(commit, [...others, app], { on_failure: 'continue' })).toEqual([
      expect.stringMatching(/kept until .*web/),
      true,
    ]);
  }
});

test('it stays if its replacement has a mistake that no prune can cure', async () => {
  const pruneAfter = await released();
  const [, ...users] = plan('next', 'new', 'fine');
  const next = { id: 'next', things: { new: { secret: 'env://MISSING' } } };
  expect(await pruneAfter('two', [next, ...users])).toEqual([expect.stringContaining('is kept'), true]);
});

test('it stays if a stack that read it fails', async () => {
  const stacks = createStackHarness();
  const { harness } = stacks;
  const lines = (id: string, name: string) => [
    { id, things: { [name]: 'data' } },
    stackLine('app', { url: { from: `${id}.id` } }),
  ];
  const release = async (commit: string, id: string, name: string) => {
    harness.code.commit(commitOf(commit), 'infra/app/main.tf', '');
    return harness.report((await harness.release(7, commit, lines(id, name), { on_failure: 'continue' })).id);
  };
  await release('one', 'db', 'old');
  stacks.instead = (work) =>
    work.do === 'plan' ? undefined : { format: 1, toolOutput: '', ...toolFailed('apply-failed') };
  expect((await release('two', 'next', 'new')).drift).toMatchObject([
    { message: expect.stringContaining('is kept until') },
  ]);
});

test.each([
  ['fails', 'refused', true],
  ['succeeds', 'fine', false],
])('a database that an earlier push moved the app off stays if that push %s: %#', async (_how, check, stays) => {
  const pruneAfter = await released();
  const [db] = plan('db', 'old', 'fine');
  await pruneAfter('two', [db ?? {}, ...plan('next', 'new', check)], { on_failure: 'continue' });
  const [said, isLeft] = await pruneAfter('three', plan('next', 'new', 'refused'), { on_failure: 'continue' });
  expect([String(said).includes('app'), isLeft]).toEqual([stays, stays]);
});

test('a database stays whose line was renamed by the push that failed to move the app off it', async () => {
  const pruneAfter = await released();
  const rest = plan('next', 'new', 'refused');
  await pruneAfter('two', [{ id: 'former', things: { old: 'data' } }, ...rest], { on_failure: 'continue' });
  expect(await pruneAfter('three', rest, { on_failure: 'continue' })).toEqual([expect.stringContaining('app'), true]);
});

test('it also stays if the new database takes its line’s id', async () => {
  const pruneAfter = await released();
  const rest = plan('db', 'new', 'refused');
  await pruneAfter('two', [{ id: 'former', things: { old: 'data' } }, ...rest], { on_failure: 'continue' });
  expect(await pruneAfter('three', rest, { on_failure: 'continue' })).toEqual([expect.stringContaining('app'), true]);
});
