import { describe, expect, test } from 'vitest';
import { putPolicy } from '../../../../test/support/harness/approvals.ts';
import { commandLine, commandsPolicy, withDatabase } from '../../../../test/support/harness/commands.ts';
import { commitOf, createHarness } from '../../../../test/support/harness/harness.ts';
import type { RunInput } from '../../../../test/support/harness/stored-request.ts';
import { things } from '../../../../test/support/ports/example-op.ts';
import { fakeCommands } from '../../../../test/support/ports/fake-commands.ts';
import type { Op } from '../../../model/op/op.ts';

const db = { id: 'db', things: { 'pr-7': '1' } };
const migrate = commandLine('migrate', { migrations: ['m'], repeatable: true, env: { URL: { from: 'db.token' } } });

/** A preview whose state database is restored from a backup that was made before its first run. */
async function restored(lines: readonly object[] = [db]) {
  const marks = new Map<string, string>();
  const host = { hostRepository: '1' };
  const registry = withDatabase({
    apply(params, reading, changes, call) {
      for (const { key } of changes) marks.set(key, call.markFor?.(key) ?? '');
      return (things as Op).apply(params, reading, changes, call);
    },
    listMarked: async (call) =>
      ((await things.list?.({}, call)) ?? []).map((one) => ({ ...one, mark: marks.get(one.key) ?? '' })),
  });
  const stateDatabase = { host: 'state.example', port: 5432, user: 'lockkeeper', database: 'state' };
  const harness = createHarness('local', { registry, overridePorts: () => ({ stateDatabase, ...host }) });
  putPolicy(harness, commandsPolicy());
  fakeCommands(harness.runner);
  async function run(commit: string, more: Partial<RunInput> = {}, migration = 'first') {
    harness.clock.advance(60_000);
    harness.code.commit(commitOf(commit), 'm/1_a.sql', migration);
    harness.pull(7, commit, lines);
    const id = await harness.command({ commit, scope: 'pr-7', pullRequest: 7, branch: 'feat-7', ...more });
    await harness.quiet();
    return (await harness.report(id)).lines;
  }
  const backups = [harness.memory.keep(), harness.bucket.keep()];
  await run('one');
  for (const restore of backups) restore();
  const destroy = async (more: Partial<RunInput> = {}) => {
    await run('last', { intent: 'destroy', options: { busy: 'fail', confirmed: true }, ...more });
    return harness.provider.names();
  };
  return { harness, marks, host, run, destroy };
}

describe('after the state is restored from a backup', () => {
  test('a preview deletes the resource that has its mark', async () => {
    const { run, destroy } = await restored();
    await run('two');
    expect(await destroy()).toEqual([]);
  });

  test('a resource without a mark is only adopted', async () => {
    const { marks, run, destroy } = await restored();
    marks.clear();
    await run('two');
    expect(await destroy()).toEqual(['pr-7=1']);
  });

  test('a resource with the mark of another branch is only adopted', async () => {
    const { run, destroy } = await restored();
    await run('two', { branch: 'other' });
    expect(await destroy({ branch: 'other' })).toEqual(['pr-7=1']);
  });

  test('a resource that an earlier repository marked is refused', async () => {
    const { host, run, destroy } = await restored();
    host.hostRepository = '2';
    expect(await run('two')).toMatchObject([{ problem: { code: 'STATE_IDENTITY' } }]);
    expect(await destroy()).toEqual(['pr-7=1']);
  });

  test('a line can be recreated only after an apply', async () => {
    const { harness, run } = await restored();
    const recreate = { options: { busy: 'fail', recreate: ['db'] } } as const;
    expect(await run('two', recreate)).toMatchObject([
      { problem: { code: 'USAGE', message: expect.stringContaining('the state has no record of thing pr-7') } },
    ]);
    await run('three');
    expect(harness.provider.find('pr-7')?.id).toBe('id-1');
    await run('four', recreate);
    expect(harness.provider.find('pr-7')?.id).toBe('id-2');
  });

  test('a command warns that it cannot tell which migrations have run', async () => {
    const { run } = await restored([db, migrate]);
    expect(JSON.stringify(await run('two'))).toContain('because the state had lost its database');
  });

  test.each([
    ['rebuilds a database that still has the mark', true, 'id-2'],
    ['keeps a database that has lost the mark', false, 'id-1'],
  ])('an edited migration %s', async (_, isMarked, id) => {
    const { harness, marks, run } = await restored([db, migrate]);
    await run('two');
    if (!isMarked) marks.clear();
    await run('three', {}, 'edited');
    expect(harness.provider.find('pr-7')?.id).toBe(id);
  });
});
