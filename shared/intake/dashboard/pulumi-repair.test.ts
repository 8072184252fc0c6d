import { expect, test } from 'vitest';
import { commitOf, planOf, planPath, repository } from '../../../test/support/harness/harness.ts';
import { createPulumiHarness, type PulumiHarness, pulumiLine } from '../../../test/support/harness/pulumi.ts';
import {
  bodyNow,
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

/** Dashboard tests that use the real Pulumi driver with a fake Pulumi CLI. */

const bucket = (properties: object) => ({ type: 'aws:s3/bucket:Bucket', properties });
const program = {
  resources: { a: bucket({ size: 1 }), b: bucket({ size: 1, password: { 'fn::secret': 'CANARY-secret' } }) },
};

const policyOf = (environment: object): string =>
  `{drift: {enabled: true}, stacks: {env: ${JSON.stringify(environment)}}}`;

let scans = 0;

async function scanned({ harness }: PulumiHarness): Promise<void> {
  harness.clock.advance(60_000);
  const commit = harness.code.tips.get('main') as string;
  const scan = { by: 'schedule', slot: `pulumi slot ${++scans}` } as const;
  await startScan(harness.world(), {
    repository,
    plan: { name: 'main', path: 'release.plan.yaml' },
    environment: 'staging',
    commit,
    scan,
  });
  await harness.quiet();
}

async function released(): Promise<PulumiHarness> {
  const self = createPulumiHarness({}, 'installation');
  enableDashboard(self.harness, policyOf(self.environment));
  self.harness.code.people.set('mona', 'write');
  self.program('one', 'net', program);
  await pushed(self.harness, 'one', [pulumiLine('net')]);
  expect(Object.keys(self.backend().world())).toEqual(['a', 'b']);
  return self;
}

const row = ({ harness }: PulumiHarness): Row | undefined => rowsNow(harness).find(({ line }) => line === 'net');
const state = (self: PulumiHarness): string | undefined => {
  const found = row(self);
  return found && rowState(found);
};

test('a scan finds changed and deleted resources, a repair restores them, and a clean check refreshes nothing', async () => {
  const self = await released();
  await scanned(self);
  expect(state(self)).toBe('in-sync');
  expect(self.calls.some((call) => call.includes('--refresh'))).toBe(false);
  self.edit('a', { size: 7 });
  self.edit('b', undefined);
  await scanned(self);
  expect(state(self)).toBe('drift');
  expect(row(self)?.drift).toMatchObject({ counts: { changed: 1, gone: 1 } });
  await edited(self.harness, 'mona', selecting('repair'));
  await self.harness.quiet();
  expect(requestsNow(self.harness)).toMatchObject([{ box: 'repair', line: 'net', state: 'done' }]);
  expect(self.backend().world()).toMatchObject({ a: { size: 1 }, b: { size: 1 } });
  expect(self.calls.findLast((call) => call.startsWith('up'))).toContain('--refresh');
  expect(state(self)).toBe('in-sync');
  await scanned(self);
  expect(state(self)).toBe('in-sync');
});

test('a repair is refused if the drift changed after the scan', async () => {
  const self = await released();
  self.edit('a', { size: 7 });
  await scanned(self);
  const before = row(self)?.drift?.digest;
  self.edit('a', { size: 9 });
  await edited(self.harness, 'mona', selecting('repair'));
  await self.harness.quiet();
  expect(self.backend().world()).toMatchObject({ a: { size: 9 } });
  expect(state(self)).toBe('drift');
  expect(row(self)?.drift?.digest).not.toBe(before);
});

test('an attribute that drifted and changed in the commit is pending, and one request fixes both', async () => {
  const self = await released();
  self.edit('a', { size: 7 });
  self.edit('b', undefined);
  merged(self, 'two', { resources: { ...program.resources, a: bucket({ size: 2 }) } });
  await scanned(self);
  expect(state(self)).toBe('pending');
  const { pending, drift } = row(self) ?? {};
  expect(pending?.changes.map(({ change }) => change.label)).toEqual(['urn:pulumi:dev::shop::aws:s3/bucket:Bucket::a']);
  expect(drift).toMatchObject({ counts: { gone: 1 } });
  await edited(self.harness, 'mona', selecting('apply'));
  await self.harness.quiet();
  expect(self.backend().world()).toMatchObject({ a: { size: 2 }, b: { size: 1 } });
  expect(state(self)).toBe('in-sync');
});

/** Advances the default branch without sending a webhook. */
function merged({ harness, environment, program: writes }: PulumiHarness, commit: string, written: object): void {
  harness.code.history.push(commitOf(commit));
  harness.code.tips.set('main', commitOf(commit));
  harness.code.commit(commitOf(commit), planPath, planOf([pulumiLine('net')], { environments: ['staging'] }));
  writes(commit, 'net', written);
  setPolicy(harness, policyOf(environment));
}

test('drift in a masked secret is detected without revealing it', async () => {
  const self = await released();
  const { b } = self.backend().world();
  self.edit('b', {
    ...b,
    password: {
      '4dabf18193072939515e22adb298388d': '1b47061264138c4ac30d75fd1eb44270',
      ciphertext: 'v1:22434e4152592d6f7468657222',
    },
  });
  await scanned(self);
  expect(state(self)).toBe('drift');
  expect(row(self)?.drift).toMatchObject({ counts: { changed: 1 } });
  expect(bodyNow(self.harness)).not.toContain('CANARY');
  await edited(self.harness, 'mona', selecting('repair'));
  await self.harness.quiet();
  expect(state(self)).toBe('in-sync');
  expect(self.backend().world()['b']).toEqual(b);
});

test('a read without live state leaves the row unchanged', async () => {
  const self = await released();
  self.edit('a', { size: 7 });
  await scanned(self);
  expect(state(self)).toBe('drift');
  self.mischief({ plays: { refresh: { stdout: '', exit: 0 } } });
  await scanned(self);
  expect(state(self)).toBe('drift');
});
