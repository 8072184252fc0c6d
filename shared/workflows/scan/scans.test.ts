import { expect, test, vi } from 'vitest';
import { announced, fire, hour, itemsOf, policyAt, quarter, released, scanItem, scanned, scans } from '../../../test/support/ports/scan-bench.ts';
import { commitOf, openWorkbench, planPath, repository, scopeOf } from '../../../test/support/ports/workbench.ts';
import { ticks } from '../../intake/dashboard/dashboard.fixture.ts';
import type { Row } from '../../store/dashboard/row.ts';
import type { Findings } from '../../store/scans/findings.ts';
import { queueDueScans } from '../../store/scans/queue-due-scans.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { ledgerPrefix, scopePartition } from '../../table/keys.ts';

const found = (bench: ReturnType<typeof openWorkbench>, run: string | undefined): Findings =>
  JSON.parse(bench.bucket.bodies(`runs/${run}/findings.json`).at(-1) as string) as Findings;

test('disabled scans cause no items, messages, requests or output (R2.1, R2.30)', async () => {
  const bench = openWorkbench('deployed');
  const off = { version: 1, events: { push: ['preview'] }, environments: { preview: { http_hosts: [] } } };
  await released(bench, 'c1', off);
  const before = JSON.stringify(bench.memory.items());
  expect(await queueDueScans(bench.world(), bench.clock.now())).toBeUndefined();
  await bench.quiet();
  expect(JSON.stringify(bench.memory.items())).toBe(before);
  expect([...itemsOf(bench, 'SCAN'), ...itemsOf(bench, 'DRIFT#'), ...scans(bench)]).toEqual([]);
  expect(bench.queues.sent.filter(({ message }) => message.format === 6)).toEqual([]);
  expect(bench.memory.items().filter((item) => item['watched'] !== undefined)).toEqual([]);
  expect(bench.bucket.keys().filter((key) => key.startsWith('drift/') || key.endsWith('findings.json'))).toEqual([]);
});

test('the first scan starts at the next poll, then once per interval (R2.3)', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  await fire(bench);
  expect(scans(bench)).toMatchObject([{ outcome: 'complete', kind: 'drift', scope: 'main', environment: 'preview', options: { scan: { by: 'schedule' } } }]);
  for (let look = 1; look <= 8; look += 1) {
    bench.clock.advance(quarter);
    await fire(bench);
  }
  expect(scans(bench)).toHaveLength(3);
});

test('missed intervals produce a single scan (R2.3)', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  await fire(bench);
  const { next } = scanItem(bench) as unknown as { next: string };
  bench.clock.advance(50 * hour + quarter);
  await fire(bench);
  const [, second, ...more] = scans(bench);
  expect(more).toEqual([]);
  expect(second?.options.scan?.slot).toBe(new Date(Date.parse(next) + 49 * hour).toISOString());
});

test('duplicate events and messages start one scan (I10, P6)', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  const at = bench.clock.now();
  await Promise.all([queueDueScans(bench.world(), at), queueDueScans(bench.world(), at)]);
  const messages = bench.queues.waiting();
  await bench.quiet();
  for (const message of messages) bench.queues.deliver(message);
  await bench.quiet();
  expect(messages.length).toBeGreaterThan(1);
  expect(scans(bench)).toHaveLength(1);
  bench.clock.advance(hour);
  await fire(bench);
  const next = scanItem(bench)?.['next'];
  for (const message of messages) bench.queues.deliver(message);
  await bench.quiet();
  expect([scans(bench).length, scanItem(bench)?.['next']]).toEqual([2, next]);
});

test('a message more than one interval late is dropped', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  await queueDueScans(bench.world(), bench.clock.now());
  bench.clock.advance(3 * hour);
  await bench.quiet();
  expect(scans(bench)).toEqual([]);
  expect(Date.parse(String(scanItem(bench)?.['next']))).toBeGreaterThan(bench.clock.now());
  bench.clock.advance(hour);
  await fire(bench);
  expect(scans(bench)).toHaveLength(1);
});

test('a scan takes no lease and changes neither ledger nor provider (I4)', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  bench.provider.edit('a', 'by hand');
  const kept = () =>
    JSON.stringify(
      bench.memory.items().filter(({ pk, sk }) => pk === scopePartition(scopeOf('main')) && (sk.startsWith(ledgerPrefix) || sk === 'LEASE' || sk === 'HEAD')),
    );
  const [before, wrote] = [kept(), bench.provider.writes.length];
  await fire(bench);
  expect(kept()).toBe(before);
  expect(bench.provider.writes).toHaveLength(wrote);
  expect(found(bench, scans(bench)[0]?.id).repair?.lines.map(({ id }) => id)).toEqual(['a']);
});

test('a scan uses only read-only credentials if configured', async () => {
  const bench = openWorkbench('deployed');
  const reading = { enabled: true, schedule: '1h' };
  await released(bench, 'c1', {
    version: 1,
    events: { push: ['preview'] },
    environments: { preview: { drift: reading, read_credentials: { EXAMPLE_TOKEN: 'EXAMPLE_READ_TOKEN' } } },
  });
  bench.secrets.set('EXAMPLE_READ_TOKEN', 'token-that-can-only-read');
  const asked = vi.spyOn(bench.secrets, 'get');
  await fire(bench);
  expect(asked.mock.calls).toEqual([['EXAMPLE_READ_TOKEN']]);
  expect(scans(bench)).toMatchObject([{ outcome: 'complete' }]);
  expect(bench.memory.items().filter(({ sk }) => sk === 'SEALED')).toEqual([]);
});

test('a manual scan reads everything and stores only the run when scans are off (R2.3, R2.4)', async () => {
  const bench = openWorkbench('deployed');
  await released(bench, 'c1', { version: 1, events: { push: ['preview'] } });
  bench.provider.edit('b', 'by hand');
  const asked = {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'preview',
    commit: commitOf('c1'),
    scan: { by: 'person', slot: 'once', person: 'mona' },
  } as const;
  const id = await startScan(bench.world(), asked);
  expect(await startScan(bench.world(), asked)).toBe(id);
  await bench.quiet();
  expect(found(bench, id)).toMatchObject({
    by: 'person',
    lines: [
      { id: 'a', looked: 'yes' },
      { id: 'b', looked: 'yes' },
    ],
    repair: { lines: [{ id: 'b' }] },
  });
  expect([...itemsOf(bench, 'DRIFT#'), ...itemsOf(bench, 'SCAN')]).toEqual([]);
  expect(announced(bench)).toEqual([]);
});

test('drift that could not be published is published by the next scan', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  bench.provider.edit('a', 'by hand');
  bench.bus.refuses = 100;
  await fire(bench);
  expect(announced(bench)).toEqual([]);
  bench.bus.refuses = 0;
  bench.clock.advance(hour);
  await fire(bench);
  bench.clock.advance(hour);
  await fire(bench);
  expect(announced(bench)).toEqual([scans(bench)[1]?.id]);
});

test.each([
  ['repair', [], true],
  ['apply', ['thing:x'], false],
] as const)('after a dashboard %s the remaining drift is %j', async (box, left, isClean) => {
  const bench = openWorkbench('deployed');
  bench.code.people.set('kim', 'write');
  const things = (y: string) => [{ id: 'a', things: { x: 'one', y } }];
  const push = async (commit: string, y: string) => {
    bench.code.history.push(commitOf(commit));
    policyAt(bench, commit, { ...scanned, dashboard: { enabled: true } });
    await bench.push(commit, things(y));
  };
  await push('c1', 'one');
  await bench.quiet();
  bench.provider.edit('x', 'by hand');
  await push('c2', 'two');
  await bench.quiet();
  await fire(bench);
  expect(itemsOf(bench, 'DRIFT#a')).toMatchObject([{ drifted: [{ key: 'thing:x' }] }]);
  const row = bench.memory.peek(`DASH#${repository.id}`, 'ROW#main#preview') as unknown as Row;
  const shown = box === 'repair' ? row.drift : row.pending;
  await ticks(bench, { box, digest: String(shown?.digest), run: String(shown?.run), environment: 'preview' });
  await bench.quiet();
  expect(bench.provider.names()).toEqual(box === 'repair' ? ['x=one', 'y=one'] : ['x=by hand', 'y=two']);
  const [item] = itemsOf(bench, 'DRIFT#a');
  expect((item?.['drifted'] as { key: string }[] | undefined)?.map(({ key }) => key) ?? []).toEqual(left);
  expect(item?.['cleanAt'] !== undefined).toBe(isClean);
});

test('without Slack, new drift is one dashboard comment with no values (I1)', async () => {
  const bench = openWorkbench('deployed');
  await released(bench, 'c1', { ...scanned, dashboard: { enabled: true } });
  await fire(bench);
  bench.provider.edit('a', 'a-value-by-hand');
  bench.provider.edit('b', 'another-by-hand');
  for (let interval = 0; interval < 3; interval += 1) {
    bench.clock.advance(hour);
    await fire(bench);
  }
  const notices = [...bench.code.comments].filter(([place]) => place.includes('lockkeeper drift:'));
  expect(notices).toHaveLength(1);
  const [[, body = ''] = []] = notices;
  for (const part of [
    'New drift in `preview`: 2 resources',
    'To revert the drift, select **Repair** on the dashboard.',
    'lockkeeper absorb &lt;line&gt; --env preview --branch main',
    'thing a',
    'line `a`',
    '`value`',
    'thing b',
  ])
    expect(body).toContain(part);
  expect(body).not.toContain('by-hand');
});

test('with Slack, new drift is one message in the configured channel (I1)', async () => {
  const bench = openWorkbench('deployed');
  const preview = { ...scanned.environments.preview, slack: { channel: bench.slack.state.channels[0]?.id } };
  await released(bench, 'c1', { ...scanned, environments: { preview } });
  bench.provider.edit('a', 'a-value-by-hand');
  await fire(bench);
  bench.clock.advance(hour);
  await fire(bench);
  const posted = bench.slack.cards();
  expect(posted).toHaveLength(1);
  expect(JSON.stringify(posted)).toContain('thing a');
  expect(JSON.stringify(posted)).not.toContain('by-hand');
});

test('disabled notices are neither sent nor left pending', async () => {
  const bench = openWorkbench('deployed');
  await released(bench, 'c1', { ...scanned, environments: { preview: { drift: { enabled: true, schedule: '1h', notify: false } } } });
  bench.provider.edit('a', 'by hand');
  await fire(bench);
  expect(announced(bench)).toEqual([]);
  expect(itemsOf(bench, 'DRIFT#a')).toMatchObject([{ told: [expect.any(String)] }]);
});

test('an older scan that finishes late has no effect', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  const asked = (slot: string) =>
    ({ repository, plan: { name: 'main', path: planPath }, environment: 'preview', commit: commitOf('c1'), scan: { by: 'person', slot } }) as const;
  await startScan(bench.world(), asked('older'));
  bench.clock.advance(1_000);
  const waiting = bench.queues.waiting().map(() => bench.queues.takeAt(0));
  bench.provider.edit('a', 'by hand');
  await startScan(bench.world(), asked('newer'));
  await bench.quiet();
  bench.provider.edit('a', 'one');
  for (const message of waiting) if (message) bench.queues.deliver(message);
  await bench.quiet();
  expect(itemsOf(bench, 'DRIFT#a')).toMatchObject([{ run: scans(bench)[1]?.id, drifted: [{ key: 'thing:a' }] }]);
  expect(found(bench, scans(bench)[0]?.id).lines[0]).toMatchObject({ looked: 'busy', resources: [{ key: 'thing:a', drifted: 'changed' }] });
});

test('only a full scan forgets drift of removed lines', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  await fire(bench);
  expect(itemsOf(bench, 'DRIFT#').map(({ sk }) => sk)).toEqual(['DRIFT#a', 'DRIFT#b']);
  policyAt(bench, 'c2');
  bench.code.history.push(commitOf('c2'));
  await bench.push('c2', [{ id: 'a', things: { a: 'one' } }]);
  await bench.quiet();
  await startScan(bench.world(), {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'preview',
    commit: commitOf('c2'),
    scan: { by: 'push', slot: 'c2', lines: ['a'] },
  });
  await bench.quiet();
  expect(itemsOf(bench, 'DRIFT#')).toHaveLength(2);
  bench.clock.advance(hour);
  await fire(bench);
  expect(itemsOf(bench, 'DRIFT#').map(({ sk }) => sk)).toEqual(['DRIFT#a']);
});

test('overdue scans count towards the alarm after three intervals', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  await fire(bench);
  bench.clock.advance(3 * hour - 60_000);
  expect(await queueDueScans({ ...bench.world(), queues: { ...bench.world().queues, control: async () => undefined } }, bench.clock.now())).toEqual({
    scans: 1,
    scansOverdue: 0,
  });
  bench.clock.advance(quarter);
  expect(await queueDueScans({ ...bench.world(), queues: { ...bench.world().queues, control: async () => undefined } }, bench.clock.now())).toEqual({
    scans: 1,
    scansOverdue: 1,
  });
});

test('an invalid policy starts no scan but keeps the schedule (R2.9)', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  bench.code.commit(commitOf('c1'), 'lockkeeper.yaml', 'version: one');
  await fire(bench);
  expect(scans(bench)).toEqual([]);
  policyAt(bench, 'c1');
  bench.clock.advance(hour);
  await fire(bench);
  expect(scans(bench)).toHaveLength(1);
});

test('a scan stays due while GitHub is unavailable', async () => {
  const bench = openWorkbench('deployed');
  await released(bench);
  bench.code.onAsk = () => {
    throw new Error('GitHub is unavailable');
  };
  await fire(bench);
  expect(scans(bench)).toEqual([]);
  bench.code.onAsk = undefined;
  bench.clock.advance(quarter);
  await fire(bench);
  expect(scans(bench)).toHaveLength(1);
});
