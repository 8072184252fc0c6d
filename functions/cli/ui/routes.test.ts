import { beforeEach, describe, expect, test } from 'vitest';
import { driftRecord } from '../../../shared/drift/format/drift-record.ts';
import { failedRead, readDocument } from '../../../shared/drift/format/read-document.ts';
import { driftLine, driftStart, encodeDriftLine } from '../../../shared/drift/format/stream.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { rollbackOffer } from '../../../shared/render/text/run/rollback-offer.ts';
import { latestKey } from '../../../shared/store/receipts/chain.ts';
import { parseReceipt } from '../../../shared/store/receipts/codec.ts';
import { saveRun } from '../../../shared/store/runs/run-store.ts';
import { scopePath } from '../../../shared/table/keys.ts';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../test/support/harness/harness.ts';
import { fire, hour, released, scanned } from '../../../test/support/harness/scans.ts';
import { createStackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import { approvalRequestOf } from '../../../test/support/harness/stored-run.ts';
import type { UiClient } from '../../../test/support/ui/client.ts';
import { serveUi } from '../../../test/support/ui/serve.ts';
import { linkTo, siteOf } from '../../web-app/views/page.ts';
import { resourceHistories } from '../../web-app/views/resource-history.ts';

let harness: Harness;
let ui: UiClient;
beforeEach(async () => {
  harness = createHarness('local');
  ui = await serveUi(harness);
});

const planOf = (a: string): object[] => [
  { id: 'a', things: { a } },
  { id: 'b', things: { b: '1' }, depends_on: ['a'] },
];
const digestOf = (run: Run): { digest: string } => ({ digest: approvalRequestOf(run).digest });
const preview = { plan: 'main', environment: 'preview', scope: 'pr-7' };
const production = { plan: 'main', environment: 'production', scope: 'main' };
const historyOf = async (line: string): Promise<string[] | undefined> =>
  (await ui.get('receipts', preview)).resources
    .find((resource) => resource.line === line)
    ?.events.map(({ badge }) => badge.text);

test('the overview lists a preview until it is destroyed', async () => {
  await harness.release(7, 'one', planOf('1'));
  expect((await ui.get('overview')).scopes).toMatchObject([
    { title: 'Pull request #7', isPreview: true, latest: { managed: 2 } },
  ]);
  const { id } = await harness.close(7, 'one');
  expect((await ui.get('run', { run: id })).lines.find(({ line }) => line === 'b')?.needs).toEqual(['a']);
  expect((await ui.get('overview')).scopes).toEqual([]);
  expect(await ui.get('scopes')).toMatchObject([{ ...preview, destroyed: true }]);
});

test('an address that appears after the run is shown in the overview and on the run', async () => {
  const run = await harness.release(7, 'one', planOf('1'));
  expect((await ui.get('overview')).scopes).toMatchObject([{ latest: { links: [] } }]);
  await saveRun(harness.world(), run, { progress: { previews: [{ line: 'a', url: 'https://pr-7.example' }] } });
  expect((await ui.get('overview')).scopes).toMatchObject([{ latest: { links: ['https://pr-7.example'] } }]);
  expect((await ui.get('run', { run: run.id })).links).toEqual(['https://pr-7.example']);
});

test('a preview links only to web addresses, and keeps them after a failed run', async () => {
  const values = ['https://pr-7.example/', 'javascript:alert(1)', 'postgres://db.example/app'];
  const lines = values.map((value, at) => ({ id: `l${at}`, things: { [`t${at}`]: value } }));
  await harness.release(7, 'one', lines);
  harness.provider.edit('t0', 'edited');
  await harness.release(7, 'two', lines);
  expect((await ui.get('overview')).scopes).toMatchObject([
    { badge: { text: 'failed' }, latest: { outputLinks: [values[0]] } },
  ]);
});

test.each([
  ['git@github.com:acme/shop.git', 'https://github.com/acme/shop/pull/7'],
  ['https://kim:CANARY@github.acme.example/acme/shop', 'https://github.acme.example/acme/shop/pull/7'],
  ['git@gitlab.com:acme/web/shop.git', 'https://gitlab.com/acme/web/shop/-/merge_requests/7'],
  ['git@gitlab.example:acme/shop.git', undefined],
  ['', undefined],
])('with remote %j, pull request 7 links to %s', (remote, url) => {
  expect(linkTo({ project: { site: siteOf(remote) } }, 'pull', 7)).toBe(url);
});

test('a failed run shows its error, dependencies and rollback', async () => {
  harness.provider.faults.fail(
    ({ name }) => name === 'b',
    new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'Quota reached.' }),
    9,
  );
  const { id } = await harness.release(7, 'one', planOf('1'));
  expect((await ui.get('run', { run: id })).lines).toMatchObject([
    { badge: { text: 'rolled back' }, needs: [] },
    { badge: { text: 'failed' }, needs: ['a'], problem: { message: 'Quota reached.' } },
  ]);
  expect(await historyOf('a')).toEqual(['create, rolled back']);
});

describe('an approval', () => {
  test('warns of the lines that failed and are left out', async () => {
    const bad = { id: 'bad', things: { bad: { secret: 'env://UNSET' } } };
    harness.pull(7, 'one', [...planOf('1'), bad], { on_failure: 'continue' });
    const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
    await harness.quiet();
    expect((await ui.get('approval', digestOf(await harness.run(id)))).warnings.join()).toContain('Failed: bad');
  });

  test('lists deletions first, and stays readable without a complete diff', async () => {
    const stacks = createStackHarness({}, 'local');
    const { harness } = stacks;
    await answer(harness, await runAwaitingApproval(harness, [stackLine('net', { b: '1', c: '1', z: '1' })]));
    const run = await runAwaitingApproval(harness, [stackLine('net', { a: '1', b: '2', c: 'new:2' })], 'two');
    const { get } = await serveUi(harness);
    const view = await get('approval', digestOf(run));
    expect(view.changes.map(({ label }) => label)).toEqual(['thing.z', 'thing.c', 'thing.b', 'thing.a']);
    expect(view).toMatchObject({ destructive: 2, hasToolDiff: true });
    await expect(get('tool-diff', digestOf(run))).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  test('shows long values whole and invisible characters escaped', async () => {
    const run = await runAwaitingApproval(harness, planOf(`${'x'.repeat(400)}\u202e`));
    expect((await ui.get('approval', digestOf(run))).changes[0]?.fields[0]?.after).toMatch(/^"x{400}\\u\{?202e/i);
  });

  test('of a stale plan never carries over to the new plan', async () => {
    await answer(harness, await runAwaitingApproval(harness, planOf('1')));
    const run = await runAwaitingApproval(harness, planOf('2'), 'two');
    harness.provider.remove('a');
    expect((await ui.post('approve', digestOf(run))).text).toContain('plan again');
    await expect(ui.post('approve', digestOf(run))).rejects.toMatchObject({ code: 'QUESTION_UNKNOWN' });
    expect(harness.provider.names()).toEqual(['b=1']);
    const { replacedBy = '', expiresAt } = await ui.get('approval', digestOf(run));
    expect(expiresAt).toBeUndefined();
    expect((await ui.get('approval', { digest: replacedBy })).previous).toMatchObject({
      ...digestOf(run),
      comparison: expect.stringContaining('update → create'),
    });
  });
});

describe('receipts', () => {
  test('give each resource a history with its author', async () => {
    const { id } = await harness.release(7, 'one', planOf('1'));
    await harness.release(7, 'two', planOf('2'));
    await harness.close(7, 'two');
    expect([await historyOf('a'), await historyOf('b')]).toEqual([
      ['delete', 'update', 'create'],
      ['delete', 'create'],
    ]);
    expect((await ui.get('receipts', preview)).receipts.map(({ by }) => by)).toEqual(['mona', 'mona', 'mona']);
    expect(await harness.report(id)).toMatchObject({ triggeredBy: 'mona' });
  });

  test('attribute a change made before a replan to the earlier approval', async () => {
    await answer(harness, await runAwaitingApproval(harness, planOf('1')));
    const run = await runAwaitingApproval(harness, planOf('2'), 'two');
    harness.provider.remove('b');
    await answer(harness, await answer(harness, run));
    const { resources, receipts } = await ui.get('receipts', production);
    expect(resources.map(({ line, events }) => [line, events.length, events[0]?.earlierPlans])).toEqual([
      ['a', 2, [digestOf(run).digest]],
      ['b', 2, undefined],
    ]);
    expect(receipts.at(-1)?.approvers).toEqual(['kim (unverified, self)']);
  });

  test('include what a stack changed before it failed', async () => {
    const stacks = createStackHarness({}, 'local');
    await stacks.harness.release(7, 'one', [stackLine('net', { a: '1', b: '1', c: '1' })]);
    stacks.breaksAfter = 2;
    await stacks.harness.release(7, 'two', [stackLine('net', { a: '2', b: '2', c: '2' })]);
    const bodies = stacks.harness.bucket.bodies(latestKey(scopePath({ ...preview, repository: repository.id })));
    const resources = resourceHistories(
      bodies.map((body) => parseReceipt(body.replaceAll('thing.a', String.raw`thing.a[\"x, y\"]`))),
    );
    expect(
      Object.fromEntries(resources.map(({ label, events }) => [label, events.map(({ badge }) => badge.text)])),
    ).toMatchObject({
      'thing.a["x, y"]': ['changed in a failed run', 'create'],
      'thing.b': ['changed in a failed run', 'create'],
      'thing.c': ['create'],
    });
  });

  test('report that the newest receipts were removed, even all of them', async () => {
    const removeAll = harness.bucket.keep();
    await harness.release(7, 'one', planOf('1'));
    const removeNewest = harness.bucket.keep();
    await harness.release(7, 'two', planOf('2'));
    for (const remove of [removeNewest, removeAll]) {
      remove();
      expect((await ui.get('receipts', preview)).broken).toContain('does not include the latest');
    }
  });

  test.each([
    ['altered', (body: string) => body.replace('mona', 'kim')],
    ['truncated', (body: string) => body.slice(0, 20)],
  ])('report a chain with a version that was %s', async (_how, damage) => {
    await harness.release(7, 'one', planOf('1'));
    expect((await ui.get('receipts', preview)).broken).toBeUndefined();
    const key = latestKey(scopePath({ ...preview, repository: repository.id }));
    const { body, etag } = (await harness.bucket.objects.get(key)) ?? expect.fail('no receipt');
    await harness.bucket.objects.put(key, damage(body), { ifMatch: etag });
    expect((await ui.get('receipts', preview)).broken).toMatch(/does not match|not JSON/);
    expect((await ui.get('overview')).scopes).toHaveLength(1);
  });
});

describe('drift', () => {
  const read = { member: 'net', engine: 'terraform', read: 'plan' } as const;
  const recordOf = (index: number, status: 'in-sync' | 'missing') =>
    driftRecord({
      ...read,
      status,
      address: `ip.pool[${index}]`,
      node: `net/ip.pool[${index}]`,
      instanceOf: 'net/ip.pool',
      observedAt: '2026-01-05T09:00:00Z',
    });
  const open = (body: string | Buffer) => ui.post('open-drift', { name: 'drift' }, body);

  test('shows the newest scan, and warns once a later run has finished', async () => {
    await released(harness);
    harness.provider.edit('b', 'edited');
    harness.clock.set(harness.clock.now() + 2 * hour);
    await fire(harness);
    const [{ run, hasDrift } = expect.fail('no scan')] = await ui.get('scans');
    expect(hasDrift).toBe(true);
    expect(await ui.get('drift', { run })).toMatchObject({
      warnings: [],
      blocks: [{ name: 'main/b', read: 'live-read', badge: { text: 'drifted' } }, { name: 'main/a' }],
    });
    await released(harness, 'c2', scanned, 'edited');
    expect((await ui.get('drift', { run })).warnings.join()).toContain('out of date');
  });

  test.each(['utf8', 'utf16le'] as const)('rolls up a %s document by block', async (encoding) => {
    const text = JSON.stringify(readDocument(read, [recordOf(0, 'in-sync'), recordOf(1, 'missing')]));
    expect((await open(Buffer.from(text, encoding))).blocks).toMatchObject([
      { name: 'net/ip.pool', badge: { text: 'missing' }, records: { length: 2 } },
    ]);
  });

  test('does not pass off a truncated stream, a failed read or another file as clean', async () => {
    const [first, second] = [recordOf(0, 'in-sync'), recordOf(1, 'in-sync')];
    const stream = [driftStart(read, [first, second]), driftLine(first)].map(encodeDriftLine).join('');
    expect(await open(stream)).toMatchObject({
      warnings: [expect.stringContaining('ends before')],
      blocks: [{ badge: { text: 'not observed' } }],
    });
    expect((await open(JSON.stringify(failedRead(read, 'command-failed', 'No backend.')))).warnings.join()).toContain(
      'No backend.',
    );
    for (const text of ['', '[]', '{"format_version":"1.2"}'])
      await expect(open(text)).rejects.toMatchObject({ code: 'DRIFT_INPUT_INVALID' });
  });
});

test('the rollback button of a named plan says that it covers only that plan', async () => {
  const { id } = await answer(harness, await runAwaitingApproval(harness, planOf('1'), 'one'));
  const report = await harness.report(id);
  expect(rollbackOffer({ ...report, plan: { ...report.plan, name: 'api' } })?.text).toMatch(
    /^production \(plan api\) returns/,
  );
});

test('a preview’s run cannot be rolled back', async () => {
  const { id: run } = await harness.release(7, 'one', planOf('1'));
  expect((await ui.get('run', { run })).rollback).toBeUndefined();
  await expect(ui.post('rollback', { run })).rejects.toMatchObject({ code: 'USAGE' });
});

test('a rollback’s approval page leads with what goes back', async () => {
  await answer(harness, await runAwaitingApproval(harness, planOf('1'), 'one'));
  const { id } = await answer(harness, await runAwaitingApproval(harness, planOf('2'), 'two'));
  const { run = '' } = await ui.post('rollback', { run: id });
  const { kind, context } = await ui.get('approval', digestOf(await harness.run(run)));
  expect([kind, context[0]]).toEqual(['rollback', expect.stringContaining('Goes back: a.')]);
});
