import { beforeEach, describe, expect, it } from 'vitest';
import { damageCiphertexts } from '../../../../test/support/faults/damage.ts';
import { answer } from '../../../../test/support/harness/approvals.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  planOf,
  planPath,
  scopeOf,
} from '../../../../test/support/harness/harness.ts';
import { approvedRun, deployedTo, nextRun, plannedIn } from '../../../../test/support/harness/rounds.ts';
import { decryptableRunItems } from '../../../../test/support/invariants/run-secrets.ts';
import { hintOf } from '../../../advice/sentences.ts';
import { LockkeeperError, type Problem } from '../../../errors/error.ts';
import { retryRun } from '../../../lifecycle/control/retry.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import type { Run } from '../../../model/run/run.ts';
import { always } from '../../../ports/table.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { offering } from '../../tests/steps.fixture.ts';

let harness: Harness;
beforeEach(() => {
  harness = createHarness();
});

const producer = { id: 'p', things: { x: '1' } };
const dependent = { id: 'd', things: { y: { from: 'p.once' }, z: '${lines.p.once} of ${lines.p.value}' } };
const scope = scopeOf(7);
const entryOf = async (line: string, at = 0) => (await readLedgerLine(harness.memory.table, scope, line))?.entries[at];
const value = (name: string) => harness.provider.find(name)?.value;
const release = (commit: string, lines: readonly object[] = [producer, dependent]) => harness.release(7, commit, lines);

/** Starts a CLI run in the same scope. */
async function commanded(
  commit: string,
  lines: readonly object[],
  options: Partial<Run['request']['options']>,
  intent: 'plan' | 'apply' = 'apply',
): Promise<Run> {
  harness.pull(7, commit, lines);
  const id = await harness.command({ commit, intent, scope: 'pr-7', options: { busy: 'fail', ...options } });
  await harness.quiet();
  return harness.run(id);
}
const lineOf = async (run: Run, id: string) => (await harness.report(run.id)).lines.find((line) => line.id === id);

/** Leaves only fingerprints, as older versions did. */
async function dropStoredValues(): Promise<void> {
  for (const { pk, sk, entries } of harness.memory.items((item) => item.sk.startsWith('LEDGER#')))
    await harness.memory.table.write(
      { pk, sk },
      { set: { entries: (entries as Entry[]).map(({ onceOutputs: _dropped, ...entry }) => entry) } },
      always,
    );
}

describe('a once-only output', () => {
  it('is written once and never stored in plain text (I3)', async () => {
    expect((await release('one')).outcome).toBe('complete');
    expect([value('y'), value('z')]).toEqual(['told-once-of-id-1', 'told-once-of-id-1 of 1']);
    expect(await entryOf('p')).toMatchObject({ onceFingerprints: { once: { mac: expect.any(String) } } });
    expect((await entryOf('d'))?.onceInputs).toEqual({
      'p.once': expect.anything(),
      '${lines.p.once} of ${lines.p.value}': expect.anything(),
    });
    const writes = harness.provider.writes.length;
    const again = await release('two');
    expect(await harness.statuses(again.id)).toEqual({ p: 'unchanged', d: 'unchanged' });
    expect(harness.provider.writes.length).toBe(writes);
    const stored = JSON.stringify([
      harness.memory.items(),
      ...harness.bucket.keys().flatMap((key) => harness.bucket.bodies(key)),
      harness.logged,
    ]);
    expect(stored).not.toContain('told-once-of');
  });

  it.each<[string, string, (b: Harness) => void, readonly object[]]>([
    [
      'was changed outside Lockkeeper',
      'was changed outside Lockkeeper',
      (b) => void b.provider.edit('y', 'by hand'),
      [producer, dependent],
    ],
    ['is gone', 'would be created', (b) => b.provider.remove('y'), [producer, dependent]],
    [
      'would get it once more',
      'would be created',
      () => undefined,
      [producer, { ...dependent, things: { ...dependent.things, w: { from: 'p.once' } } }],
    ],
    [
      'is a new line',
      'would be created',
      () => undefined,
      [producer, dependent, { id: 'e', things: { v: { from: 'p.once' } } }],
    ],
    [
      'has another text around it',
      'was written with another value',
      () => undefined,
      [producer, { id: 'd', things: { y: { from: 'p.once' }, z: '${lines.p.once} or ${lines.p.value}' } }],
    ],
  ])(
    'is unavailable, if it was not stored, to a line that %s, even when reconciling (OUTPUT_UNAVAILABLE)',
    async (_what, why, happens, lines) => {
      await release('one');
      await dropStoredValues();
      happens(harness);
      const before = harness.provider.names();
      const planned = await commanded('two', lines, { reconcile: true }, 'plan');
      expect(planned.outcome).toBe('failed');
      const reported = (await harness.report(planned.id)).lines.at(-1);
      expect(reported).toMatchObject({
        status: 'blocked',
        problem: {
          code: 'OUTPUT_UNAVAILABLE',
          message: expect.stringContaining(why),
          next: offering({ verb: 'recreate', line: 'p' }),
        },
      });
      const run = await commanded('three', lines, { reconcile: true });
      expect((await harness.report(run.id)).lines.at(-1)).toMatchObject({
        status: 'blocked',
        problem: { code: 'OUTPUT_UNAVAILABLE' },
      });
      expect(harness.provider.names()).toEqual(before);
    },
  );

  it('is unavailable from an adopted resource', async () => {
    harness.provider.edit('x', '1');
    const run = await release('one');
    expect(await lineOf(run, 'd')).toMatchObject({ status: 'blocked', problem: { code: 'OUTPUT_UNAVAILABLE' } });
  });

  it('stays encrypted for a line that also waits for a deployment', async () => {
    const waits = { id: 'd', things: { y: '${lines.p.once}@${lines.p.url}' } };
    const run = await release('one', [producer, waits]);
    expect(run.phase).toBe('waiting');
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect((await harness.run(run.id)).outcome).toBe('complete');
    expect(value('y')).toMatch(/^told-once-of-id-1@https:/);
    expect(decryptableRunItems(harness.memory.items())).toEqual([]);
  });
});

describe('a stored once-only output', () => {
  const reported = () => `told-once-of-${harness.provider.find('x')?.id}`;
  const refuse = () => new LockkeeperError({ code: 'PROVIDER_INVALID', message: `the test refuses ${reported()}` });
  const everything = () =>
    JSON.stringify([
      harness.memory.items(),
      harness.bucket.keys().flatMap((key) => harness.bucket.bodies(key)),
      harness.logged,
    ]);

  it('reaches a consumer that a later push adds, also after its producer was renamed', async () => {
    await release('one', [producer]);
    expect(
      (
        await release('two', [
          { ...producer, id: 'q' },
          { id: 'e', things: { v: { from: 'q.once' } } },
        ])
      ).outcome,
    ).toBe('complete');
    expect(value('v')).toBe('told-once-of-id-1');
    expect(everything()).not.toContain('told-once-of');
  });

  it('repairs a consumer that was deleted or edited', async () => {
    await release('one');
    harness.provider.remove('y');
    harness.provider.edit('z', 'by hand');
    expect((await commanded('two', [producer, dependent], { reconcile: true })).outcome).toBe('complete');
    expect([value('y'), value('z')]).toEqual(['told-once-of-id-1', 'told-once-of-id-1 of 1']);
  });

  it('outlives the failed run that recreated it, and stays masked', async () => {
    await release('one');
    harness.provider.faults.fail(
      (call) => call.method === 'PATCH',
      new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'refused told-once-of-id-4' }),
    );
    expect((await commanded('two', [producer, dependent], { recreate: ['p'] })).outcome).toBe('failed');
    harness.provider.faults.fail((call) => call.method === 'PATCH', refuse());
    expect((await release('three')).outcome).toBe('failed');
    expect((await release('four')).outcome).toBe('complete');
    expect([reported(), value('y')]).toEqual(['told-once-of-id-4', 'told-once-of-id-4']);
    expect(everything()).not.toContain('told-once-of');
  });

  it('needs one approval when a later release adds a consumer', async () => {
    await approvedRun(harness, 'one', [producer]);
    expect(await approvedRun(harness, 'two', [producer, dependent])).toMatchObject({
      outcome: 'complete',
      approval: { request: { q: 1 } },
    });
    expect(value('y')).toBe('told-once-of-id-1');
  });

  it('is not taken for the value of a replacement made outside Lockkeeper', async () => {
    await release('one', [producer]);
    harness.provider.remove('x');
    harness.provider.edit('x', '1');
    expect(await lineOf(await release('two'), 'd')).toMatchObject({ problem: { code: 'OUTPUT_UNAVAILABLE' } });
  });

  it('reaches a scope that uses the resource, but not one of another environment', async () => {
    await release('one', [producer]);
    await harness.release(8, 'two', [producer, { id: 'e', things: { v: { from: 'p.once' } } }]);
    expect(value('v')).toBe('told-once-of-id-1');
    const ofProduction = { id: 'p', things: { live: '1' } };
    await approvedRun(harness, 'three', [ofProduction]);
    const run = await harness.release(9, 'four', [ofProduction, { id: 'e', things: { w: { from: 'p.once' } } }]);
    const problem = (await lineOf(run, 'e'))?.problem;
    expect(problem?.code).toBe('OUTPUT_UNAVAILABLE');
    expect(hintOf(problem as Problem)).not.toContain('lockkeeper');
  });

  it.each([
    ['preview', 'after'],
    ['preview', 'lost'],
    ['production', 'after'],
  ] as const)('is delivered in %s after a fault (%s) at any provider call', async (environment, fate) => {
    for (let at = 0; ; at += 1) {
      harness = createHarness();
      const asked = environment === 'production' ? await nextRun(harness, 'one', [producer, dependent]) : undefined;
      harness.fates.plan(at, fate, (name) => name === 'provider.send');
      const run = asked ? await answer(harness, asked) : await release('one');
      if (harness.fates.met() === undefined) return expect(at).toBeGreaterThan(3);
      await harness.sweep();
      if (fate === 'lost' && (await harness.run(run.id)).outcome === 'failed') await release('two');
      else
        expect(await harness.run(run.id), `call ${at}`).toMatchObject({
          outcome: 'complete',
          ...(asked && { approval: { request: { q: 1 } } }),
        });
      expect([value('y'), harness.provider.names().length], `call ${at}`).toEqual([reported(), 3]);
    }
  });
});

describe('once-only outputs that an older version did not store', () => {
  const other = { id: 'q', things: { w: '1' } };
  const both = { id: 'd', things: { y: { from: 'p.once' }, z: { from: 'q.once' } } };
  const advice = async (run: Run) =>
    (await harness.report(run.id)).lines.flatMap(({ problem }) => (problem?.next ? hintOf(problem) : []))[0];
  const reported = (name: string) => `told-once-of-${harness.provider.find(name)?.id}`;

  it('stay in place when a variable is added beside them, or when only one is recreated', async () => {
    await release('one', [producer, other, both]);
    await dropStoredValues();
    const before = [value('y'), value('z')];
    const lines = [producer, other, { id: 'd', things: { ...both.things, level: 'debug' } }];
    expect((await release('two', lines)).outcome).toBe('complete');
    expect([value('y'), value('z'), value('level')]).toEqual([...before, 'debug']);
    expect((await commanded('three', lines, { recreate: ['p'] })).outcome).toBe('complete');
    expect([value('y'), value('z')]).toEqual([reported('x'), before[1]]);
  });

  it('are all named in one command if they must be written again', async () => {
    await release('one', [producer, other, both]);
    await dropStoredValues();
    for (const name of ['y', 'z']) harness.provider.remove(name);
    expect(await advice(await release('two', [producer, other, both]))).toContain(
      '`lockkeeper apply --recreate p --recreate q --pr 7`',
    );
    expect((await commanded('three', [producer, other, both], { recreate: ['p', 'q'] })).outcome).toBe('complete');
    expect([value('y'), value('z')]).toEqual([reported('x'), reported('w')]);
  });

  it('are recreated together if they share a string, and never one alone', async () => {
    const lines = [producer, other, { id: 'd', things: { y: '${lines.p.once}:${lines.q.once}' } }];
    await release('one', lines);
    await dropStoredValues();
    const added = [...lines, { id: 'e', things: { v: { from: 'p.once' } } }];
    expect(await advice(await release('two', added))).toContain('--recreate p --recreate q');
    const writes = harness.provider.writes.length;
    expect(hintOf((await commanded('three', added, { recreate: ['p'] })).progress.problem as Problem)).toContain(
      '--recreate p --recreate q',
    );
    expect(harness.provider.writes.length).toBe(writes);
  });
});

it('survives an approved run waiting for a deployment (I1)', async () => {
  const waits = { id: 'd', things: { y: '${lines.p.once}@${lines.p.url}' } };
  const waiting = await approvedRun(harness, 'one', [producer, waits], { scope: 'pr-7' });
  expect(waiting.phase).toBe('waiting');
  expect((await deployedTo(harness, waiting, 'one')).outcome).toBe('complete');
  expect(value('y')).toMatch(/^told-once-of-id-1@https:/);
  expect(decryptableRunItems(harness.memory.items())).toEqual([]);
});

it('is discarded when its waiting run is superseded (I1)', async () => {
  const waits = { id: 'd', things: { y: '${lines.p.once}@${lines.p.url}' } };
  const run = await release('one', [producer, waits]);
  expect(decryptableRunItems(harness.memory.items())).toHaveLength(1);
  await release('two', [producer]);
  expect((await harness.run(run.id)).outcome).toBe('superseded');
  expect(decryptableRunItems(harness.memory.items())).toEqual([]);
});

describe('a line that is recreated', () => {
  const option = { recreate: ['p'] };

  it('is replaced, passes on its new value and reports no drift', async () => {
    await release('one');
    const planned = await commanded('two', [producer, dependent], option, 'plan');
    expect(planned.outcome).toBe('complete');
    expect(await lineOf(planned, 'p')).toMatchObject({
      status: 'create',
      changes: [{ kind: 'create', replaces: true }],
    });
    expect(await lineOf(planned, 'd')).toMatchObject({ status: 'pending' });
    const run = await commanded('three', [producer, dependent], option);
    expect(run.outcome).toBe('complete');
    const report = await harness.report(run.id);
    expect(report.lines).toMatchObject([{ status: 'applied', notes: { recreated: 'thing x' } }, { status: 'applied' }]);
    expect(report.drift).toEqual([]);
    expect([harness.provider.find('x')?.id, value('y')]).toEqual(['id-4', 'told-once-of-id-4']);
    expect(await harness.statuses((await release('four')).id)).toEqual({ p: 'unchanged', d: 'unchanged' });
  });

  it('is not recreated again by a retry', async () => {
    await release('one');
    const run = await commanded('two', [producer, dependent], option);
    const id = await retryRun(harness.world(), run);
    await harness.quiet();
    expect(await harness.statuses(id)).toEqual({ p: 'unchanged', d: 'unchanged' });
    expect(harness.provider.find('x')?.id).toBe('id-4');
  });

  it('survives a rollback and is destroyed with its scope', async () => {
    await release('one');
    harness.provider.faults.fail(
      (call) => call.method === 'PATCH',
      new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'the test refuses it' }),
    );
    const run = await commanded('two', [producer, dependent], option);
    expect(run.outcome).toBe('failed');
    expect(harness.provider.find('x')?.id).toBe('id-4');
    expect((await harness.close(7, 'two')).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual([]);
  });

  it.each<[string, readonly object[], (b: Harness) => void, readonly string[]]>([
    ['is not in the plan', [producer], () => undefined, ['q']],
    [
      'finds an unmanaged resource',
      [producer, { id: 'n', things: { w: '1' } }],
      (b) => void b.provider.edit('w', '1'),
      ['n'],
    ],
  ])('is refused when it %s (USAGE)', async (_why, lines, happens, recreate) => {
    await release('one', [producer]);
    happens(harness);
    const run = await commanded('two', lines, { recreate });
    expect(run.outcome).toBe('failed');
    const codes = [
      run.progress.problem?.code,
      ...(await harness.report(run.id)).lines.map(({ problem }) => problem?.code),
    ];
    expect(codes).toContain('USAGE');
    expect(harness.provider.find('x')?.id).toBe('id-1');
    expect(harness.provider.find('w')?.id).toBe(recreate.includes('n') ? 'id-2' : undefined);
  });

  it('is refused where the thing was only adopted', async () => {
    harness.provider.edit('x', '1');
    await release('one', [producer]);
    const run = await commanded('two', [producer], option);
    expect(run.progress.problem?.code).toBe('USAGE');
    expect(harness.provider.find('x')?.id).toBe('id-1');
  });

  it.each(['after', 'lost'] as const)('ends with exactly one resource after a fault at any call (%s)', async (fate) => {
    for (let at = 0; ; at += 1) {
      harness = createHarness();
      await release('one');
      harness.fates.plan(at, fate, (name) => name === 'provider.send' || name === 'table.write');
      const run = await commanded('two', [producer, dependent], option);
      if (harness.fates.met() === undefined) break;
      await harness.sweep();
      const now = await harness.run(run.id);
      const reported = `${fate} ${at}: ${now.outcome} ${JSON.stringify(now.progress.problem ?? (await harness.report(now.id)).lines.map(({ problem }) => problem?.code))}`;
      if (now.outcome !== 'complete') {
        const third = await commanded('three', [producer, dependent], option);
        expect(
          third.outcome,
          `${reported}; ${JSON.stringify(third.progress.problem ?? (await harness.report(third.id)).lines)}`,
        ).toBe('complete');
      }
      expect(harness.provider.find('x')?.id, reported).not.toBe('id-1');
      expect(value('y'), reported).toBe(`told-once-of-${harness.provider.find('x')?.id}`);
      expect(harness.provider.names(), reported).toHaveLength(3);
      expect(await harness.statuses((await release('four')).id), reported).toEqual({ p: 'unchanged', d: 'unchanged' });
    }
  });
});

describe('a recreated line in a protected environment', () => {
  const asked = async (): Promise<Run> => {
    harness.code.commit(commitOf('zero'), planPath, planOf([producer, dependent]));
    const id = await harness.command({
      commit: 'zero',
      environment: 'production',
      scope: 'main',
      branch: 'main',
      options: { busy: 'fail', recreate: ['p'] },
    });
    await harness.quiet();
    return harness.run(id);
  };

  it('needs one approval for the replacement and its dependents (P7)', async () => {
    await approvedRun(harness, 'zero', [producer, dependent]);
    const run = await asked();
    expect(plannedIn(harness, run).lines).toMatchObject([
      {
        id: 'd',
        effects: [
          { action: 'update', paths: [{ waitsFor: 'p.once' }] },
          { action: 'update', paths: [{ waitsFor: '${lines.p.once} of ${lines.p.value}' }] },
        ],
      },
      {
        id: 'p',
        effects: [
          {
            action: 'replace',
            order: ['delete', 'create'],
            before: { mac: expect.any(String) },
            after: { mac: expect.any(String) },
          },
        ],
      },
    ]);
    expect(await answer(harness, run)).toMatchObject({ outcome: 'complete', approval: { request: { q: 1 } } });
    expect(value('y')).toBe('told-once-of-id-4');
  });

  it('needs a new approval if the resource changed in the meantime (I7)', async () => {
    await approvedRun(harness, 'zero', [producer, dependent]);
    const run = await asked();
    harness.provider.edit('x', 'by hand');
    expect(await answer(harness, run)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.find('x')?.id).toBe('id-1');
  });

  it.each([1, 2, 3, 4, 5, 6, 7])('keeps its approval after a crash at write %i', async (at) => {
    await approvedRun(harness, 'zero', [producer, dependent]);
    const run = await asked();
    harness.fates.plan(at, 'after', (name) => name === 'provider.send');
    const ended = await answer(harness, run);
    expect(ended.approval.request?.q).toBe(1);
    expect(harness.provider.names().filter((name) => name.startsWith('x='))).toEqual(['x=1']);
    expect(harness.provider.find('x')?.id).not.toBe('id-1');
  });
});

it('a damaged one-time output stops only a line that needs it, with the command that makes a new one', async () => {
  await release('one');
  await damageCiphertexts(harness.memory);
  expect((await release('two')).outcome).toBe('complete');
  const lines = [producer, dependent, { id: 'e', things: { v: { from: 'p.once' } } }];
  expect((await lineOf(await release('three', lines), 'e'))?.problem).toMatchObject({
    code: 'OUTPUT_UNAVAILABLE',
    next: offering({ verb: 'recreate', line: 'p' }),
  });
  expect((await commanded('three', lines, { recreate: ['p'] })).outcome).toBe('complete');
  expect(value('v')).toBe(value('y'));
});
