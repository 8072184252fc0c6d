import { describe, expect, test } from 'vitest';
import { disagreements } from '../../../test/support/ports/agreement.ts';
import { commitOf, mona, openWorkbench, planOf, planPath, scopeOf, type Workbench } from '../../../test/support/ports/workbench.ts';
import { readHead } from '../../store/ledger/head.ts';

const lines = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];
const setOpen = (bench: Workbench, open: boolean): void => {
  const pull = bench.code.pulls.get(7);
  if (pull) bench.code.pulls.set(7, { ...pull, open });
};

describe('a run follows the current pull request, not its event (P6)', () => {
  test('an open event after the close changes nothing', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', lines);
    setOpen(bench, false);
    const closed = await bench.event('closed', 7, 'one');
    const opened = await bench.event('opened', 7, 'one');
    await bench.quiet();
    expect(await bench.run(opened)).toMatchObject({ phase: 'done', outcome: 'complete' });
    await expect(bench.run(closed)).rejects.toThrow();
    expect(bench.provider.writes).toEqual([]);
    expect(disagreements(bench)).toEqual([]);
  });

  test('a late close event for a reopened pull request applies it [SEC-72]', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines);
    const late = await bench.event('closed', 7, 'one');
    await bench.quiet();
    expect(await bench.run(late)).toMatchObject({ kind: 'apply', outcome: 'complete' });
    expect(bench.provider.names()).toHaveLength(2);
  });

  test('a commit that is not the head any more is superseded, be the new head newer, older or unrelated', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'two', lines);
    bench.pull(7, 'one', [lines[0] as object]);
    const late = await bench.event('synchronize', 7, 'two');
    await bench.quiet();
    expect(await bench.run(late)).toMatchObject({ outcome: 'superseded' });
    const forced = await bench.release(7, 'one', [lines[0] as object]);
    expect(forced).toMatchObject({ outcome: 'complete' });
    const unrelated = await bench.release(7, 'unrelated', lines);
    expect(unrelated).toMatchObject({ outcome: 'complete' });
  });

  test('closing while the run waits for the lease turns it into a destroy or no-op', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines);
    bench.pull(7, 'two', lines);
    const id = await bench.event('synchronize', 7, 'two');
    bench.memory.faults.before(
      (call) => call.op === 'write' && call.key.sk === 'LEASE',
      () => setOpen(bench, false),
    );
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ kind: 'destroy', outcome: 'complete' });
    expect(bench.provider.names()).toEqual([]);
    expect(disagreements(bench)).toEqual([]);
  });

  test('reopening while the destroy waits for the lease turns it into an apply', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines);
    setOpen(bench, false);
    const id = await bench.event('closed', 7, 'one');
    bench.memory.faults.before(
      (call) => call.op === 'write' && call.key.sk === 'LEASE',
      () => setOpen(bench, true),
    );
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ kind: 'apply', outcome: 'complete' });
    expect(bench.provider.names()).toHaveLength(2);
    expect(disagreements(bench)).toEqual([]);
  });

  test('closing just before a new scope is created leaves nothing (I8)', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', lines);
    await bench.event('opened', 7, 'one');
    // Close the pull request and process its webhook just before the head is created.
    bench.memory.faults.before(
      (call) => call.op === 'write' && call.key.sk === 'HEAD' && 'put' in call.change,
      async () => {
        setOpen(bench, false);
        await bench.event('closed', 7, 'one');
        const intake = bench.queues.take('control');
        if (intake) await bench.deliver(intake);
      },
    );
    await bench.quiet();
    expect(bench.provider.names()).toEqual([]);
    expect(disagreements(bench)).toEqual([]);
  });
});

describe('a tombstone', () => {
  test('is written before the first delete and cleared by an apply after reopening', async () => {
    const bench = openWorkbench();
    await bench.release(7, 'one', lines);
    let atDelete: unknown;
    bench.provider.faults.before(
      (call) => call.method === 'DELETE',
      async () => {
        atDelete = (await readHead(bench.memory.table, scopeOf(7)))?.tombstone;
      },
    );
    const closed = await bench.close(7, 'one');
    expect(atDelete).toMatchObject({ run: closed.id });
    expect(await readHead(bench.memory.table, scopeOf(7))).toHaveProperty('tombstone');
    bench.pull(7, 'two', lines);
    const id = await bench.event('reopened', 7, 'two');
    await bench.quiet();
    expect((await bench.run(id)).outcome).toBe('complete');
    expect(await readHead(bench.memory.table, scopeOf(7))).not.toHaveProperty('tombstone');
    expect(disagreements(bench)).toEqual([]);
  });
});

describe('a commit older than the one applied last (R1.45, R1.47)', () => {
  async function applied() {
    const bench = openWorkbench();
    for (const name of ['one', 'two', 'three']) {
      bench.code.commit(commitOf(name), planPath, planOf([{ id: 'a', things: { a: name } }]));
      bench.code.history.push(commitOf(name));
    }
    const run = async (commit: string) => {
      const id = await bench.command({ commit });
      await bench.quiet();
      return bench.run(id);
    };
    return { bench, run };
  }

  test('is stale by the history of the scope: nothing is written', async () => {
    const { bench, run } = await applied();
    await run('one');
    await run('two');
    const writes = bench.provider.writes.length;
    expect(await run('one')).toMatchObject({ outcome: 'stale', phase: 'done' });
    expect(bench.provider.writes.length).toBe(writes);
    expect(bench.provider.names()).toEqual(['a=two']);
    expect(disagreements(bench)).toEqual([]);
  });

  test('is stale by ancestry where the history does not know it', async () => {
    const { run } = await applied();
    await run('two');
    expect((await run('one')).outcome).toBe('stale');
    expect((await run('three')).outcome).toBe('complete');
  });

  test('is stale before a single secret is resolved (R1.46)', async () => {
    const { bench, run } = await applied();
    await run('two');
    const world = bench.secrets;
    const asked: string[] = [];
    const get = world.get.bind(world);
    world.get = (name) => {
      asked.push(name);
      return get(name);
    };
    expect((await run('one')).outcome).toBe('stale');
    expect(asked).toEqual([]);
  });

  test('does not include commits from an unrelated history', async () => {
    const { bench, run } = await applied();
    await run('two');
    bench.code.commit(commitOf('elsewhere'), planPath, planOf([{ id: 'a', things: { a: 'x' } }]));
    expect((await run('elsewhere')).outcome).toBe('complete');
  });

  test('is applied all the same when it is the head of the pull request: its author reset it (P6)', async () => {
    const bench = openWorkbench();
    bench.code.history.push(commitOf('one'), commitOf('two'));
    await bench.release(7, 'two', [{ id: 'a', things: { a: '2' } }]);
    expect((await bench.release(7, 'one', [{ id: 'a', things: { a: '1' } }])).outcome).toBe('complete');
    expect(bench.provider.names()).toEqual(['a=1']);
  });
});

describe('a forged webhook with a valid signature', () => {
  test('cannot hide that a pull request is from a fork', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', lines);
    const pull = bench.code.pulls.get(7);
    if (pull) bench.code.pulls.set(7, { ...pull, head: { ...pull.head, fork: true } });
    const id = await bench.event('opened', 7, 'one');
    await bench.quiet();
    await expect(bench.run(id)).rejects.toThrow();
    expect(bench.provider.writes).toEqual([]);
  });

  test('is checked for a fork again when the run starts', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', lines);
    const id = await bench.event('opened', 7, 'one');
    await bench.deliver(bench.queues.take() as NonNullable<ReturnType<typeof bench.queues.take>>);
    const pull = bench.code.pulls.get(7);
    if (pull) bench.code.pulls.set(7, { ...pull, head: { ...pull.head, fork: true } });
    await bench.quiet();
    expect(await bench.run(id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect(bench.provider.writes).toEqual([]);
  });

  test('cannot change the repository id', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', lines);
    bench.code.repository = { id: '4711' };
    const id = await bench.event('opened', 7, 'one');
    await bench.quiet();
    await expect(bench.run(id)).rejects.toThrow();
    expect(bench.provider.writes).toEqual([]);
  });

  test('cannot change the branch name [SEC-79]', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', lines);
    const pullRequest = { number: 7, headSha: commitOf('one'), headBranch: 'production', fork: false };
    await bench.happens({ format: 1, event: 'pull_request', action: 'opened', ...mona, pullRequest });
    await bench.quiet();
    expect(bench.memory.items().filter((item) => item['item'] === 'run')).toMatchObject([{ branch: 'feat-7', outcome: 'complete' }]);
  });

  test('cannot change the default branch', async () => {
    const bench = openWorkbench();
    bench.pull(7, 'one', lines);
    bench.code.repository = { defaultBranch: 'trunk' };
    const id = await bench.event('opened', 7, 'one');
    await bench.quiet();
    expect((await bench.run(id)).repository.defaultBranch).toBe('trunk');
  });
});
