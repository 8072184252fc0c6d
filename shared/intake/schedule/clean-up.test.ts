import { describe, expect, test } from 'vitest';
import type { ControlMessage } from '../../../events/control-message.ts';
import { disagreements } from '../../../test/support/ports/agreement.ts';
import { commitOf, mona, openWorkbench, scopeOf, type Workbench } from '../../../test/support/ports/workbench.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { scopeName } from '../../plan/scope.ts';
import { readHead } from '../../store/ledger/head.ts';

const lines = (name: string) => [{ id: 'a', things: { [name]: '1' } }];
const night: ControlMessage = { format: 4, look: 'left', group: 'schedule' };

async function cleanUp(bench: Workbench): Promise<void> {
  bench.queues.deliver({ queue: 'control', at: bench.clock.now(), message: night });
  await bench.quiet();
}

const liveNames = (bench: Workbench) => bench.provider.names().map((name) => name.slice(0, name.indexOf('=')));
const destroys = (bench: Workbench) => bench.memory.items().filter((item) => item['item'] === 'run' && item['kind'] === 'destroy') as unknown as Run[];
const counts = (bench: Workbench) => bench.logged.filter(({ message }) => message === 'clean-up finished').at(-1)?.fields;

function closeWithoutEvent(bench: Workbench, number: number): void {
  const pull = bench.code.pulls.get(number);
  if (pull) bench.code.pulls.set(number, { ...pull, open: false });
}

/** Applies a branch from the CLI. */
async function applyBranch(bench: Workbench, branch: string, name: string): Promise<string> {
  const scope = scopeName({ pullRequest: undefined, branch, defaultBranch: 'main' });
  bench.code.tips.set(branch, commitOf(branch));
  bench.code.commit(
    commitOf(branch),
    'release.plan.yaml',
    JSON.stringify({ version: 1, changes: lines(name).map((line) => ({ adapter: 'example', op: 'things', ...line })) }),
  );
  await bench.command({ commit: branch, branch, scope });
  await bench.quiet();
  return scope;
}

/** A harness that has received an event from the repository. */
async function withKnownRepository(): Promise<Workbench> {
  const bench = openWorkbench();
  await bench.happens({ format: 2, event: 'push', ...mona, push: { branch: 'elsewhere', sha: commitOf('zero') } });
  await bench.quiet();
  return bench;
}

describe('the nightly clean-up', () => {
  test('removes a closed pull request’s resources and reports it there', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    await bench.release(8, 'two', lines('y'));
    closeWithoutEvent(bench, 7);
    await cleanUp(bench);
    expect(liveNames(bench)).toEqual(['y']);
    expect(destroys(bench)).toMatchObject([{ scope: 'pr-7', outcome: 'complete' }]);
    expect([...bench.code.comments.values()].some((body) => body.includes('1 line removed'))).toBe(true);
    expect(counts(bench)).toMatchObject({ removing: 1, kept: 1 });
    expect(disagreements(bench)).toEqual([]);
  });

  test('removes the resources of deleted branches only, including names with special characters', async () => {
    const bench = await withKnownRepository();
    await applyBranch(bench, 'feat/größe', 'x');
    await applyBranch(bench, 'feat-größe', 'y');
    bench.code.tips.delete('feat/größe');
    await cleanUp(bench);
    expect(liveNames(bench)).toEqual(['y']);
    expect(destroys(bench)).toMatchObject([{ branch: 'feat/größe', outcome: 'complete' }]);
    expect(disagreements(bench)).toEqual([]);
  });

  test('removes nothing twice and makes no request for an empty scope', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    closeWithoutEvent(bench, 7);
    await cleanUp(bench);
    const asked: string[] = [];
    bench.code.onAsk = (question) => void asked.push(question);
    await cleanUp(bench);
    expect(asked).not.toContain('pullRequest');
    expect(destroys(bench)).toHaveLength(1);
    expect(counts(bench)).toMatchObject({ empty: 1 });
  });

  test('rechecks under the lease, so a reopened pull request keeps its resources [SEC-33]', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    closeWithoutEvent(bench, 7);
    bench.code.onAsk = (question) => {
      const pull = bench.code.pulls.get(7);
      const runs = bench.memory.items().some((item) => (item['options'] as { cleanUp?: true } | undefined)?.cleanUp);
      if (question === 'pullRequest' && runs && pull) bench.code.pulls.set(7, { ...pull, open: true });
    };
    await cleanUp(bench);
    expect(liveNames(bench)).toEqual(['x']);
    expect(await readHead(bench.memory.table, scopeOf(7))).not.toHaveProperty('tombstone');
  });

  test('leaves the default branch’s scope, and a branch that became the default one', async () => {
    const bench = await withKnownRepository();
    const scope = await applyBranch(bench, 'trunk', 'x');
    bench.code.tips.delete('trunk');
    bench.code.repository = { defaultBranch: 'trunk' };
    await cleanUp(bench);
    expect([scope, liveNames(bench), destroys(bench)]).toEqual(['branch-trunk', ['x'], []]);
  });

  test('skips and reports protected scopes (I7)', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    closeWithoutEvent(bench, 7);
    bench.code.tips.set('main', commitOf('policy'));
    bench.code.commit(commitOf('policy'), 'lockkeeper.yaml', 'version: 1\nenvironments: { preview: { protected: true } }\n');
    await cleanUp(bench);
    expect(liveNames(bench)).toEqual(['x']);
    expect(destroys(bench)).toEqual([]);
    expect(bench.logged).toContainEqual(expect.objectContaining({ message: 'clean-up skipped a scope', fields: expect.objectContaining({ scope: 'pr-7' }) }));
  });

  test('removes nothing if the policy is unreadable', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    closeWithoutEvent(bench, 7);
    bench.code.tips.set('main', commitOf('policy'));
    bench.code.commit(commitOf('policy'), 'lockkeeper.yaml', 'version: 2\n');
    await cleanUp(bench);
    expect([liveNames(bench), counts(bench)?.['failed']]).toEqual([['x'], 1]);
  });

  test('keeps the resources of a pull request that GitHub cannot find', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    bench.code.pulls.delete(7);
    await cleanUp(bench);
    expect([liveNames(bench), destroys(bench)]).toEqual([['x'], []]);
  });

  test('starts nothing locally, where there are no pull requests', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    closeWithoutEvent(bench, 7);
    Object.assign(bench.code.host, { deliveries: undefined });
    await cleanUp(bench);
    expect(liveNames(bench)).toEqual(['x']);
  });

  test('continues past a failing scope and retries it the next night (I11)', async () => {
    const bench = openWorkbench();
    const numbers = Array.from({ length: 120 }, (_, at) => at + 1);
    for (const number of numbers) await bench.release(number, `c${number}`, lines(`x${number}`));
    for (const number of numbers) closeWithoutEvent(bench, number);
    const stuck = new Set(numbers.slice(0, 60).map((number) => `x${number}`));
    bench.provider.faults.fail(
      ({ method, name }) => method === 'DELETE' && stuck.has(name ?? ''),
      new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }),
      Number.POSITIVE_INFINITY,
    );
    await cleanUp(bench);
    expect(liveNames(bench).filter((name) => !stuck.has(name))).toEqual([]);
    expect(bench.logged.filter(({ message }) => message === 'clean-up batch finished').length).toBeGreaterThanOrEqual(2);
    const first = destroys(bench).length;
    bench.provider.faults.clear();
    await cleanUp(bench);
    expect(destroys(bench)).toHaveLength(first); // One run per night.
    bench.clock.advance(24 * 3_600_000);
    await cleanUp(bench);
    expect(liveNames(bench)).toEqual([]);
    expect(disagreements(bench)).toEqual([]);
  });

  test('continues past an inaccessible repository or pull request', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    await bench.release(8, 'two', lines('y'));
    closeWithoutEvent(bench, 7);
    closeWithoutEvent(bench, 8);
    const { pullRequest } = bench.code.host;
    Object.assign(bench.code.host, {
      pullRequest: async (repository: Parameters<typeof pullRequest>[0], number: number) => {
        if (number === 7) throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'away' });
        return pullRequest(repository, number);
      },
    });
    await cleanUp(bench);
    expect(liveNames(bench)).toEqual(['x']);
    expect(bench.logged).toContainEqual(expect.objectContaining({ message: 'clean-up check failed' }));
  });

  test('leaves a destroy that failed to the sweep, which tries it again', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines('x'));
    bench.provider.faults.fail(({ method }) => method === 'DELETE', new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'no' }), 1);
    await bench.close(7, 'one');
    await cleanUp(bench);
    expect([destroys(bench).length, counts(bench)?.['tended']]).toEqual([1, 1]);
    await bench.sweep(16);
    expect(liveNames(bench)).toEqual([]);
  });
});
