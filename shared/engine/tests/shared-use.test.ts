import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  planPath,
  repository,
  scopeOf,
} from '../../../test/support/harness/harness.ts';
import type { RunInput } from '../../../test/support/harness/stored-request.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { createRegistry } from '../../adapters/registry.ts';
import type { Op } from '../../model/op/op.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import type { Run } from '../../model/run/run.ts';

const x = [{ id: 'a', things: { x: '1' } }];

async function run(
  harness: Harness,
  commit: string,
  changes: readonly object[] | undefined,
  more: Partial<RunInput>,
): Promise<Run> {
  if (changes) harness.code.commit(commitOf(commit), planPath, planOf(changes));
  harness.clock.advance(1000);
  const id = await harness.command({ ...more, commit });
  await harness.quiet();
  return harness.run(id);
}

const production = { environment: 'production', scope: 'main', branch: 'main' };
const ofPull = (number: number) => ({ scope: `pr-${number}`, pullRequest: number, branch: `feat-${number}` });
const lineOf = async (harness: Harness, { id }: Run) => (await harness.report(id)).lines[0];
const claims = (harness: Harness) => harness.memory.items().filter(({ sk }) => sk === 'CLAIM');

async function lose(harness: Harness, matches: (item: { pk: string; sk: string }) => boolean): Promise<void> {
  for (const { pk, sk } of harness.memory.items().filter(matches))
    await harness.memory.table.write({ pk, sk }, { delete: true }, { is: 'always' });
}

test('an undo hands the resource to its user (I13)', async () => {
  const harness = createHarness();
  const created = await harness.release(7, 'one', x);
  await harness.release(8, 'two', x);
  const undone = await run(harness, 'one', undefined, {
    ...ofPull(7),
    intent: 'prune',
    options: { busy: 'wait', confirmed: true, undo: created.id },
  });
  expect([(await harness.report(undone.id)).kept, harness.provider.names()]).toEqual([
    ['thing x (still used by pr-8 (preview))'],
    ['x=1'],
  ]);
  await harness.close(8, 'two');
  expect([harness.provider.names(), claims(harness)]).toEqual([[], []]);
});

test('a use whose scope has no ledger any more does not keep the resource', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', x);
  await harness.release(8, 'two', x);
  await lose(harness, ({ pk }) => pk === `SCOPE#${scopeOf(8)}`);
  await harness.close(7, 'one');
  expect([harness.provider.names(), claims(harness)]).toEqual([[], []]);
});

test('a shared claim has a format that older versions refuse, and loses it with its last user', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', x);
  await harness.release(8, 'two', x);
  expect(claims(harness)).toMatchObject([{ format: 2, users: [{ scope: scopeOf(8), line: 'a' }] }]);
  await harness.close(8, 'two');
  expect(claims(harness).map(({ format, users }) => [format, users])).toEqual([[undefined, undefined]]);
});

test('the new owner can change and recreate what it was handed, also under a new line id', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', x);
  await harness.release(8, 'two', x);
  await harness.close(7, 'one');
  const renamed = await harness.release(8, 'three', [{ id: 'b', things: { x: '2' } }]);
  expect([renamed.outcome, (await harness.report(renamed.id)).drift, harness.provider.names()]).toEqual([
    'complete',
    [],
    ['x=2'],
  ]);
  const before = harness.provider.find('x')?.id;
  await run(harness, 'three', undefined, { ...ofPull(8), options: { busy: 'wait', recreate: ['b'] } });
  expect(harness.provider.find('x')?.id).not.toBe(before);
  await harness.close(8, 'three');
  expect(harness.provider.names()).toEqual([]);
});

test('a resource that its owner retains is not deleted by the next owner', async () => {
  let isRetained = true;
  const harness = createHarness('installation', {
    registry: createRegistry([{ ...things, retains: () => isRetained } as Op]),
  });
  await harness.release(7, 'one', x);
  await harness.release(8, 'two', x);
  await harness.close(7, 'one');
  isRetained = false;
  await harness.close(8, 'two');
  expect(harness.provider.names()).toEqual(['x=1']);
});

test('a protected rollback keeps what a preview has started to use, and hands it to nobody (I13)', async () => {
  const harness = createHarness();
  const lines = [...x, { id: 'b', things: { y: '1' }, depends_on: ['a'] }];
  const asked = await run(harness, 'one', lines, production);
  const { write } = harness.memory.table;
  let preview: Promise<unknown> | undefined;
  // The second line fails after the preview has joined.
  harness.memory.table.write = async (key, ...rest) => {
    if (key.sk === 'LEDGER#b' && harness.provider.find('x') && !preview) {
      preview = harness.release(8, 'two', x);
      await preview;
      harness.provider.edit('y', 'taken');
    }
    return write.call(harness.memory.table, key, ...rest);
  };
  const failed = await answer(harness, asked);
  expect(await lineOf(harness, failed)).toMatchObject({
    status: 'rollback_failed',
    problem: { message: expect.stringContaining('used by pr-8 (preview)') },
  });
  expect(harness.provider.find('x')).toBeDefined();
  expect(claims(harness)).toMatchObject([{ scope: scopeOf('main', 'production') }]);
});

test('a preview cannot change what an environment uses once policy protects it, and that environment can take and change it (I13)', async () => {
  const harness = createHarness();
  const staging = { environment: 'staging', scope: 'main', branch: 'main' };
  const planned = (commit: string, value: string) =>
    harness.code.commit(
      commitOf(commit),
      planPath,
      planOf([{ id: 'a', things: { x: value } }], { environments: ['preview', 'staging'] }),
    );
  await harness.release(7, 'one', x);
  planned('two', '1');
  expect((await run(harness, 'two', undefined, staging)).outcome).toBe('complete');
  putPolicy(harness, JSON.stringify({ version: 1, environments: { staging: { protected: true } } }));
  const refused = await harness.release(7, 'three', [{ id: 'a', things: { x: '2' } }]);
  expect((await lineOf(harness, refused))?.problem).toMatchObject({
    code: 'OWNED_BY_OTHER_SCOPE',
    message: expect.stringContaining('used by main (staging)'),
  });
  planned('four', '3');
  const taken = await answer(harness, await run(harness, 'four', undefined, staging));
  expect([taken.phase, harness.provider.names()]).toEqual(['awaiting', ['x=1']]);
  expect([(await answer(harness, taken)).outcome, harness.provider.names()]).toEqual(['complete', ['x=3']]);
});

describe('after the table is lost', () => {
  const recover = (harness: Harness, where: Partial<RunInput>) =>
    run(harness, 'one', undefined, { ...where, intent: 'recover', options: { busy: 'fail', confirmed: true } });
  const isState = ({ pk }: { pk: string }) => pk.startsWith('SCOPE#') || pk.startsWith('CLAIM#');

  test.each([
    [7, 8],
    [8, 7],
  ])('recovering pull requests %i and %i restores the use', async (first, second) => {
    const harness = createHarness();
    await harness.release(7, 'one', x);
    await harness.release(8, 'two', x);
    await lose(harness, isState);
    for (const number of [first, second]) await recover(harness, ofPull(number));
    await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['x=1']);
    await harness.close(8, 'two');
    expect(harness.provider.names()).toEqual([]);
  });

  test('a preview that is recovered first cannot delete what production had taken', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', x);
    await answer(harness, await run(harness, 'two', x, production));
    await lose(harness, isState);
    for (const where of [ofPull(7), production]) await recover(harness, where);
    await harness.close(7, 'one');
    expect(harness.provider.names()).toEqual(['x=1']);
  });
});

describe('a second repository', () => {
  const other = { ...repository, id: '7102', name: 'Back.Office' };
  const named: Op = {
    ...things,
    keyParams: ['name'],
    params: z.object({ name: z.string().optional() }),
    defaults: (params, { scope }) => ({ name: scope, ...params }),
    read: (params, call) => things.read(asThings(params), call),
    diff: (params, ...rest) => (things as Op).diff(asThings(params), ...rest),
    apply: (params, ...rest) => (things as Op).apply(asThings(params), ...rest),
  } as Op;
  const asThings = (params: ResolvedParams): ResolvedParams => ({
    things: { [String((params['name'] as { value: unknown }).value)]: { kind: 'known', value: '1', sensitive: false } },
  });

  test('is refused a default name, and may share a name that it writes out', async () => {
    const harness = createHarness('installation', { registry: createRegistry([named]) });
    await harness.release(5, 'one', [{ id: 'db' }]);
    const refused = await run(harness, 'one', undefined, { ...ofPull(5), repository: other });
    expect((await lineOf(harness, refused))?.problem).toMatchObject({
      code: 'OWNED_BY_OTHER_SCOPE',
      hint: expect.stringContaining('`name`, such as "back-office-'),
    });
    expect((await run(harness, 'two', [{ id: 'db', name: 'pr-5' }], { ...ofPull(5), repository: other })).outcome).toBe(
      'complete',
    );
    const closed = await harness.close(5, 'one');
    expect((await harness.report(closed.id)).kept).toEqual([
      'thing pr-5 (still used by pr-5 (preview, repository 7102))',
    ]);
  });
});

test('the removal of a deleted repository does not delete what a preview of another repository uses', async () => {
  const harness = createHarness();
  await answer(harness, await run(harness, 'one', x, production));
  const successor = { ...repository, id: '9000' };
  harness.code.repository = successor;
  harness.pull(8, 'two', x);
  await run(harness, 'two', x, { ...ofPull(8), repository: successor });
  const retired = await run(harness, 'one', undefined, {
    ...production,
    intent: 'destroy',
    purpose: { name: 'retire' },
  });
  expect((await lineOf(harness, retired))?.problem).toMatchObject({
    code: 'DESTROY_FAILED',
    message: expect.stringContaining('pr-8'),
    hint: expect.stringContaining('Remove it from those scopes first'),
  });
  expect(harness.provider.names()).toEqual(['x=1']);
});
