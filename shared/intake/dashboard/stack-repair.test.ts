import { expect, test } from 'vitest';
import { commitOf, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import { createStackHarness, type StackHarness, stackLine } from '../../../test/support/harness/stacks.ts';
import type { ReadDocument } from '../../drift/format/read-document.ts';
import type { ToolFailure, ToolOutcome } from '../../model/iac/tool-work.ts';
import { always } from '../../ports/table.ts';
import {
  bodyNow,
  boxesNow,
  edited,
  enableDashboard,
  pushed,
  requestsNow,
  rowsNow,
  selecting,
  setPolicy,
} from '../../reporting/dashboard/dashboard.fixture.ts';
import { type Row, rowState } from '../../store/dashboard/row.ts';
import { startScan } from '../../store/scans/start-scan.ts';

const watched = '{drift: {enabled: true}, stacks: {}}';
const plan = (things: object = { a: '1', b: '2' }) => [stackLine('net', things), { id: 'app', things: { x: '1' } }];

let scans = 0;

/** Runs a full scan. */
async function scanned({ harness }: StackHarness): Promise<string> {
  harness.clock.advance(60_000);
  const commit = harness.code.tips.get('main') as string;
  const scan = { by: 'schedule', slot: `stack slot ${++scans}` } as const;
  const id = await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: 'release.plan.yaml' },
    environment: 'staging',
    commit,
    scan,
  });
  await harness.quiet();
  return String(id);
}

async function released(policy = watched): Promise<StackHarness> {
  const self = createStackHarness({}, 'installation');
  enableDashboard(self.harness, policy);
  self.harness.code.people.set('mona', 'write').set('sam', 'read');
  await pushed(self.harness, 'one', plan());
  expect([...self.state().live]).toEqual([
    ['thing.a', '1'],
    ['thing.b', '2'],
  ]);
  return self;
}

const rows = ({ harness }: StackHarness): Record<string, Row> =>
  Object.fromEntries(rowsNow(harness).map((row) => [row.line ?? 'plan', row]));
const states = (self: StackHarness): Record<string, string> =>
  Object.fromEntries(Object.entries(rows(self)).map(([name, row]) => [name, rowState(row)]));
const documents = ({ harness }: StackHarness): ReadDocument[] =>
  harness.bucket
    .keys()
    .filter((key) => key.startsWith('drift/'))
    .map((key) => JSON.parse(harness.bucket.bodies(key).at(-1) ?? '') as ReadDocument);

test('a stack gets its own row with the first release', async () => {
  const self = await released();
  expect(states(self)).toEqual({ plan: 'in-sync', net: 'in-sync' });
  expect(bodyNow(self.harness)).toContain('**stack `net` of `main` in `staging`**');
});

test('a scan finds drift and a repair brings the stack back in sync', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  await scanned(self);
  expect(states(self)).toEqual({ plan: 'in-sync', net: 'drift' });
  expect(rows(self)['net']?.drift).toMatchObject({
    counts: { changed: 1 },
    resources: [{ line: 'net', label: 'thing.a', kind: 'changed' }],
  });
  await edited(self.harness, 'mona', selecting('repair'));
  await self.harness.quiet();
  expect(self.state().live.get('thing.a')).toBe('1');
  expect(states(self)).toEqual({ plan: 'in-sync', net: 'in-sync' });
  expect(rows(self)['net']?.repaired).toMatchObject({ by: 'mona' });
  expect(requestsNow(self.harness)).toMatchObject([{ box: 'repair', line: 'net', state: 'done' }]);
  expect(boxesNow(self.harness).filter(({ checked }) => checked)).toEqual([]);
  expect(bodyNow(self.harness)).toContain('Drift repaired by');

  self.state().live.set('thing.b', 'by hand');
  await scanned(self);
  expect(bodyNow(self.harness)).not.toContain('Drift repaired by');
});

/** Advances the default branch without sending a webhook. */
function merged({ harness }: StackHarness, commit: string, changes: readonly object[], policy = watched): void {
  harness.code.history.push(commitOf(commit));
  harness.code.tips.set('main', commitOf(commit));
  harness.code.commit(commitOf(commit), planPath, planOf(changes, { environments: ['staging'] }));
  setPolicy(harness, policy);
}

test('one checkbox covers the pending changes and drift of a stack', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  merged(self, 'two', plan({ a: '1', b: '3' }));
  await scanned(self);
  expect(states(self)['net']).toBe('pending');
  const { pending, drift } = rows(self)['net'] ?? {};
  expect(pending).toMatchObject({ counts: { update: 1 }, changes: [{ change: { label: 'thing.b' } }] });
  expect(drift).toMatchObject({ resources: [{ label: 'thing.a' }] });
  expect(drift?.digest).toBeUndefined();
  expect(boxesNow(self.harness).map(({ marker }) => [marker.box, marker.line])).toEqual([
    ['rescan', undefined],
    ['apply', 'net'],
  ]);
  expect(bodyNow(self.harness)).toContain('applies the whole stack and repairs 1 drifted resource');
  await edited(self.harness, 'mona', selecting('apply'));
  await self.harness.quiet();
  expect([...self.state().live]).toEqual([
    ['thing.a', '1'],
    ['thing.b', '3'],
  ]);
  expect(states(self)).toEqual({ plan: 'in-sync', net: 'in-sync' });
});

test('requests for a stack and for the other lines do not affect each other', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  self.harness.provider.edit('x', 'by hand');
  await scanned(self);
  expect(states(self)).toEqual({ plan: 'drift', net: 'drift' });
  await edited(self.harness, 'mona', (body) =>
    body.replace(/- \[ \] ([^\r\n]*<!-- lockkeeper:repair [^\r\n]*line="net")/, '- [x] $1'),
  );
  await self.harness.quiet();
  expect([self.state().live.get('thing.a'), self.harness.provider.names()]).toEqual(['1', ['x=by hand']]);
  expect(states(self)).toEqual({ plan: 'drift', net: 'in-sync' });
  await edited(self.harness, 'mona', selecting('repair'));
  await self.harness.quiet();
  expect(self.harness.provider.names()).toEqual(['x=1']);
  expect(states(self)).toEqual({ plan: 'in-sync', net: 'in-sync' });
});

test('a request for a dependent line reads stack outputs without applying the stack', async () => {
  const self = createStackHarness({}, 'installation');
  enableDashboard(self.harness, watched);
  self.harness.code.people.set('mona', 'write').set('sam', 'read');
  const taking = [
    stackLine('net', { a: '1', b: '2' }, { outputs: ['a'] }),
    { id: 'app', things: { x: { from: 'net.a' }, y: '1' } },
  ];
  await pushed(self.harness, 'one', taking);
  self.state().live.set('thing.b', 'by hand');
  self.harness.provider.edit('y', 'by hand');
  await scanned(self);
  expect(states(self)).toEqual({ plan: 'drift', net: 'drift' });
  await edited(self.harness, 'mona', (body) =>
    body.replace(/- \[ \] ([^\r\n]*<!-- lockkeeper:repair (?![^\r\n]*line=)[^\r\n]*)/, '- [x] $1'),
  );
  await self.harness.quiet();
  expect([self.state().live.get('thing.b'), self.harness.provider.names().sort()]).toEqual(['by hand', ['x=1', 'y=1']]);
  expect(states(self)).toEqual({ plan: 'in-sync', net: 'drift' });
  expect(requestsNow(self.harness)).toMatchObject([{ box: 'repair', state: 'done' }]);
});

test('a stale repair changes nothing, refreshes the row and notifies the requester once', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  await scanned(self);
  const before = rows(self)['net']?.drift?.digest;
  self.state().live.set('thing.a', 'by somebody else');
  await edited(self.harness, 'mona', selecting('repair'));
  await self.harness.quiet();
  expect(self.state().live.get('thing.a')).toBe('by somebody else');
  expect(rows(self)['net']?.drift?.digest).toMatch(/^[0-9a-f]{64}$/);
  expect(rows(self)['net']?.drift?.digest).not.toBe(before);
  expect(
    [...self.harness.code.comments.values()].filter(
      (body) => body.includes('@mona') && body.includes('TICK_STALE') && body.includes('**net**'),
    ),
  ).toHaveLength(1);
});

test('a repair succeeds as a no-op if the drift is already gone', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  await scanned(self);
  self.state().live.set('thing.a', '1');
  const jobs = self.jobs().length;
  await edited(self.harness, 'mona', selecting('repair'));
  await self.harness.quiet();
  // The repair's own plan, and then the scan that ends the finding.
  expect(self.jobs().slice(jobs)).toEqual(['plan', 'plan']);
  expect([...self.harness.code.comments.values()].join()).toContain('DRIFT_GONE');
  expect(states(self)['net']).toBe('in-sync');
});

test('a failed drift check fails the requested run without changes', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  await scanned(self);
  self.instead = () => failedPlan();
  await edited(self.harness, 'mona', selecting('repair'));
  await self.harness.quiet();
  expect(self.state().live.get('thing.a')).toBe('by hand');
  expect(requestsNow(self.harness)).toMatchObject([
    { state: 'refused', say: expect.stringMatching(/TOOL_FAILED.*Line net: /) },
  ]);
});

const failedPlan = (more: Partial<ToolFailure> = {}): ToolOutcome => ({
  format: 1,
  toolOutput: 'CANARY in the words of the tool',
  did: 'failed',
  cause: 'plan-failed',
  message: 'The tool’s plan failed.',
  diagnostics: [],
  ...more,
});

test('a scan uses one job, takes no lock or lease, and is not blocked by a held lock (drift-locked)', async () => {
  const self = await released();
  self.lock = { who: 'somebody at a terminal' };
  self.state().live.set('thing.a', 'by hand');
  const jobs = self.harness.runner.began.length;
  await scanned(self);
  const looks = self.harness.runner.began.slice(jobs).map(({ work }) => work);
  expect(looks.map(({ do: doing, lock, drift }) => [doing, lock, drift])).toEqual([['plan', false, true]]);
  expect(states(self)['net']).toBe('drift');
});

test('a failed plan is shown and keeps the earlier findings', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  await scanned(self);
  self.instead = () => failedPlan({ drift: [{ ...recorded, address: 'thing.a' }] });
  await scanned(self);
  expect(states(self)).toEqual({ plan: 'in-sync', net: 'preview-failed' });
  expect(rows(self)['net']?.drift).toMatchObject({ resources: [{ label: 'thing.a' }] });
  self.instead = undefined;
  await scanned(self);
  expect(states(self)['net']).toBe('drift');
  expect(JSON.stringify([...self.harness.memory.items(), documents(self)])).not.toContain('CANARY');
});

const ofStack = { member: 'infra', engine: 'terraform', node: null, observedAt: '2026-01-01T00:00:00Z' } as const;
const recorded = { ...ofStack, read: 'state', status: 'recorded', fellBackFrom: 'plan' } as const;

test.each([
  ['an undeclared part', [{ path: 'policy', part: '5d0c7e1b92af' }], true],
  ['an edit', [{ path: 'name' }], false],
  ['both', [{ path: 'policy', part: '5d0c7e1b92af' }, { path: 'name' }], true],
])('the row and the notice give the next step for %s', async (_what, attributes, hasPart) => {
  const self = await released();
  const drift = [{ ...ofStack, read: 'plan', address: 'thing.a', status: 'drifted', attributes }] as const;
  self.instead = () => ({
    format: 1,
    toolOutput: '',
    did: 'planned',
    plan: { changes: [], drift, outputs: {}, version: '' },
  });
  await scanned(self);
  const [, notice] = [...self.harness.code.comments].find(([place]) => place.includes('lockkeeper drift:')) ?? [];
  expect(states(self)['net']).toBe('drift');
  expect(bodyNow(self.harness).includes('Remove it, import it')).toBe(hasPart);
  expect([notice?.includes('Remove it, import it'), notice?.includes('Undo it by hand')]).toEqual([hasPart, !hasPart]);
  expect(notice).not.toContain('**Repair**');
});

test('an undeclared part outlasts a release without a second notice, until a release finds it gone', async () => {
  const self = await released();
  const { harness } = self;
  const attributes = [{ path: 'policy', part: '5d0c7e1b92af' }];
  const drift = [{ ...ofStack, read: 'plan', address: 'thing.a', status: 'drifted', attributes }] as const;
  const found = { changes: [], drift, outputs: {}, version: '' };
  self.instead = (work) => (work.drift ? { format: 1, toolOutput: '', did: 'planned', plan: found } : undefined);
  await scanned(self);
  const firstSeen = rows(self)['net']?.drift?.resources[0]?.firstSeen;
  harness.clock.advance(60_000);
  await pushed(harness, 'two', plan({ a: '1', b: '3' }));
  expect(self.state().live.get('thing.b')).toBe('3');
  expect(rows(self)['net']?.drift?.resources).toMatchObject([{ label: 'thing.a', firstSeen }]);
  expect(rows(self)['net']?.unsure).toBeUndefined();
  expect(harness.logged.filter(({ level, message }) => level === 'bus' && message === 'drift.found')).toHaveLength(1);
  self.instead = undefined;
  await pushed(harness, 'three', plan());
  expect(states(self)['net']).toBe('in-sync');
});

test('a checkbox of a stack that does not own its objects gets that refusal', async () => {
  const self = await released();
  merged(self, 'two', plan({ a: '1', b: '3' }));
  await scanned(self);
  self.instead = () => failedPlan({ cause: 'owned-by-other' });
  await edited(self.harness, 'mona', selecting('apply'));
  await self.harness.quiet();
  expect(requestsNow(self.harness)).toMatchObject([{ say: expect.stringContaining('OWNED_BY_OTHER_SCOPE') }]);
});

test('resources known only from the state are reported as recorded', async () => {
  const self = await released();
  self.instead = () => failedPlan({ drift: [{ ...recorded, address: 'thing.a' }] });
  await scanned(self);
  expect(
    documents(self)
      .at(-1)
      ?.records.filter(({ member }) => member === 'net'),
  ).toEqual([
    expect.objectContaining({
      engine: 'terraform',
      address: 'thing.a',
      read: 'state',
      status: 'recorded',
      fellBackFrom: 'plan',
      node: 'net/net/thing.a',
    }),
  ]);
});

test('a failed drift check after a successful plan is counted and keeps the row', async () => {
  const self = await released();
  self.instead = () => failedPlan({ planned: { changes: [], drift: [], outputs: {}, version: '' } });
  await scanned(self);
  await scanned(self);
  expect(states(self)['net']).toBe('in-sync');
  expect(rows(self)['net']?.check).toMatchObject({ code: 'TOOL_FAILED', times: 2 });
  expect(bodyNow(self.harness)).toContain('The last 2 drift checks (since');
});

test('the scan document holds the drift records of the tool, grouped by line', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  self.state().live.delete('thing.b');
  await scanned(self);
  const records = documents(self).at(-1)?.records ?? [];
  expect(
    records
      .filter(({ member }) => member === 'net')
      .map(({ engine, address, status, node }) => [engine, address, status, node]),
  ).toEqual([
    ['terraform', 'thing.a', 'drifted', 'net/net/thing.a'],
    ['terraform', 'thing.b', 'missing', 'net/net/thing.b'],
  ]);
});

test('drift is reported once until it changes', async () => {
  const self = await released();
  const news = (): number => [...self.harness.code.comments.values()].filter((body) => body.includes('thing.a')).length;
  self.state().live.set('thing.a', 'by hand');
  await scanned(self);
  expect(news()).toBe(1);
  await scanned(self);
  expect(news()).toBe(1);
  self.state().live.set('thing.a', 'by somebody else');
  await scanned(self);
  expect(news()).toBe(2);
});

test('ignored drift produces no finding, notice or checkbox', async () => {
  const ignoring =
    '{drift: {enabled: true, ignore: [{line: net, resource: thing.a, reason: somebody turns it}]}, stacks: {}}';
  const self = await released(ignoring);
  self.state().live.set('thing.a', 'by hand');
  await scanned(self);
  expect(states(self)['net']).toBe('in-sync');
  expect(boxesNow(self.harness).map(({ marker }) => marker.box)).toEqual(['rescan']);
  expect(documents(self).at(-1)?.counts.drifted).toBe(0);
  self.state().live.set('thing.b', 'by hand');
  await scanned(self);
  expect(rows(self)['net']?.pending).toMatchObject({ changes: [{ change: { label: 'thing.a' } }] });
});

test('a row in sync notes what the configuration ignores, until a scan no longer finds it', async () => {
  const self = await released();
  const setApart = [{ path: 'size', reason: 'ignored', by: 'configuration' }] as const;
  const drift = [...'abcd'].map(
    (name) => ({ ...ofStack, read: 'plan', address: `thing.${name}`, status: 'in-sync', setApart }) as const,
  );
  self.instead = () => ({
    format: 1,
    toolOutput: '',
    did: 'planned',
    plan: { changes: [], drift, outputs: {}, version: '1' },
  });
  await scanned(self);
  expect(states(self)['net']).toBe('in-sync');
  expect(bodyNow(self.harness)).toMatch(
    /ignored by the configuration: `thing.a` \(`size`\), .*, and 1 more resource\./,
  );
  expect(
    documents(self)
      .at(-1)
      ?.records.find(({ address }) => address === 'thing.a'),
  ).toMatchObject({ setApart });
  self.instead = undefined;
  await scanned(self);
  expect(bodyNow(self.harness)).not.toContain('ignored by');
});

test('a scan is discarded if another run overlapped it', async () => {
  const self = await released();
  self.state().live.set('thing.a', 'by hand');
  const { runner } = self.harness;
  const { tool } = runner;
  // Another run starts and finishes between two polls of the tool job.
  runner.tool = async (work, at) => {
    if (at.step > 2) return tool(work, at);
    if (at.step === 1) await leased(self);
    return 'works';
  };
  await scanned(self);
  expect(states(self)['net']).toBe('in-sync');
  runner.tool = tool;
  await scanned(self);
  expect(states(self)['net']).toBe('drift');
});

/** Simulates another run acquiring and releasing the lease. */
async function leased({ harness }: StackHarness): Promise<void> {
  const lease = harness.memory.items().find(({ sk }) => sk === 'LEASE');
  if (!lease) throw new Error('there is no lease');
  await harness.memory.table.write(
    { pk: lease.pk, sk: lease.sk },
    { set: { fence: Number(lease['fence']) + 1 } },
    always,
  );
}

test('removing a stack line deletes its row', async () => {
  const self = await released();
  merged(self, 'two', [{ id: 'app', things: { x: '1' } }]);
  await scanned(self);
  expect(Object.keys(states(self))).toEqual(['plan']);
});

test('no row or drift is stored when scans and the dashboard are off', async () => {
  const self = createStackHarness({}, 'installation');
  setPolicy(self.harness, '{stacks: {}}', '{enabled: false}');
  await pushed(self.harness, 'one', plan());
  self.state().live.set('thing.a', 'by hand');
  await pushed(self.harness, 'two', plan({ a: '1', b: '3' }));
  expect([...self.state().live.values()]).toEqual(['1', '3']);
  expect(self.harness.memory.items().filter(({ sk }) => /^(?:ROW|DRIFT|TICK)#|^SCAN$/.test(sk))).toEqual([]);
  expect(self.jobs()).toEqual(['plan-and-apply', 'plan-and-apply']);
});
