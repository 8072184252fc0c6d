/** Runs on the in-memory installation, with keys that each invocation reloads from two secrets. */

import { randomBytes } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import type { RunRequest } from '../../../shared/model/run/purpose/purpose.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { always } from '../../../shared/ports/table.ts';
import { type Keys, type KeyUse, keysOf, keyUses } from '../../../shared/secrets/key-ring.ts';
import { keyRecordKey } from '../../../shared/store/keys/key-use.ts';
import { undoRun } from '../../../shared/store/runs/undo.ts';
import { answer } from '../../../test/support/harness/approvals.ts';
import { type Harness, repository } from '../../../test/support/harness/harness.ts';
import { approvedRun, deployedTo, nextRun } from '../../../test/support/harness/rounds.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { formatKeySecret, newKey } from '../backends/key-secret.ts';
import { isLost, resetKeys, retireKeys, rotateKeys } from './manage-keys.ts';
import { type KeyStore, surveyKeys } from './survey.ts';

let harness: Harness;
let stacks: StackHarness;
let secrets: Record<KeyUse, string>;
let first: Keys;
let store: KeyStore;
beforeEach(() => {
  secrets = { fingerprint: newKey(), sealing: newKey() };
  first = keysOf(secrets, randomBytes);
  // Every process starts with the first keys, like one that was warm during a rotation.
  const cached = (): Keys => {
    const keys: Keys = { ...first, reload: async () => void Object.assign(keys, keysOf(secrets, randomBytes)) };
    return keys;
  };
  stacks = createStackHarness({ overridePorts: () => ({ keys: cached() }) });
  harness = stacks.harness;
  store = {
    table: harness.memory.table,
    repositories: async () => [repository.id],
    read: async (use) => secrets[use],
    write: async (use, secret) => void Object.assign(secrets, { [use]: secret }),
  };
});

const producer = { id: 'p', things: { x: '1' } };
const lines = (mode = 'classic') => [producer, { id: 'd', things: { token: { from: 'p.once' }, mode } }];
const value = (name: string) => harness.provider.find(name)?.value;
const problemOf = async (run: Run) =>
  run.progress.problem ?? (await harness.report(run.id)).lines.find(({ problem }) => problem)?.problem;
const ledger = () => harness.memory.items(({ sk }) => sk.startsWith('LEDGER#'));
const reset = async () => resetKeys(store, (await surveyKeys(store)).keys.filter(isLost));

async function command(commit: string, more: Partial<Pick<RunRequest, 'intent' | 'options'>>): Promise<Run> {
  const id = await harness.command({
    commit,
    start: newKey(),
    scope: 'pr-7',
    branch: 'feat-7',
    pullRequest: 7,
    ...more,
  });
  await harness.quiet();
  return harness.run(id);
}

describe.each(keyUses)('a replaced %s key', (use) => {
  it.each([
    ['this version', true],
    ['an older version', false],
  ])('stops every kind of run on the state of %s, until it is restored', async (_version, isRecorded) => {
    await harness.release(7, 'one', lines());
    if (!isRecorded) await harness.memory.table.write(keyRecordKey, { delete: true }, always);
    harness.provider.edit('mode', 'hotfix');
    const [original, stored, writes] = [secrets[use], ledger(), harness.provider.writes.length];
    secrets[use] = newKey();
    for (const intent of ['plan', 'apply', 'drift', 'prune', 'destroy'] as const)
      expect(await command('one', { intent }), intent).toMatchObject({
        outcome: 'failed',
        progress: { problem: { code: 'KEY_CHANGED' } },
      });
    expect((await harness.release(8, 'other', [{ id: 'n', things: { n: '1' } }])).progress.problem?.code).toBe(
      'KEY_CHANGED',
    );
    await expect(rotateKeys(store)).rejects.toMatchObject({ code: 'KEY_CHANGED' });
    expect([ledger(), harness.provider.writes.length]).toEqual([stored, writes]);
    secrets[use] = original;
    expect((await problemOf(await harness.release(7, 'two', lines())))?.code).toBe('DRIFT_CHANGED');
  });

  it('stops an approved run', async () => {
    const asked = await nextRun(harness, 'one', lines());
    secrets[use] = newKey();
    expect(await answer(harness, asked)).toMatchObject({
      outcome: 'failed',
      progress: { problem: { code: 'KEY_CHANGED' } },
    });
    expect(harness.provider.writes).toEqual([]);
  });

  it('stops the lines of a run that has started', async () => {
    harness.provider.faults.before(
      ({ method }) => method === 'POST',
      () => void Object.assign(secrets, { [use]: newKey() }),
    );
    await rotateKeys(store);
    expect((await harness.release(7, 'one', lines())).outcome).toBe('failed');
    expect(value('mode')).toBeUndefined();
  });
});

describe('after a rotation', () => {
  it('an edit is still drift, and a change of the plan is not', async () => {
    await harness.release(7, 'one', lines());
    await rotateKeys(store);
    await rotateKeys(store);
    harness.provider.edit('mode', 'hotfix');
    expect((await problemOf(await harness.release(7, 'two', lines())))?.message).not.toContain('assumed');
    expect(value('mode')).toBe('hotfix');
    harness.provider.edit('mode', 'classic');
    expect((await harness.release(7, 'three', lines('new'))).outcome).toBe('complete');
  });

  it('a pending approval stays valid', async () => {
    await approvedRun(harness, 'one', lines());
    const asked = await nextRun(harness, 'two', lines('new'));
    await rotateKeys(store);
    expect(await answer(harness, asked)).toMatchObject({ outcome: 'complete', approval: { request: { q: 1 } } });
    expect(value('mode')).toBe('new');
  });

  it('a pending approval is requested again if its key was retired', async () => {
    const asked = await nextRun(harness, 'one', lines());
    await rotateKeys(store);
    await retireKeys(store, false);
    const again = await answer(harness, asked);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect((await answer(harness, again)).outcome).toBe('complete');
  });

  it('a waiting run goes on, and blocks the retirement until then', async () => {
    const waiting = await harness.release(7, 'one', [
      producer,
      { id: 'd', things: { token: '${lines.p.once}@${lines.p.url}' } },
    ]);
    await rotateKeys(store);
    expect((await surveyKeys(store)).behind).toContain(`run ${waiting.id.slice(0, 12)}`);
    expect((await deployedTo(harness, waiting, 'one')).outcome).toBe('complete');
    expect(value('token')).toMatch(/^told-once-of-id-1@/);
    expect(await retireKeys(store, false)).toBe(true);
  });

  it('one apply lets the old keys retire, and original, previous and one-time values stay readable', async () => {
    harness.provider.edit('legacy', 'found here');
    const all = (mode: string) => [...lines(mode), { id: 'a', things: { legacy: 'ours' } }];
    await approvedRun(harness, 'one', all('classic'));
    const changed = await approvedRun(harness, 'two', all('new'));
    const old = { ...secrets };
    await rotateKeys(store);
    await expect(retireKeys(store, false)).rejects.toThrow('line d in production');
    expect((await nextRun(harness, 'three', all('new'))).outcome).toBe('complete');
    expect(await retireKeys(store, false)).toBe(true);
    for (const use of keyUses) expect(secrets[use]).not.toContain(old[use]);

    const undo = await undoRun(harness.world(), changed, { restore: true });
    await harness.quiet();
    await answer(harness, await harness.run(undo));
    expect(value('mode')).toBe('classic');
    await approvedRun(harness, 'four', [...all('newer'), { id: 'e', things: { copy: { from: 'p.once' } } }]);
    expect([value('mode'), value('copy')]).toEqual(['newer', value('token')]);
    await approvedRun(harness, 'four', [], { intent: 'destroy', start: 'destroy' });
    expect(harness.provider.names()).toEqual(['legacy=found here']);
  });

  it.each([{}, { when_changed: true }])(
    'a stack (%j) can be destroyed with its inputs once the old keys are retired',
    async (more) => {
      const plan = [stackLine('net', { size: 'small' }, more)];
      await harness.release(7, 'one', plan);
      await rotateKeys(store);
      await harness.release(7, 'two', plan);
      expect(await retireKeys(store, false)).toBe(true);
      expect((await harness.close(7, 'two')).outcome).toBe('complete');
      expect(stacks.runner.began.at(-1)?.work).toMatchObject({ destroys: true, variables: { size: 'small' } });
    },
  );

  it('a saved plan of a stack is planned and approved again', async () => {
    const asked = await nextRun(harness, 'one', [stackLine('net', { size: 'small' })]);
    await rotateKeys(store);
    const again = await answer(harness, asked);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect((await answer(harness, again)).outcome).toBe('complete');
  });

  it('the result of a tool job that was running is still read', async () => {
    await harness.release(7, 'one', [stackLine('net', { size: 'small' })]);
    stacks.instead = () => {
      for (const use of keyUses) secrets[use] = formatKeySecret({ key: newKey(), previous: [secrets[use]] });
      // Later jobs start cold.
      first = keysOf(secrets, randomBytes);
      stacks.instead = () => undefined;
      return undefined;
    };
    expect((await harness.release(7, 'two', [stackLine('net', { size: 'large' })])).outcome).toBe('complete');
  });

  it('a value that the plan now keeps does not block the retirement', async () => {
    await harness.release(7, 'one', [{ id: 'a', things: { x: '1' } }]);
    const kept = [{ id: 'a', things: { x: { keep: true } } }];
    await harness.release(7, 'two', kept);
    await rotateKeys(store);
    await harness.release(7, 'three', kept);
    expect(await retireKeys(store, false)).toBe(true);
    expect((await harness.release(7, 'four', kept)).outcome).toBe('complete');
  });

  it('that was interrupted between the two secrets, runs work and it can be repeated', async () => {
    await harness.release(7, 'one', lines());
    const failing: KeyStore = {
      ...store,
      write: (use, secret) => (use === 'sealing' ? Promise.reject(new Error('killed')) : store.write(use, secret)),
    };
    await expect(rotateKeys(failing)).rejects.toThrow('killed');
    expect((await harness.release(7, 'two', lines('new'))).outcome).toBe('complete');
    await rotateKeys(store);
    await harness.release(7, 'three', lines('new'));
    expect(await retireKeys(store, false)).toBe(true);
  });
});

describe('after a reset', () => {
  it('a value that differs from the plan is possible drift, and what matches is recorded again', async () => {
    await harness.release(7, 'one', lines());
    secrets = { fingerprint: newKey(), sealing: '' };
    harness.provider.edit('mode', 'hotfix');
    await reset();
    expect(await problemOf(await harness.release(7, 'two', lines()))).toMatchObject({
      code: 'DRIFT_CHANGED',
      message: expect.stringContaining('was lost'),
    });
    expect(value('mode')).toBe('hotfix');
    expect((await command('two', { intent: 'apply', options: { busy: 'fail', reconcile: true } })).outcome).toBe(
      'complete',
    );
    expect([value('mode'), value('token')]).toEqual(['classic', 'told-once-of-id-1']);
    expect((await harness.release(7, 'three', lines('new'))).outcome).toBe('complete');
    await harness.close(7, 'three');
    expect(harness.provider.names()).toEqual([]);
  });

  it('a destroy leaves an adopted value whose original cannot be read', async () => {
    harness.provider.edit('legacy', 'found here');
    await approvedRun(harness, 'one', [{ id: 'a', things: { legacy: 'ours' } }]);
    secrets.sealing = newKey();
    await reset();
    expect((await approvedRun(harness, 'one', [], { intent: 'destroy', start: 'destroy' })).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['legacy=ours']);
  });
});
