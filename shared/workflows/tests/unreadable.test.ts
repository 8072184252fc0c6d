import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, repository, scopeOf } from '../../../test/support/harness/harness.ts';
import type { Code } from '../../errors/codes.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { RunKind } from '../../model/run/purpose/purpose.ts';
import { latestKey } from '../../store/receipts/chain.ts';
import { scopePath } from '../../table/keys.ts';

const scope = scopeOf(7);
const latest = latestKey(scopePath({ repository: repository.id, plan: 'main', environment: 'preview', scope: 'pr-7' }));
const left = [{ id: 'a', things: { x: '2' } }];

/** A scope that manages x, holds y as an orphan, and is about to change x. */
async function prepared(): Promise<Harness> {
  const harness = createHarness();
  await harness.release(7, 'one', [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { y: '1' } },
  ]);
  await harness.release(7, 'two', [{ id: 'a', things: { x: '1' } }]);
  harness.pull(7, 'three', left);
  return harness;
}

const set = (sk: string, change: object) => (harness: Harness) =>
  harness.memory.table.write({ pk: `SCOPE#${scope}`, sk }, { set: { ...change } }, { is: 'always' });
const gone = (sk: string) => (harness: Harness) =>
  harness.memory.table.write({ pk: `SCOPE#${scope}`, sk }, { delete: true }, { is: 'always' });
const claim = (change: object) => async (harness: Harness) => {
  for (const key of ['thing:x', 'thing:y']) {
    const pk = `CLAIM#${identityHash({ adapter: 'example', account: { place: 'here' }, key })}`;
    await harness.memory.table.write({ pk, sk: 'CLAIM' }, { set: { ...change } }, { is: 'always' });
  }
};
const receipt = (body: string) => async (harness: Harness) => {
  const top = await harness.bucket.objects.get(latest);
  await harness.bucket.objects.put(latest, body, { ifMatch: top?.etag ?? '' });
};

const writers: readonly RunKind[] = ['apply', 'destroy', 'prune'];
const every: readonly RunKind[] = ['plan', 'drift', ...writers];
const damages: readonly [string, (harness: Harness) => Promise<unknown>, Code, readonly RunKind[]][] = [
  ['a ledger line without its entries', set('LEDGER#a', { entries: 'none' }), 'RECEIPT_CORRUPT', every],
  ['a ledger line with half an entry', set('LEDGER#a', { entries: [{ key: 'thing:x' }] }), 'RECEIPT_CORRUPT', every],
  ['a ledger line of a newer format', set('LEDGER#a', { format: 2 }), 'RECEIPT_VERSION', every],
  ['a ledger line that is gone', gone('LEDGER#a'), 'LEDGER_LOST', writers],
  ['a head without its version', set('HEAD', { version: 7 }), 'RECEIPT_CORRUPT', every],
  ['a head of a newer format', set('HEAD', { format: 2 }), 'RECEIPT_VERSION', every],
  ['a head that is gone', gone('HEAD'), 'LEDGER_LOST', every],
  ['a lease without a fence', set('LEASE', { fence: 'one' }), 'RECEIPT_CORRUPT', writers],
  ['a lease of a newer format', set('LEASE', { format: 2 }), 'RECEIPT_VERSION', writers],
  ['a claim without an owner', claim({ scope: 1 }), 'RECEIPT_CORRUPT', writers],
  ['a claim of a newer format', claim({ format: 3 }), 'RECEIPT_VERSION', writers],
  ['a receipt that is not JSON', receipt('{"format":1,'), 'RECEIPT_CORRUPT', every],
  ['a receipt that is none', receipt('{"format":1}'), 'RECEIPT_CORRUPT', every],
  ['a receipt of a newer format', receipt('{"format":2,"run":"r","ledger":[]}'), 'RECEIPT_VERSION', every],
];

describe.each(damages)('%s fails the run instead of being read as an empty ledger', (_what, damage, code, kinds) => {
  test.each(kinds)('%s', async (intent) => {
    const harness = await prepared();
    await damage(harness);
    const [writes, scopeItems] = [harness.provider.writes.length, held(harness)];
    const options = {
      busy: 'fail' as const,
      ...(intent === 'prune' && { confirmed: true as const }),
      ...(intent === 'drift' && { scan: { by: 'person' as const, slot: 'now' } }),
    };
    const id = await harness.command({
      commit: 'three',
      intent,
      pullRequest: 7,
      scope: 'pr-7',
      branch: 'feat-7',
      options,
    });
    await harness.quiet();
    const run = await harness.run(id);
    const report = await harness.report(id);
    expect([run.outcome, report.problem?.code ?? report.lines.find(({ problem }) => problem)?.problem?.code]).toEqual([
      'failed',
      code,
    ]);
    expect(harness.provider.writes).toHaveLength(writes);
    expect(held(harness)).toEqual(scopeItems);
    expect(report.managed).toBeGreaterThan(0);
  });
});

/** Keys that the scope's ledger names, whatever shape its items are in. */
const held = (harness: Harness) =>
  harness.memory
    .items()
    .filter(({ pk, sk }) => pk === `SCOPE#${scope}` && sk.startsWith('LEDGER#'))
    .map(({ sk, entries }) => [
      sk,
      JSON.stringify(
        (Array.isArray(entries) ? entries : [entries]).map((entry) => (entry as { key?: string }).key ?? entry),
      ),
    ]);

test('an unreachable store is retried without changes', async () => {
  const harness = await prepared();
  const { get } = harness.bucket.objects;
  let refusals = 5;
  harness.bucket.objects.get = async (...asked) => {
    if (refusals-- > 0) throw new LockkeeperError({ code: 'STORE_UNREACHABLE', message: 'away' });
    return get.apply(harness.bucket.objects, asked);
  };
  const id = await harness.command({
    commit: 'three',
    intent: 'destroy',
    pullRequest: 7,
    scope: 'pr-7',
    branch: 'feat-7',
  });
  await harness.quiet();
  expect(await harness.run(id)).toMatchObject({ outcome: 'complete' });
  expect(harness.provider.names()).toEqual([]);
});

test('closing a pull request with an unreadable ledger deletes nothing and reports why', async () => {
  const harness = await prepared();
  await set('LEDGER#a', { entries: 'none' })(harness);
  const run = await harness.close(7, 'three');
  expect(run).toMatchObject({ outcome: 'failed', progress: { problem: { code: 'RECEIPT_CORRUPT' } } });
  expect(harness.provider.names()).toEqual(['x=1', 'y=1']);
  expect([...harness.code.comments.values()].some((body) => body.includes('RECEIPT_CORRUPT'))).toBe(true);
  expect(run.commit).toBe(commitOf('three'));
});
