import { describe, expect, test } from 'vitest';
import {
  commitOf,
  createHarness,
  type Harness,
  mona,
  planOf,
  planPath,
  scopeOf,
} from '../../../test/support/harness/harness.ts';
import { consistencyViolations } from '../../../test/support/invariants/consistency.ts';
import { readHead } from '../../store/ledger/head.ts';

const lines = [
  { id: 'a', things: { a: '1' } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];
const setOpen = (harness: Harness, open: boolean): void => {
  const pull = harness.code.pulls.get(7);
  if (pull) harness.code.pulls.set(7, { ...pull, open });
};

describe('a run follows the current pull request, not its event (P6)', () => {
  test('an open event after the close changes nothing', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    setOpen(harness, false);
    const closed = await harness.event('closed', 7, 'one');
    const opened = await harness.event('opened', 7, 'one');
    await harness.quiet();
    expect(await harness.run(opened)).toMatchObject({ phase: 'done', outcome: 'complete' });
    await expect(harness.run(closed)).rejects.toThrow();
    expect(harness.provider.writes).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('a late close event for a reopened pull request applies it [SEC-72]', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines);
    const late = await harness.event('closed', 7, 'one');
    await harness.quiet();
    expect(await harness.run(late)).toMatchObject({ kind: 'apply', outcome: 'complete' });
    expect(harness.provider.names()).toHaveLength(2);
  });

  test('a commit that is not the head any more is superseded, be the new head newer, older or unrelated', async () => {
    const harness = createHarness();
    await harness.release(7, 'two', lines);
    harness.pull(7, 'one', [lines[0] as object]);
    const late = await harness.event('synchronize', 7, 'two');
    await harness.quiet();
    expect(await harness.run(late)).toMatchObject({ outcome: 'superseded' });
    const forced = await harness.release(7, 'one', [lines[0] as object]);
    expect(forced).toMatchObject({ outcome: 'complete' });
    const unrelated = await harness.release(7, 'unrelated', lines);
    expect(unrelated).toMatchObject({ outcome: 'complete' });
  });

  test('closing while the run waits for the lease turns it into a destroy or no-op', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines);
    harness.pull(7, 'two', lines);
    const id = await harness.event('synchronize', 7, 'two');
    harness.memory.faults.before(
      (call) => call.op === 'write' && call.key.sk === 'LEASE',
      () => setOpen(harness, false),
    );
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ kind: 'destroy', outcome: 'complete' });
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('reopening while the destroy waits for the lease turns it into an apply', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines);
    setOpen(harness, false);
    const id = await harness.event('closed', 7, 'one');
    harness.memory.faults.before(
      (call) => call.op === 'write' && call.key.sk === 'LEASE',
      () => setOpen(harness, true),
    );
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ kind: 'apply', outcome: 'complete' });
    expect(harness.provider.names()).toHaveLength(2);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('closing just before a new scope is created leaves nothing (I8)', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    await harness.event('opened', 7, 'one');
    // Close the pull request and process its webhook just before the head is created.
    harness.memory.faults.before(
      (call) => call.op === 'write' && call.key.sk === 'HEAD' && 'put' in call.change,
      async () => {
        setOpen(harness, false);
        await harness.event('closed', 7, 'one');
        const intake = harness.queues.take('control');
        if (intake) await harness.deliver(intake);
      },
    );
    await harness.quiet();
    expect(harness.provider.names()).toEqual([]);
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

describe('a tombstone', () => {
  test('is written before the first delete and cleared by an apply after reopening', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', lines);
    let atDelete: unknown;
    harness.provider.faults.before(
      (call) => call.method === 'DELETE',
      async () => {
        atDelete = (await readHead(harness.memory.table, scopeOf(7)))?.tombstone;
      },
    );
    const closed = await harness.close(7, 'one');
    expect(atDelete).toMatchObject({ run: closed.id });
    expect(await readHead(harness.memory.table, scopeOf(7))).toHaveProperty('tombstone');
    harness.pull(7, 'two', lines);
    const id = await harness.event('reopened', 7, 'two');
    await harness.quiet();
    expect((await harness.run(id)).outcome).toBe('complete');
    expect(await readHead(harness.memory.table, scopeOf(7))).not.toHaveProperty('tombstone');
    expect(consistencyViolations(harness)).toEqual([]);
  });
});

describe('a commit older than the one applied last', () => {
  async function applied() {
    const harness = createHarness();
    for (const name of ['one', 'two', 'three']) {
      harness.code.commit(commitOf(name), planPath, planOf([{ id: 'a', things: { a: name } }]));
      harness.code.history.push(commitOf(name));
    }
    const run = async (commit: string) => {
      const id = await harness.command({ commit });
      await harness.quiet();
      return harness.run(id);
    };
    return { harness, run };
  }

  test('is stale by the history of the scope: nothing is written', async () => {
    const { harness, run } = await applied();
    await run('one');
    await run('two');
    const writes = harness.provider.writes.length;
    expect(await run('one')).toMatchObject({ outcome: 'stale', phase: 'done' });
    expect(harness.provider.writes.length).toBe(writes);
    expect(harness.provider.names()).toEqual(['a=two']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('is stale by ancestry where the history does not know it', async () => {
    const { run } = await applied();
    await run('two');
    expect((await run('one')).outcome).toBe('stale');
    expect((await run('three')).outcome).toBe('complete');
  });

  test.each(['plan', 'apply'] as const)(
    'is not stale in a %s once the branch was force-pushed back to it',
    async (intent) => {
      const { harness, run } = await applied();
      const { branch } = await run('one');
      await run('two');
      harness.code.tips.set(branch, commitOf('one'));
      const id = await harness.command({ commit: 'one', intent });
      await harness.quiet();
      expect(await harness.report(id)).toMatchObject({ status: 'complete', warnings: [] });
      expect(harness.provider.names()).toEqual([intent === 'apply' ? 'a=one' : 'a=two']);
      if (intent === 'apply') expect((await run('two')).outcome).toBe('stale');
    },
  );

  test('is not stale in a plan of the pull request whose head it is', async () => {
    const harness = createHarness();
    await harness.release(7, 'one', [{ id: 'a', things: { a: '1' } }]);
    await harness.release(7, 'two', [{ id: 'a', things: { a: '2' } }]);
    const warnings = async () => {
      const id = await harness.command({ commit: 'one', intent: 'plan', scope: 'pr-7', pullRequest: 7 });
      await harness.quiet();
      return (await harness.report(id)).warnings.map(({ code }) => code);
    };
    expect(await warnings()).toEqual(['STALE']);
    harness.pull(7, 'one', [{ id: 'a', things: { a: '1' } }]);
    expect(await warnings()).toEqual([]);
  });

  test('is stale before a single secret is resolved', async () => {
    const { harness, run } = await applied();
    await run('two');
    const world = harness.secrets;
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
    const { harness, run } = await applied();
    await run('two');
    harness.code.commit(commitOf('elsewhere'), planPath, planOf([{ id: 'a', things: { a: 'x' } }]));
    expect((await run('elsewhere')).outcome).toBe('complete');
  });

  test('is applied all the same when it is the head of the pull request: its author reset it (P6)', async () => {
    const harness = createHarness();
    harness.code.history.push(commitOf('one'), commitOf('two'));
    await harness.release(7, 'two', [{ id: 'a', things: { a: '2' } }]);
    expect((await harness.release(7, 'one', [{ id: 'a', things: { a: '1' } }])).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['a=1']);
  });
});

describe('a forged webhook with a valid signature', () => {
  test('cannot hide that a pull request is from a fork', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, head: { ...pull.head, fork: true } });
    const id = await harness.event('opened', 7, 'one');
    await harness.quiet();
    await expect(harness.run(id)).rejects.toThrow();
    expect(harness.provider.writes).toEqual([]);
  });

  test('is checked for a fork again when the run starts', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const id = await harness.event('opened', 7, 'one');
    await harness.deliver(harness.queues.take() as NonNullable<ReturnType<typeof harness.queues.take>>);
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, head: { ...pull.head, fork: true } });
    await harness.quiet();
    expect(await harness.run(id)).toMatchObject({ phase: 'done', outcome: 'superseded' });
    expect(harness.provider.writes).toEqual([]);
  });

  test('cannot change the repository id', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    harness.code.repository = { id: '4711' };
    const id = await harness.event('opened', 7, 'one');
    await harness.quiet();
    await expect(harness.run(id)).rejects.toThrow();
    expect(harness.provider.writes).toEqual([]);
  });

  test('cannot change the branch name [SEC-79]', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    const pullRequest = { number: 7, headSha: commitOf('one'), headBranch: 'production', fork: false };
    await harness.happens({ format: 1, event: 'pull_request', action: 'opened', ...mona, pullRequest });
    await harness.quiet();
    expect(harness.memory.items().filter((item) => item['item'] === 'run')).toMatchObject([
      { branch: 'feat-7', outcome: 'complete' },
    ]);
  });

  test('cannot change the default branch', async () => {
    const harness = createHarness();
    harness.pull(7, 'one', lines);
    harness.code.repository = { defaultBranch: 'trunk' };
    const id = await harness.event('opened', 7, 'one');
    await harness.quiet();
    expect((await harness.run(id)).repository.defaultBranch).toBe('trunk');
  });
});
