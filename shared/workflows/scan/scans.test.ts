import { expect, test, vi } from 'vitest';
import { commitOf, createHarness, planPath, repository, scopeOf } from '../../../test/support/harness/harness.ts';
import {
  announced,
  fire,
  hour,
  itemsOf,
  policyAt,
  quarter,
  released,
  scanItem,
  scanned,
  scans,
} from '../../../test/support/harness/scans.ts';
import { submitRequest } from '../../intake/dashboard/dashboard.fixture.ts';
import { scanOf } from '../../model/run/purpose/purpose.ts';
import type { Row } from '../../store/dashboard/row.ts';
import type { Findings } from '../../store/scans/findings.ts';
import { queueDueScans } from '../../store/scans/queue-due-scans.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { ledgerPrefix, scopePartition } from '../../table/keys.ts';

const found = (harness: ReturnType<typeof createHarness>, run: string | undefined): Findings =>
  JSON.parse(harness.bucket.bodies(`runs/${run}/findings.json`).at(-1) as string) as Findings;

test('disabled scans cause no items, messages, requests or output', async () => {
  const harness = createHarness('installation');
  const off = { version: 1, events: { push: ['preview'] }, environments: { preview: { http_hosts: [] } } };
  await released(harness, 'c1', off);
  const before = JSON.stringify(harness.memory.items());
  expect(await queueDueScans(harness.world(), harness.clock.now())).toBeUndefined();
  await harness.quiet();
  expect(JSON.stringify(harness.memory.items())).toBe(before);
  expect([...itemsOf(harness, 'SCAN'), ...itemsOf(harness, 'DRIFT#'), ...scans(harness)]).toEqual([]);
  expect(harness.queues.sent.filter(({ message }) => message.format === 6)).toEqual([]);
  expect(harness.memory.items().filter((item) => item['watched'] !== undefined)).toEqual([]);
  expect(harness.bucket.keys().filter((key) => key.startsWith('drift/') || key.endsWith('findings.json'))).toEqual([]);
});

test('the first scan starts at the next poll, then once per interval', async () => {
  const harness = createHarness('installation');
  await released(harness);
  await fire(harness);
  expect(scans(harness)).toMatchObject([
    {
      outcome: 'complete',
      kind: 'drift',
      scope: 'main',
      environment: 'preview',
      request: { purpose: { scan: { by: 'schedule' } } },
    },
  ]);
  for (let look = 1; look <= 8; look += 1) {
    harness.clock.advance(quarter);
    await fire(harness);
  }
  expect(scans(harness)).toHaveLength(3);
});

test('missed intervals produce a single scan', async () => {
  const harness = createHarness('installation');
  await released(harness);
  await fire(harness);
  const { next } = scanItem(harness) as unknown as { next: string };
  harness.clock.advance(50 * hour + quarter);
  await fire(harness);
  const [, second, ...more] = scans(harness);
  expect(more).toEqual([]);
  expect(second && scanOf(second)?.slot).toBe(new Date(Date.parse(next) + 49 * hour).toISOString());
});

test('duplicate events and messages start one scan (I10, P6)', async () => {
  const harness = createHarness('installation');
  await released(harness);
  const at = harness.clock.now();
  await Promise.all([queueDueScans(harness.world(), at), queueDueScans(harness.world(), at)]);
  const messages = harness.queues.waiting();
  await harness.quiet();
  for (const message of messages) harness.queues.deliver(message);
  await harness.quiet();
  expect(messages.length).toBeGreaterThan(1);
  expect(scans(harness)).toHaveLength(1);
  harness.clock.advance(hour);
  await fire(harness);
  const next = scanItem(harness)?.['next'];
  for (const message of messages) harness.queues.deliver(message);
  await harness.quiet();
  expect([scans(harness).length, scanItem(harness)?.['next']]).toEqual([2, next]);
});

test('a message more than one interval late is dropped', async () => {
  const harness = createHarness('installation');
  await released(harness);
  await queueDueScans(harness.world(), harness.clock.now());
  harness.clock.advance(3 * hour);
  await harness.quiet();
  expect(scans(harness)).toEqual([]);
  expect(Date.parse(String(scanItem(harness)?.['next']))).toBeGreaterThan(harness.clock.now());
  harness.clock.advance(hour);
  await fire(harness);
  expect(scans(harness)).toHaveLength(1);
});

test('a scan takes no lease and changes neither ledger nor provider (I4)', async () => {
  const harness = createHarness('installation');
  await released(harness);
  harness.provider.edit('a', 'by hand');
  const kept = () =>
    JSON.stringify(
      harness.memory
        .items()
        .filter(
          ({ pk, sk }) =>
            pk === scopePartition(scopeOf('main')) && (sk.startsWith(ledgerPrefix) || sk === 'LEASE' || sk === 'HEAD'),
        ),
    );
  const [before, wrote] = [kept(), harness.provider.writes.length];
  await fire(harness);
  expect(kept()).toBe(before);
  expect(harness.provider.writes).toHaveLength(wrote);
  expect(found(harness, scans(harness)[0]?.id).repair?.lines.map(({ id }) => id)).toEqual(['a']);
});

test('a scan uses only read-only credentials if configured', async () => {
  const harness = createHarness('installation');
  const reading = { enabled: true, schedule: '1h' };
  await released(harness, 'c1', {
    version: 1,
    events: { push: ['preview'] },
    environments: { preview: { drift: reading, read_credentials: { EXAMPLE_TOKEN: 'EXAMPLE_READ_TOKEN' } } },
  });
  harness.secrets.set('EXAMPLE_READ_TOKEN', 'token-that-can-only-read');
  const asked = vi.spyOn(harness.secrets, 'get');
  await fire(harness);
  expect(asked.mock.calls).toEqual([['EXAMPLE_READ_TOKEN']]);
  expect(scans(harness)).toMatchObject([{ outcome: 'complete' }]);
  expect(harness.memory.items().filter(({ sk }) => sk === 'SEALED')).toEqual([]);
});

test('a manual scan reads everything and notifies nobody when scans are off', async () => {
  const harness = createHarness('installation');
  await released(harness, 'c1', { version: 1, events: { push: ['preview'] } });
  harness.provider.edit('b', 'by hand');
  const asked = {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'preview',
    commit: commitOf('c1'),
    scan: { by: 'person', slot: 'once', person: 'mona' },
  } as const;
  const id = await startScan(harness.world(), asked);
  expect(await startScan(harness.world(), asked)).toBe(id);
  await harness.quiet();
  expect(found(harness, id)).toMatchObject({
    by: 'person',
    lines: [
      { id: 'a', looked: 'yes' },
      { id: 'b', looked: 'yes' },
    ],
    repair: { lines: [{ id: 'b' }] },
  });
  expect(itemsOf(harness, 'DRIFT#')).toMatchObject([
    { line: 'a', unwatched: true, known: { edits: [] } },
    { line: 'b', unwatched: true, known: { edits: [{ label: 'thing b' }] } },
  ]);
  expect(itemsOf(harness, 'SCAN')).toEqual([]);
  expect(announced(harness)).toEqual([]);
});

test('drift that could not be published is published by the next scan', async () => {
  const harness = createHarness('installation');
  await released(harness);
  harness.provider.edit('a', 'by hand');
  harness.bus.refuses = 100;
  await fire(harness);
  expect(announced(harness)).toEqual([]);
  harness.bus.refuses = 0;
  harness.clock.advance(hour);
  await fire(harness);
  harness.clock.advance(hour);
  await fire(harness);
  expect(announced(harness)).toEqual([scans(harness)[1]?.id]);
});

test.each([
  ['repair', [], true],
  ['apply', ['thing:x'], false],
] as const)('after a dashboard %s the remaining drift is %j', async (box, left, isClean) => {
  const harness = createHarness('installation');
  harness.code.people.set('kim', 'write');
  const things = (y: string) => [{ id: 'a', things: { x: 'one', y } }];
  const push = async (commit: string, y: string) => {
    harness.code.history.push(commitOf(commit));
    policyAt(harness, commit, { ...scanned, dashboard: { enabled: true } });
    await harness.push(commit, things(y));
  };
  await push('c1', 'one');
  await harness.quiet();
  harness.provider.edit('x', 'by hand');
  await push('c2', 'two');
  await harness.quiet();
  await fire(harness);
  expect(itemsOf(harness, 'DRIFT#a')).toMatchObject([{ drifted: [{ key: 'thing:x' }] }]);
  const row = harness.memory.peek(`DASH#${repository.id}`, 'ROW#main#preview') as unknown as Row;
  const shown = box === 'repair' ? row.drift : row.pending;
  await submitRequest(harness, { box, digest: String(shown?.digest), run: String(shown?.run), environment: 'preview' });
  await harness.quiet();
  expect(harness.provider.names()).toEqual(box === 'repair' ? ['x=one', 'y=one'] : ['x=by hand', 'y=two']);
  const [item] = itemsOf(harness, 'DRIFT#a');
  expect((item?.['drifted'] as { key: string }[] | undefined)?.map(({ key }) => key) ?? []).toEqual(left);
  expect(item?.['cleanAt'] !== undefined).toBe(isClean);
});

test('without Slack, new drift is one dashboard comment with no values (I1)', async () => {
  const harness = createHarness('installation');
  await released(harness, 'c1', { ...scanned, dashboard: { enabled: true } });
  await fire(harness);
  harness.provider.edit('a', 'a-value-by-hand');
  harness.provider.edit('b', 'another-by-hand');
  for (let interval = 0; interval < 3; interval += 1) {
    harness.clock.advance(hour);
    await fire(harness);
  }
  const notices = [...harness.code.comments].filter(([place]) => place.includes('lockkeeper drift:'));
  expect(notices).toHaveLength(1);
  const [[, body = ''] = []] = notices;
  for (const part of [
    'New drift in `preview`: 2 resources',
    'To revert the drift, select Repair on the dashboard.',
    'lockkeeper drift absorb a --branch main',
    'thing a',
    'line `a`',
    '`value`',
    'thing b',
  ])
    expect(body).toContain(part);
  expect(body).not.toContain('by-hand');
});

test('with Slack, new drift is one message in the configured channel (I1)', async () => {
  const harness = createHarness('installation');
  const preview = { ...scanned.environments.preview, slack: { channel: harness.slack.state.channels[0]?.id } };
  await released(harness, 'c1', { ...scanned, environments: { preview } });
  harness.provider.edit('a', 'a-value-by-hand');
  await fire(harness);
  harness.clock.advance(hour);
  await fire(harness);
  const posted = harness.slack.cards();
  expect(posted).toHaveLength(1);
  expect(JSON.stringify(posted)).toContain('thing a');
  expect(JSON.stringify(posted)).not.toContain('by-hand');
});

test('disabled notices are neither sent nor left pending', async () => {
  const harness = createHarness('installation');
  await released(harness, 'c1', {
    ...scanned,
    environments: { preview: { drift: { enabled: true, schedule: '1h', notify: false } } },
  });
  harness.provider.edit('a', 'by hand');
  await fire(harness);
  expect(announced(harness)).toEqual([]);
  expect(itemsOf(harness, 'DRIFT#a')).toMatchObject([{ told: [expect.any(String)] }]);
});

test('an older scan that finishes late has no effect', async () => {
  const harness = createHarness('installation');
  await released(harness);
  const asked = (slot: string) =>
    ({
      repository,
      plan: { name: 'main', path: planPath },
      environment: 'preview',
      commit: commitOf('c1'),
      scan: { by: 'person', slot },
    }) as const;
  await startScan(harness.world(), asked('older'));
  harness.clock.advance(1_000);
  const waiting = harness.queues.waiting().map(() => harness.queues.takeAt(0));
  harness.provider.edit('a', 'by hand');
  await startScan(harness.world(), asked('newer'));
  await harness.quiet();
  harness.provider.edit('a', 'one');
  for (const message of waiting) if (message) harness.queues.deliver(message);
  await harness.quiet();
  expect(itemsOf(harness, 'DRIFT#a')).toMatchObject([{ run: scans(harness)[1]?.id, drifted: [{ key: 'thing:a' }] }]);
  expect(found(harness, scans(harness)[0]?.id).lines[0]).toMatchObject({
    looked: 'busy',
    resources: [{ key: 'thing:a', drifted: 'changed' }],
  });
});

test('only a full scan forgets drift of removed lines', async () => {
  const harness = createHarness('installation');
  await released(harness);
  await fire(harness);
  expect(itemsOf(harness, 'DRIFT#').map(({ sk }) => sk)).toEqual(['DRIFT#a', 'DRIFT#b']);
  policyAt(harness, 'c2');
  harness.code.history.push(commitOf('c2'));
  await harness.push('c2', [{ id: 'a', things: { a: 'one' } }]);
  await harness.quiet();
  await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'preview',
    commit: commitOf('c2'),
    scan: { by: 'push', slot: 'c2', lines: ['a'] },
  });
  await harness.quiet();
  expect(itemsOf(harness, 'DRIFT#')).toHaveLength(2);
  harness.clock.advance(hour);
  await fire(harness);
  expect(itemsOf(harness, 'DRIFT#').map(({ sk }) => sk)).toEqual(['DRIFT#a']);
});

test('overdue scans count towards the alarm after three intervals', async () => {
  const harness = createHarness('installation');
  await released(harness);
  await fire(harness);
  harness.clock.advance(3 * hour - 60_000);
  expect(
    await queueDueScans(
      { ...harness.world(), queues: { ...harness.world().queues, control: async () => undefined } },
      harness.clock.now(),
    ),
  ).toEqual({
    scans: 1,
    scansOverdue: 0,
  });
  harness.clock.advance(quarter);
  expect(
    await queueDueScans(
      { ...harness.world(), queues: { ...harness.world().queues, control: async () => undefined } },
      harness.clock.now(),
    ),
  ).toEqual({
    scans: 1,
    scansOverdue: 1,
  });
});

test('an invalid policy starts no scan but keeps the schedule', async () => {
  const harness = createHarness('installation');
  await released(harness);
  harness.code.commit(commitOf('c1'), 'lockkeeper.yaml', 'version: one');
  await fire(harness);
  expect(scans(harness)).toEqual([]);
  policyAt(harness, 'c1');
  harness.clock.advance(hour);
  await fire(harness);
  expect(scans(harness)).toHaveLength(1);
});

test('a scan stays due while GitHub is unavailable', async () => {
  const harness = createHarness('installation');
  await released(harness);
  harness.code.onAsk = () => {
    throw new Error('GitHub is unavailable');
  };
  await fire(harness);
  expect(scans(harness)).toEqual([]);
  harness.code.onAsk = undefined;
  harness.clock.advance(quarter);
  await fire(harness);
  expect(scans(harness)).toHaveLength(1);
});

test('a shorter interval counts from the policy change', async () => {
  const harness = createHarness('installation');
  const every = (schedule: string) => ({
    ...scanned,
    environments: { preview: { drift: { enabled: true, schedule } } },
  });
  await released(harness, 'c1', every('24h'));
  await fire(harness);
  await released(harness, 'c2', every('1h'));
  await fire(harness);
  expect(scans(harness)).toHaveLength(1);
  harness.clock.advance(hour);
  await fire(harness);
  expect(scans(harness)).toHaveLength(2);
});

test('a scheduled scan ends early if scans were disabled after it was queued', async () => {
  const harness = createHarness('installation');
  await released(harness);
  const place = { repository, plan: { name: 'main', path: planPath }, environment: 'preview', commit: commitOf('c1') };
  const id = await startScan(harness.world(), { ...place, scan: { by: 'schedule', slot: 'one' } });
  policyAt(harness, 'c1', { ...scanned, environments: {} });
  await harness.quiet();
  expect([(await harness.run(id)).outcome, await harness.lines(id)]).toEqual(['superseded', {}]);
});
