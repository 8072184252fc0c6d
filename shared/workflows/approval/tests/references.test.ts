import { describe, expect, test } from 'vitest';
import { answer } from '../../../../test/support/harness/approvals.ts';
import { createHarness } from '../../../../test/support/harness/harness.ts';
import { approvedRun, deployedTo, nextRun, plannedIn } from '../../../../test/support/harness/rounds.ts';
import { consistencyViolations } from '../../../../test/support/invariants/consistency.ts';
import type { PlanDocument } from '../../../model/approval/plan-document.ts';
import { hashOfValue } from '../../../model/op/value.ts';

const effectsOf = ({ lines }: PlanDocument, id: string) => lines.find((line) => line.id === id)?.effects;

describe('a resource name with an unresolved output', () => {
  const named = (secret: string) => [
    { id: 'a', things: { x: '1' } },
    { id: 'b', prefix: { from: 'a.id' }, things: { k: { secret }, l: '2', m: { from: 'a.token' } } },
  ];

  test('needs only one approval', async () => {
    const harness = createHarness();
    harness.secrets.set('S', 'first-secret-value');
    const run = await nextRun(harness, 'one', named('env://S'));
    expect(effectsOf(plannedIn(harness, run), 'b')).toMatchObject([
      {
        address: '["example",[["place","here"]],"thing:{a.id}-k"]',
        action: 'create',
        paths: [{ path: 'value', after: { mac: expect.any(String) } }],
        waitsFor: ['a.id'],
      },
      { address: '["example",[["place","here"]],"thing:{a.id}-l"]', waitsFor: ['a.id'] },
      {
        address: '["example",[["place","here"]],"thing:{a.id}-m"]',
        paths: [{ path: 'value', waitsFor: 'a.token' }],
        waitsFor: ['a.id', 'a.token'],
      },
    ]);
    expect((await harness.report(run.id)).lines[1]?.changes.map(({ label }) => label)).toEqual([
      'thing {a.id}-k',
      'thing {a.id}-l',
      'thing {a.id}-m',
    ]);
    const ended = await answer(harness, run);
    expect(ended).toMatchObject({ outcome: 'complete', approval: { request: { q: 1 } } });
    expect(harness.provider.names()).toEqual(['id-1-k=first-secret-value', 'id-1-l=2', 'id-1-m=token-of-id-1', 'x=1']);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('is not applied under the old approval after a secret rotates (I7) [SEC-8]', async () => {
    const harness = createHarness();
    harness.secrets.set('S', 'first-secret-value');
    const run = await nextRun(harness, 'one', named('env://S'));
    harness.secrets.set('S', 'rotated-secret-value');
    const again = await answer(harness, run);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.names()).toEqual(['x=1']);
    expect((await answer(harness, again)).outcome).toBe('complete');
    expect(harness.provider.find('id-1-k')?.value).toBe('rotated-secret-value');
  });

  test('needs a new approval if the resolved name already exists (I7)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'b', things: { 'id-2-k': '1' } }]);
    const run = await nextRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', prefix: { from: 'a.id' }, things: { k: '2' } },
    ]);
    const again = await answer(harness, run);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.names()).toEqual(['id-2-k=1', 'x=1']);
    expect((await answer(harness, again)).outcome).toBe('complete');
    expect(harness.provider.names()).toEqual(['id-2-k=2', 'x=1']);
  });

  test('fails before approval if it would contain a secret', async () => {
    const harness = createHarness();
    harness.secrets.set('S', 'first-secret-value');
    const run = await nextRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', prefix: { from: 'a.id' }, things: { 'first-secret-value': { secret: 'env://S' } } },
    ]);
    expect(run).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect((await harness.report(run.id)).lines[1]?.problem?.code).toBe('SECRET_IN_IDENTITY');
    expect(harness.bucket.keys().filter((key) => key.startsWith('plans/'))).toEqual([]);
  });

  test('is not stored, even in errors, if it contains a secret (I1)', async () => {
    const harness = createHarness();
    harness.secrets.set('S', 'first-secret-value');
    const run = await nextRun(harness, 'one', [{ id: 'a', prefix: { secret: 'env://S' }, things: { x: '1' } }]);
    expect(run).toMatchObject({ phase: 'done', outcome: 'failed' });
    expect((await harness.report(run.id)).lines[0]?.problem?.code).toBe('SECRET_IN_IDENTITY');
    const written = harness.memory.writes.map((one) =>
      JSON.stringify(one, (_key, field: unknown) => (field instanceof Set ? [...field] : field)),
    );
    expect(written.filter((one) => one.includes('first-secret-value'))).toEqual([]);
  });
});

describe('a value with an unresolved output', () => {
  test('is approved as a reference, so a chain needs one approval', async () => {
    const harness = createHarness();
    const chain = [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: { from: 'a.url' } } },
      { id: 'c', things: { z: { from: 'b.id' } } },
    ];
    const waiting = await approvedRun(harness, 'one', chain);
    expect(waiting.phase).toBe('waiting');
    const run = await deployedTo(harness, waiting, 'one');
    expect(run).toMatchObject({ outcome: 'complete', approval: { request: { q: 1 } } });
    expect(harness.provider.find('z')?.value).toBe(harness.provider.find('y')?.id);
  });

  test('does not hide the rotation of a secret next to it (I7)', async () => {
    const harness = createHarness();
    harness.secrets.set('S', 'first-secret-value');
    const run = await nextRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { k: { secret: 'env://S' }, y: { from: 'a.id' } } },
    ]);
    harness.secrets.set('S', 'rotated-secret-value');
    expect(await answer(harness, run)).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.names()).toEqual(['x=1']);
  });

  test('is not applied to a resource that changed after planning (I7)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'b', things: { y: '1' } }]);
    const run = await nextRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: { from: 'a.id' } } },
    ]);
    harness.provider.edit('y', 'by hand');
    expect(await answer(harness, run)).toMatchObject({
      phase: 'done',
      outcome: 'failed',
      approval: { request: { q: 1 } },
    });
    expect(harness.provider.find('y')?.value).toBe('by hand');
  });
});

describe('a template with outputs', () => {
  const chain = (literal: string) => [
    { id: 'a', things: { x: '1' } },
    { id: 'b', things: { y: literal } },
    { id: 'c', prefix: 'of-${lines.a.id}', things: { z: 'https://${lines.b.id}/${lines.a.value}' } },
  ];

  test('is approved once as a template and applied with resolved values', async () => {
    const harness = createHarness();
    const run = await nextRun(harness, 'one', chain('2'));
    expect(effectsOf(plannedIn(harness, run), 'c')).toMatchObject([
      {
        address: '["example",[["place","here"]],"thing:of-{a.id}-z"]',
        action: 'create',
        paths: [{ path: 'value', waitsFor: 'https://${lines.b.id}/${lines.a.value}' }],
        waitsFor: ['a.id', 'a.value', 'b.id'],
      },
    ]);
    expect(await answer(harness, run)).toMatchObject({ outcome: 'complete', approval: { request: { q: 1 } } });
    expect(harness.provider.find('of-id-1-z')?.value).toMatch(/^https:\/\/id-[12]\/1$/);
    expect(consistencyViolations(harness)).toEqual([]);
  });

  test('pins the parts that were known when planned (I7)', async () => {
    const harness = createHarness();
    const lines = [
      { id: 'a', things: { x: { keep: true } } },
      { id: 'b', things: { y: '2' } },
      { id: 'c', things: { z: '${lines.b.id} of ${lines.a.value}' } },
    ];
    harness.provider.edit('x', 'first');
    const run = await nextRun(harness, 'one', lines);
    expect(effectsOf(plannedIn(harness, run), 'c')).toMatchObject([
      {
        paths: [{ waitsFor: '${lines.b.id} of ${lines.a.value}', known: { 'a.value': { mac: expect.any(String) } } }],
        waitsFor: ['b.id'],
      },
    ]);
    harness.provider.edit('x', 'by hand');
    const again = await answer(harness, run);
    expect(again).toMatchObject({ phase: 'awaiting', approval: { request: { q: 2 } } });
    expect(harness.provider.find('z')).toBeUndefined();
    expect((await answer(harness, again)).outcome).toBe('complete');
    expect(harness.provider.find('z')?.value).toBe(`${harness.provider.find('y')?.id} of by hand`);
  });

  test('pins a sensitive part by fingerprint without storing it (I1, I7)', async () => {
    const harness = createHarness();
    await approvedRun(harness, 'zero', [{ id: 'a', things: { x: '1' } }]);
    const run = await nextRun(harness, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: '2' } },
      { id: 'c', things: { z: 'https://u:${lines.a.token}@${lines.b.id}' } },
    ]);
    expect(await answer(harness, run)).toMatchObject({ outcome: 'complete', approval: { request: { q: 1 } } });
    expect(harness.provider.find('z')?.value).toBe('https://u:token-of-id-1@id-2');
    const stored = JSON.stringify([
      harness.memory.items(),
      ...harness.bucket.keys().flatMap((key) => harness.bucket.bodies(key)),
      harness.logged,
    ]);
    expect(stored).not.toContain('token-of-id-1');
  });

  test('waits for the event that supplies an output', async () => {
    const harness = createHarness();
    const waiting = await harness.release(7, 'one', [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: '${lines.a.url}/callback' } },
    ]);
    expect(waiting).toMatchObject({ phase: 'waiting', outcome: 'partial' });
    expect((await harness.report(waiting.id)).lines[1]).toMatchObject({
      status: 'waiting',
      waitingOn: 'a',
      waitingFor: 'deploy',
    });
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect((await harness.run(waiting.id)).outcome).toBe('complete');
    expect(harness.provider.find('y')?.value).toMatch(/^https:\/\/.*\.example\.test\/callback$/);
  });
});

test.each(['create', 'value', 'example', 'a.id'])(
  'a secret with the value `%s` does not make the plan stale',
  async (secret) => {
    const harness = createHarness();
    harness.secrets.set('S', secret);
    const lines = [
      { id: 'a', things: { x: '1' } },
      { id: 'b', things: { y: { secret: 'env://S' }, z: { from: 'a.id' } } },
    ];
    expect(await approvedRun(harness, 'one', lines)).toMatchObject({
      outcome: 'complete',
      approval: { request: { q: 1 } },
    });
  },
);

test('no unkeyed hash of a value is stored (I1)', async () => {
  const harness = createHarness();
  harness.secrets.set('S', 'first-secret-value');
  await approvedRun(harness, 'zero', [{ id: 'a', things: { x: '1' } }]);
  const run = await nextRun(harness, 'one', [
    { id: 'a', things: { x: { secret: 'env://S' }, v: '2' } },
    { id: 'b', prefix: { from: 'c.id' }, things: { k: { secret: 'env://S' } } },
    { id: 'c', things: { w: '1' } },
  ]);
  await answer(harness, run);
  const stored = JSON.stringify([
    harness.memory.items(),
    ...harness.bucket.keys().flatMap((key) => harness.bucket.bodies(key)),
  ]);
  for (const value of ['first-secret-value', '1', '2']) expect(stored).not.toContain(hashOfValue(value));
});

test('two runs over the same state have the same digest', async () => {
  const harness = createHarness();
  const lines = [
    { id: 'a', things: { x: '1', w: '2' } },
    { id: 'b', prefix: { from: 'a.id' }, things: { k: '1', j: { from: 'a.url' } } },
  ];
  const one = await nextRun(harness, 'one', lines);
  await answer(harness, one, 'reject');
  const other = await nextRun(harness, 'one', lines);
  expect(other.approval.request?.digest).toBe(one.approval.request?.digest);
  expect(harness.bucket.bodies(`plans/${one.approval.request?.digest}.json`)).toHaveLength(1);
});
