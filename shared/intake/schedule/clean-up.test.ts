import { describe, expect, test } from 'vitest';
import type { ControlMessage } from '../../../events/control/control-message.ts';
import { commitOf, createHarness, type Harness, mona, scopeOf } from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { scopeName } from '../../plan/scope.ts';
import { listEveryHead, listHeads, readHead } from '../../store/ledger/head.ts';
import { headKey } from '../../table/keys.ts';

const lines = (name: string) => [{ id: 'a', things: { [name]: '1' } }];
const night: ControlMessage = { format: 4, look: 'left', group: 'schedule' };

async function cleanUp(harness: Harness): Promise<void> {
  harness.queues.deliver({ queue: 'control', at: harness.clock.now(), message: night });
  await harness.quiet();
}

const liveNames = (harness: Harness) => harness.provider.names().map((name) => name.slice(0, name.indexOf('=')));
const destroys = (harness: Harness) =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run' && item['kind'] === 'destroy')
    .map(decodeRun);
const counts = (harness: Harness) =>
  harness.logged.filter(({ message }) => message === 'clean-up finished').at(-1)?.fields;

function closeWithoutEvent(harness: Harness, number: number): void {
  const pull = harness.code.pulls.get(number);
  if (pull) harness.code.pulls.set(number, { ...pull, open: false });
}

/** Applies a branch from the CLI. */
async function applyBranch(harness: Harness, branch: string, name: string): Promise<string> {
  const scope = scopeName({ pullRequest: undefined, branch, defaultBranch: 'main' });
  harness.code.tips.set(branch, commitOf(branch));
  harness.code.commit(
    commitOf(branch),
    'release.plan.yaml',
    JSON.stringify({ version: 1, changes: lines(name).map((line) => ({ adapter: 'example', op: 'things', ...line })) }),
  );
  await harness.command({ commit: branch, branch, scope });
  await harness.quiet();
  return scope;
}

/** A harness that has received an event from the repository. */
async function withKnownRepository(): Promise<Harness> {
  const harness = createHarness();
  await harness.happens({ format: 2, event: 'push', ...mona, push: { branch: 'elsewhere', sha: commitOf('zero') } });
  await harness.quiet();
  return harness;
}

describe('the nightly clean-up', () => {
  test('removes a closed pull request’s resources and reports it there', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    await harness.release(8, 'two', lines('y'));
    closeWithoutEvent(harness, 7);
    await cleanUp(harness);
    expect(liveNames(harness)).toEqual(['y']);
    expect(destroys(harness)).toMatchObject([{ scope: 'pr-7', outcome: 'complete' }]);
    expect([...harness.code.comments.values()].some((body) => body.includes('Removed 1 resource'))).toBe(true);
    expect(counts(harness)).toMatchObject({ removing: 1, kept: 1 });
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('removes the resources of deleted branches only, including names with special characters', async () => {
    const harness = await withKnownRepository();
    await applyBranch(harness, 'feat/größe', 'x');
    await applyBranch(harness, 'feat-größe', 'y');
    harness.code.tips.delete('feat/größe');
    await cleanUp(harness);
    expect(liveNames(harness)).toEqual(['y']);
    expect(destroys(harness)).toMatchObject([{ branch: 'feat/größe', outcome: 'complete' }]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('removes nothing twice and makes no request for an empty scope', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    closeWithoutEvent(harness, 7);
    await cleanUp(harness);
    const asked: string[] = [];
    harness.code.onAsk = (question) => void asked.push(question);
    await cleanUp(harness);
    expect(asked).not.toContain('pullRequest');
    expect(destroys(harness)).toHaveLength(1);
    expect(counts(harness)).toMatchObject({ empty: 0, kept: 0, removing: 0 });
  });

  test('stops visiting a scope that an older version destroyed, until its pull request is reopened', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    await harness.close(7, 'one');
    await harness.memory.table.write(
      headKey(scopeOf(7)),
      { set: { order: 'scope#pr-7#main#preview' } },
      { is: 'present' },
    );
    const listed = async () => [
      (await listHeads(harness.memory.table, '7101')).length,
      (await listEveryHead(harness.memory.table, '7101')).length,
    ];
    await cleanUp(harness);
    expect([counts(harness)?.['empty'], await listed()]).toEqual([1, [0, 1]]);
    await harness.release(7, 'two', lines('x'));
    expect(await listed()).toEqual([1, 1]);
  });

  test('rechecks under the lease, so a reopened pull request keeps its resources [SEC-33]', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    closeWithoutEvent(harness, 7);
    harness.code.onAsk = (question) => {
      const pull = harness.code.pulls.get(7);
      const runs = harness.memory.items().some((item) => (item['options'] as { cleanUp?: true } | undefined)?.cleanUp);
      if (question === 'pullRequest' && runs && pull) harness.code.pulls.set(7, { ...pull, open: true });
    };
    await cleanUp(harness);
    expect(liveNames(harness)).toEqual(['x']);
    expect(await readHead(harness.memory.table, scopeOf(7))).not.toHaveProperty('tombstone');
  });

  test('leaves the default branch’s scope, and a branch that became the default one', async () => {
    const harness = await withKnownRepository();
    const scope = await applyBranch(harness, 'trunk', 'x');
    harness.code.tips.delete('trunk');
    harness.code.repository = { defaultBranch: 'trunk' };
    await cleanUp(harness);
    expect([scope, liveNames(harness), destroys(harness)]).toEqual(['branch-trunk', ['x'], []]);
  });

  test('skips and reports protected scopes (I7)', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    closeWithoutEvent(harness, 7);
    harness.code.tips.set('main', commitOf('policy'));
    harness.code.commit(
      commitOf('policy'),
      'lockkeeper.yaml',
      'version: 1\nenvironments: { preview: { protected: true } }\n',
    );
    await cleanUp(harness);
    expect(liveNames(harness)).toEqual(['x']);
    expect(destroys(harness)).toEqual([]);
    expect(harness.logged).toContainEqual(
      expect.objectContaining({
        message: 'clean-up skipped a scope',
        fields: expect.objectContaining({ scope: 'pr-7' }),
      }),
    );
  });

  test('removes nothing if the policy is unreadable', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    closeWithoutEvent(harness, 7);
    harness.code.tips.set('main', commitOf('policy'));
    harness.code.commit(commitOf('policy'), 'lockkeeper.yaml', 'version: 2\n');
    await cleanUp(harness);
    expect([liveNames(harness), counts(harness)?.['failed']]).toEqual([['x'], 1]);
  });

  test('keeps the resources of a pull request that GitHub cannot find', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    harness.code.pulls.delete(7);
    await cleanUp(harness);
    expect([liveNames(harness), destroys(harness)]).toEqual([['x'], []]);
  });

  test('starts nothing locally, where there are no pull requests', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    closeWithoutEvent(harness, 7);
    Object.assign(harness.code.host, { deliveries: undefined });
    await cleanUp(harness);
    expect(liveNames(harness)).toEqual(['x']);
  });

  test('continues past a failing scope and retries it the next night (I11)', async () => {
    const harness = createHarness();
    const numbers = Array.from({ length: 120 }, (_, at) => at + 1);
    for (const number of numbers) await harness.release(number, `c${number}`, lines(`x${number}`));
    for (const number of numbers) closeWithoutEvent(harness, number);
    const stuck = new Set(numbers.slice(0, 60).map((number) => `x${number}`));
    harness.provider.faults.fail(
      ({ method, name }) => method === 'DELETE' && stuck.has(name ?? ''),
      new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }),
      Number.POSITIVE_INFINITY,
    );
    await cleanUp(harness);
    expect(liveNames(harness).filter((name) => !stuck.has(name))).toEqual([]);
    expect(harness.logged.filter(({ message }) => message === 'clean-up batch finished').length).toBeGreaterThanOrEqual(
      2,
    );
    const first = destroys(harness).length;
    harness.provider.faults.clear();
    await cleanUp(harness);
    expect(destroys(harness)).toHaveLength(first); // One run per night.
    harness.clock.advance(24 * 3_600_000);
    await cleanUp(harness);
    expect(liveNames(harness)).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('continues past an inaccessible repository or pull request', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    await harness.release(8, 'two', lines('y'));
    closeWithoutEvent(harness, 7);
    closeWithoutEvent(harness, 8);
    const { pullRequest } = harness.code.host;
    Object.assign(harness.code.host, {
      pullRequest: async (repository: Parameters<typeof pullRequest>[0], number: number) => {
        if (number === 7) throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'away' });
        return pullRequest(repository, number);
      },
    });
    await cleanUp(harness);
    expect(liveNames(harness)).toEqual(['x']);
    expect(harness.logged).toContainEqual(expect.objectContaining({ message: 'clean-up check failed' }));
  });

  test('leaves a destroy that failed to the sweep, which tries it again', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines('x'));
    harness.provider.faults.fail(
      ({ method }) => method === 'DELETE',
      new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }),
      1,
    );
    await harness.close(7, 'one');
    await cleanUp(harness);
    expect([destroys(harness).length, counts(harness)?.['tended']]).toEqual([1, 1]);
    await harness.sweep(16);
    expect(liveNames(harness)).toEqual([]);
  });
});
