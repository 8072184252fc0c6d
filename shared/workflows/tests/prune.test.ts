import { describe, expect, test } from 'vitest';
import { answer } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, mona, scopeOf } from '../../../test/support/harness/harness.ts';
import type { StoredOptions } from '../../../test/support/harness/stored-request.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';

const all = [
  { id: 'a', things: { x: '1', y: '1' } },
  { id: 'b', things: { z: '1' } },
  { id: 'c', things: { w: { from: 'b.id' } } },
];
const left = [{ id: 'a', things: { x: '1' } }];
const at = { commit: 'two', pullRequest: 7, scope: 'pr-7', branch: 'feat-7' };

/** A scope that manages x and has the orphans y, z and w. */
async function withOrphans(): Promise<Harness> {
  const harness = createHarness();
  await harness.release(7, 'one', all);
  await harness.release(7, 'two', left);
  return harness;
}

async function prune(harness: Harness, options: Partial<StoredOptions> = {}) {
  const id = await harness.command({ ...at, intent: 'prune', options: { busy: 'wait', confirmed: true, ...options } });
  await harness.quiet();
  return harness.run(id);
}

const there = (harness: Harness) => harness.provider.names().map((name) => name[0]);
const deleted = (harness: Harness) =>
  harness.provider.writes.filter(({ method }) => method === 'DELETE').map(({ name }) => name);

describe('a prune', () => {
  test('removes only orphans, dependents first', async () => {
    const harness = await withOrphans();
    const run = await prune(harness);
    expect(run).toMatchObject({ outcome: 'complete', kind: 'prune', attributes: { format: 2 } });
    expect(there(harness)).toEqual(['x']);
    expect(deleted(harness).indexOf('w')).toBeLessThan(deleted(harness).indexOf('z'));
    expect((await harness.report(run.id)).managed).toBe(1);
    expect(consistencyViolations(harness)).toEqual([]);
    expect(await readHead(harness.memory.table, scopeOf(7))).not.toHaveProperty('tombstone');
  });

  test('without a target only lists the orphans', async () => {
    const harness = await withOrphans();
    const before = harness.memory.items().filter((item) => item.pk.startsWith('SCOPE#'));
    const id = await harness.command({ ...at, intent: 'prune', options: { busy: 'wait' } });
    await harness.quiet();
    expect((await harness.report(id)).drift.map(({ line, resource }) => `${line} ${resource.label}`)).toEqual([
      'a thing y',
      'b thing z',
      'c thing w',
    ]);
    expect(there(harness)).toEqual(['w', 'x', 'y', 'z']);
    expect(harness.memory.items().filter((item) => item.pk.startsWith('SCOPE#'))).toEqual(before);
    expect([...harness.code.comments.values()].some((body) => body.includes('Would remove 3 orphans'))).toBe(true);
  });

  test.each([
    ['/lockkeeper prune', ['w', 'x', 'y', 'z']],
    ['/lockkeeper prune b', ['w', 'x', 'y']],
    ['/lockkeeper prune --all', ['x']],
  ])('works as a comment from a user with write access: %s', async (text, expected) => {
    const harness = await withOrphans();
    harness.code.people.set('mona', 'write');
    const [, word] = /prune ?(.*)$/.exec(text) ?? [];
    const prune = word === '' ? {} : word === '--all' ? ({ all: true } as const) : { line: word as string };
    await harness.happens({
      format: 3,
      event: 'issue_comment',
      action: 'created',
      ...mona,
      comment: { pullRequest: 7, prune },
    });
    await harness.quiet();
    expect(there(harness)).toEqual(expected);
  });

  test('of one line leaves the orphans of the others', async () => {
    const harness = await withOrphans();
    expect(await prune(harness, { only: 'a' })).toMatchObject({ outcome: 'complete' });
    expect(there(harness)).toEqual(['w', 'x', 'z']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('of a line without orphans is refused and lists the lines that have some', async () => {
    const harness = await withOrphans();
    const run = await prune(harness, { only: 'nope' });
    expect(run).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'USAGE', message: expect.stringContaining('`a`, `b` and `c`') } },
    });
    expect(there(harness)).toEqual(['w', 'x', 'y', 'z']);
  });

  test('records no commit or tombstone, so the next apply is a no-op (I3)', async () => {
    const harness = await withOrphans();
    const before = (await readHead(harness.memory.table, scopeOf(7)))?.history;
    await prune(harness);
    expect((await readHead(harness.memory.table, scopeOf(7)))?.history).toEqual(before);
    const writes = harness.provider.writes.length;
    expect((await harness.release(7, 'two', left)).outcome).toBe('complete');
    expect(harness.provider.writes).toHaveLength(writes);
  });

  test('keeps and reports an orphan that was replaced outside Lockkeeper', async () => {
    const harness = await withOrphans();
    harness.provider.remove('z');
    harness.provider.edit('z', 'by hand');
    const run = await prune(harness, { only: 'b' });
    expect((await harness.report(run.id)).kept).toEqual(['thing z (recreated outside Lockkeeper)']);
    expect(there(harness)).toContain('z');
  });

  test('fails without retrying if a delete fails, and keeps the orphan', async () => {
    const harness = await withOrphans();
    harness.provider.faults.fail(
      ({ method, name }) => method === 'DELETE' && name === 'y',
      new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }),
      1,
    );
    const run = await prune(harness);
    expect(run).toMatchObject({ outcome: 'failed' });
    expect(run.timers.resumeAt).toBeUndefined();
    expect(there(harness)).toEqual(['x', 'y']);
    expect(
      (await readLedger(harness.memory.table, scopeOf(7)))
        .flatMap(({ entries }) => entries)
        .map(({ key, orphan }) => [key, orphan]),
    ).toEqual([
      ['thing:x', undefined],
      ['thing:y', true],
    ]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('requires approval in a protected environment (I7)', async () => {
    const harness = await withOrphans();
    harness.code.tips.set('main', '9'.repeat(40));
    harness.code.commit(
      '9'.repeat(40),
      'lockkeeper.yaml',
      'version: 1\nenvironments: { preview: { protected: true } }\n',
    );
    const run = await prune(harness);
    expect(run).toMatchObject({ phase: 'awaiting', kind: 'prune', settings: { protects: ['preview'] } });
    expect(there(harness)).toEqual(['w', 'x', 'y', 'z']);
    expect(await answer(harness, run)).toMatchObject({ outcome: 'complete' });
    expect(there(harness)).toEqual(['x']);
  });

  test('reports in its own comment and check', async () => {
    const harness = await withOrphans();
    const [comments, checks] = [new Map(harness.code.comments), new Map(harness.code.checks)];
    await prune(harness);
    for (const [name, body] of comments) expect(harness.code.comments.get(name)).toBe(body);
    expect(harness.code.checks).toEqual(checks);
    expect([...harness.code.comments].find(([name]) => name.includes('lockkeeper pruned'))?.[1]).toContain(
      'Pruned 3 resources',
    );
  });
});

test('a plan reports orphans without removing them (I4)', async () => {
  const harness = createHarness();
  await harness.release(7, 'one', all);
  harness.pull(7, 'two', left);
  const id = await harness.command({ ...at, intent: 'plan' });
  await harness.quiet();
  expect((await harness.report(id)).drift.map(({ kind, resource }) => `${kind} ${resource.key}`)).toEqual([
    'orphan thing:y',
    'orphan thing:z',
    'orphan thing:w',
  ]);
  expect(there(harness)).toEqual(['w', 'x', 'y', 'z']);
});

test('forgetting a line without resources is refused and lists the lines that have some', async () => {
  const harness = await withOrphans();
  const options = { busy: 'wait', confirmed: true, only: 'nope' } as const;
  const id = await harness.command({ ...at, intent: 'prune', options, purpose: { name: 'forget', line: 'nope' } });
  await harness.quiet();
  expect((await harness.report(id)).problem?.message).toBe(
    'Line `nope` has no resources. Lines with resources: `a`, `b` and `c`.',
  );
});
