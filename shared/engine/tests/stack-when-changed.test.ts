import { expect, test } from 'vitest';
import { damageCiphertexts } from '../../../test/support/faults/damage.ts';
import { answer, putPolicy, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commitOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import {
  createStackHarness,
  type StackHarness,
  stackLine,
  stacksPolicy,
} from '../../../test/support/harness/stacks.ts';
import type { RunUpdate } from '../../model/run/run-change.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { edited, enableDashboard, pushed, rowsNow, selecting } from '../../reporting/dashboard/dashboard.fixture.ts';
import { startScan } from '../../store/scans/start-scan.ts';
import { deriveCacheKey } from '../stacks/job/cache-key.ts';

type Line = ReturnType<typeof stackLine>;
type Files = Readonly<Record<string, string>>;

const watched = (id: string, things: object = { a: '1', b: '1' }, more: object = {}): Line =>
  stackLine(id, things, { when_changed: true, ...more });
const net = [watched('net')];
let commits = 0;

function commit({ harness }: StackHarness, lines: readonly Line[], files: Files = {}): string {
  const name = `c${++commits}`;
  const roots = Object.fromEntries(lines.map(({ path }) => [`${path}/main.tf`, '']));
  for (const [path, text] of Object.entries({ ...roots, 'README.md': name, ...files }))
    harness.code.commit(commitOf(name), path, text);
  return name;
}

/** The stacks whose tool ran during `action`. */
async function ranIn({ runner, harness }: StackHarness, action: () => Promise<unknown>): Promise<string[]> {
  const before = runner.began.length;
  await action();
  await harness.quiet();
  return runner.began
    .slice(before)
    .map(({ work }) => work.root.path.replace('infra/', ''))
    .sort();
}

const release = (
  self: StackHarness,
  lines: readonly Line[],
  files: Files = {},
  outcome = 'complete',
): Promise<string[]> =>
  ranIn(self, async () =>
    expect(await self.harness.release(7, commit(self, lines, files), lines)).toMatchObject({ outcome }),
  );

async function released(lines: readonly Line[] = net): Promise<StackHarness> {
  const self = createStackHarness();
  self.harness.secrets.set('TOKEN', 'CANARY-one');
  await release(self, lines);
  expect(await release(self, lines)).toEqual([]);
  return self;
}

test('of 20 roots, only those with a changed file, module or variable run', async () => {
  const self = createStackHarness();
  const lines = Array.from({ length: 20 }, (_, index) => watched(`r${index}`));
  const use = 'module "m" { source = "../../module" }';
  const files = { 'infra/r1/main.tf': use, 'infra/r2/main.tf': use, 'module/main.tf': '' };
  expect(await release(self, lines, files)).toHaveLength(20);
  const edits = { ...files, 'module/main.tf': '# new', 'infra/r5/new.tf': '' };
  expect(await release(self, lines.with(9, watched('r9', { a: '2' })), edits)).toEqual(['r1', 'r2', 'r5', 'r9']);
});

test.each([
  { version: '1.12.0' },
  { tool: 'tofu' },
  { outputs: ['a'] },
  { when_changed: false },
  { when_changed: ['../../README.md'] },
])('%j runs the stack', async (more) => {
  expect(await release(await released(), [watched('net', undefined, more)])).toEqual(['net']);
});

test('a rotated secret, a policy variable and an upgraded tool each run the stack', async () => {
  const lines = [watched('net', { a: { secret: 'env://TOKEN' } })];
  const self = await released(lines);
  self.harness.secrets.set('TOKEN', 'CANARY-two');
  expect(await release(self, lines)).toEqual(['net']);
  putPolicy(self.harness, stacksPolicy({ env: { AWS_REGION: 'eu-west-1' } }));
  expect(await release(self, lines)).toEqual(['net']);
  self.runner.tools.installedVersion = async () => 'Terraform v1.15.5';
  expect(await release(self, lines)).toEqual(['net']);
});

test('dependants get the outputs of a skipped stack, and secret ones stay secret', async () => {
  const lines = [watched('net', { a: 'plain', key: { secret: 'env://TOKEN' } }, { outputs: ['a', 'key'] })];
  const self = await released(lines);
  expect(await release(self, [...lines, watched('app', { a: { from: 'net.a' }, key: { from: 'net.key' } })])).toEqual([
    'app',
  ]);
  expect(self.runner.began.at(-1)?.work).toMatchObject({
    variables: { a: 'plain', key: 'CANARY-one' },
    secretVariables: ['key'],
  });
  const { memory, bucket, logged } = self.harness;
  expect(JSON.stringify([memory.items(), bucket.keys().map((key) => bucket.bodies(key)), logged])).not.toContain(
    'CANARY',
  );
});

test('a stack runs after its upstream stack has changed, even in an earlier run', async () => {
  const app = watched('app', undefined, { depends_on: ['net'] });
  const self = await released([...net, app]);
  expect(await release(self, [...net, app], { 'infra/net/main.tf': '# no effect' })).toEqual(['net']);
  await release(self, [watched('net', { a: '2' })]);
  expect(await release(self, [watched('net', { a: '2' }), app])).toEqual(['app']);
});

test.each<[string, Partial<StackHarness>]>([
  ['failed', { breaksAfter: 1 }],
  ['crashed', { instead: () => 'dies' }],
])('nothing is skipped after a %s apply or destroy', async (_, fault) => {
  const self = await released();
  const repaired = { breaksAfter: undefined, instead: undefined };
  await release(Object.assign(self, fault), [watched('net', { a: '2', b: '2' })], {}, 'failed');
  expect(await release(Object.assign(self, repaired), net)).toEqual(['net']);
  await Object.assign(self, fault).harness.close(7, `c${commits}`);
  expect(await release(Object.assign(self, repaired), net)).toEqual(['net']);
  expect([...self.state().live.values()]).toEqual(['1', '1']);
});

test.each([
  ['skipped', false],
  ['approved as unchanged', true],
])('a restored line that could be %s is no longer an orphan', async (_, isGated) => {
  const self = createStackHarness();
  const both = [...net, watched('app', undefined, { when_changed: !isGated })];
  const hasOrphan: boolean[] = [];
  for (const lines of [both, net, both]) {
    const name = commit(self, lines);
    const run = await (isGated ? runAwaitingApproval(self.harness, lines, name) : self.harness.release(7, name, lines));
    expect(run.phase === 'awaiting' ? await answer(self.harness, run) : run).toMatchObject({ outcome: 'complete' });
    hasOrphan.push(
      JSON.stringify(self.harness.memory.items().map((item) => item['entries'])).includes('"orphan":true'),
    );
  }
  expect(hasOrphan).toEqual([false, true, false]);
});

test('a new dependency reaches the ledger, which orders the destroy', async () => {
  const source = watched('net', undefined, { outputs: ['a'] });
  const self = await released([source, watched('app', { a: '1' })]);
  await release(self, [source, watched('app', { a: { from: 'net.a' } })]);
  expect(self.harness.memory.items().find(({ sk }) => sk === 'LEDGER#app')).toMatchObject({ needs: ['net'] });
});

test('--reconcile runs an unchanged stack', async () => {
  const self = await released();
  const reconcile = () =>
    self.harness.command({
      commit: `c${commits}`,
      scope: 'pr-7',
      branch: 'feat-7',
      options: { busy: 'fail', reconcile: true },
    });
  expect(await ranIn(self, reconcile)).toEqual(['net']);
});

test('a pattern that matches nothing turns skipping off, with a warning', async () => {
  const self = await released();
  const lines = [watched('net', undefined, { when_changed: ['../${ctx.env}/*'] })];
  const { id } = await self.harness.release(7, commit(self, lines), lines);
  expect(JSON.stringify((await self.harness.report(id)).warnings)).toContain('`../preview/*` matches no file');
  expect(await release(self, lines)).toEqual(['net']);
});

test('with approvals, only the changed stack runs, and an edit without effect is recorded once', async () => {
  const self = createStackHarness();
  const approve = (a: string, files?: Files): Promise<string[]> =>
    ranIn(self, async () => {
      const lines = [watched('net', undefined, { outputs: ['b'] }), watched('app', { a })];
      const run = await runAwaitingApproval(self.harness, lines, commit(self, lines, files));
      expect(run.phase === 'awaiting' ? await answer(self.harness, run) : run).toMatchObject({ outcome: 'complete' });
    });
  await approve('1');
  expect(new Set(await approve('2'))).toEqual(new Set(['app']));
  const comment = { 'infra/net/main.tf': '# comment' };
  expect(new Set(await approve('2', comment))).toEqual(new Set(['net']));
  expect(await approve('2', comment)).toEqual([]);
});

async function scan({ harness }: StackHarness): Promise<void> {
  harness.clock.advance(60_000);
  await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: planPath },
    environment: 'staging',
    commit: commitOf(`c${commits}`),
    scan: { by: 'schedule', slot: String(commits) },
  });
  await harness.quiet();
}

test('a scan finds drift in a skipped stack, a release leaves the finding, and a repair runs the tool', async () => {
  const self = createStackHarness({}, 'installation');
  const { harness } = self;
  enableDashboard(harness, '{drift: {enabled: true}, stacks: {}}');
  harness.code.people.set('mona', 'write');
  await pushed(harness, commit(self, net), net);
  self.state().live.set('thing.a', 'by hand');
  await scan(self);
  await pushed(harness, commit(self, net), net);
  // The drifted stack is also scanned at the push, and after the release.
  expect(self.jobs()).toEqual(['plan-and-apply', 'plan', 'plan', 'plan']);
  expect(rowsNow(harness).find(({ line }) => line === 'net')?.drift).toMatchObject({ counts: { changed: 1 } });
  expect(harness.memory.items().filter((item) => 'drifted' in item)).toHaveLength(1);
  await scan(self);
  await edited(harness, 'mona', selecting('repair'));
  await harness.quiet();
  expect(self.state().live.get('thing.a')).toBe('1');
});

test('no pull request gets the cache key of production [SEC-117]', async () => {
  const self = createStackHarness();
  const run = await runAwaitingApproval(self.harness, net);
  const { keys, clock } = self.harness.world();
  const keyOf = (more: RunUpdate & { id?: string }): string | undefined =>
    deriveCacheKey(keys.sealing, changedRun(run, more), 'plan', clock.now());
  expect(keyOf({ id: 'later', commit: 'later' })).toBe(self.runner.began[0]?.work.cacheKey);
  expect(keyOf({ request: { purpose: { name: 'merge-preview' }, options: { busy: 'wait' } } })).toBeUndefined();
  const distinct = [
    ...[{}, { scope: 'pr-7' }, { environment: 'preview' }, { repository: { ...repository, id: '2' } }].map(keyOf),
    deriveCacheKey(keys.sealing, run, 'apply', clock.now()),
    deriveCacheKey(keys.sealing, run, 'plan', clock.now() + 7 * 24 * 3_600_000),
  ];
  expect(new Set(distinct).size).toBe(distinct.length);
});

test('a stack whose recorded outputs are damaged runs once', async () => {
  const self = await released();
  await damageCiphertexts(self.harness.memory);
  expect([await release(self, net), await release(self, net)]).toEqual([['net'], []]);
});
