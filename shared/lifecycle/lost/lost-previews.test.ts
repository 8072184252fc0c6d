import { afterAll, beforeAll, expect, test } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { type ClockedCloud, openCloud } from '../../../test/support/harness/cloud.ts';
import { createCloudHarness } from '../../../test/support/harness/cloud-harness.ts';
import { ownerMark } from '../../engine/inspect/ownership/owner-mark.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

/** An installation whose backup is from before its second pull request. */
async function afterBackup(params: object = {}) {
  const harness = createCloudHarness(cloud);
  const { control } = harness.sim;
  function push(branch: string, given: object): void {
    const changes = [{ id: 'db', adapter: 'neon', op: 'branch', environments: ['preview'], ...given }];
    const plan = JSON.stringify({ version: 1, providers: { neon: { project: demo.neonProject } }, changes });
    control.edit('github.push', { branch, files: { 'release.plan.yaml': plan } });
  }
  push('main', {});
  async function open(branch: string, given: object = {}): Promise<number> {
    push(branch, given);
    const { number } = control.edit('github.open', { branch });
    await harness.webhook(control.webhook('pull_request.opened', { number }));
    await harness.quiet();
    return number;
  }
  await open('earlier');
  const [restoreTable, restoreBucket] = [harness.memory.keep(), harness.bucket.keep()];
  const number = await open('later', params);
  const names = (): string[] => harness.sim.state().neon.projects[0]?.branches.map(({ name }) => name) ?? [];
  return {
    ...{ harness, control, number, restoreTable, restoreBucket, names, open },
    previews: () => names().filter((name) => name.includes('pr-')).length,
    async night(): Promise<string[]> {
      const from = harness.log.length;
      harness.clock.advance(24 * 3_600_000);
      await harness.night();
      const lines = harness.log.slice(from).filter((line) => line.includes('preview is not in the state'));
      return lines.map((line) => JSON.parse(line).reason);
    },
  };
}

test('the mark’s format is fixed', () => {
  const at = { repository: '42', plan: 'main', environment: 'preview', scope: 'pr-7' };
  expect(ownerMark(at, 'topic', 'branch:a')).toBe('pr-7.4885f7f37d24b933476658cfec62084a.23d611a6f6f8');
});

test('a preview that the table lacks is recovered from its receipt and removed, once it is closed', async () => {
  const { harness, control, number, restoreTable, night, previews } = await afterBackup();
  restoreTable();
  control.edit('github.push', { branch: 'later', files: { 'more.txt': '' } });
  await harness.webhook(control.webhook('pull_request.synchronize', { number, before: demo.mainCommit }));
  await harness.quiet();
  expect([await night(), previews()]).toEqual([['recoverable'], 2]);
  control.edit('github.close', { number });
  expect([await night(), await night(), previews()]).toEqual([['recoverable'], [], 1]);
});

test.each([{}, { schema_only: true }])(
  'without a receipt, only a closed preview with our mark goes: %j',
  async (params) => {
    const { harness, control, number, restoreTable, restoreBucket, night, previews } = await afterBackup(params);
    restoreTable();
    restoreBucket();
    expect([await night(), previews()]).toEqual([['active'], 2]);
    control.edit('github.close', { number });
    expect([await night(), await night(), previews()]).toEqual([['lost'], [], 1]);
    expect(harness.log.join()).not.toContain(harness.secrets.get('preview/NEON_API_KEY'));
  },
);

test('a lost branch with a name that any scope could declare stays', async () => {
  const { control, number, restoreTable, restoreBucket, night, names } = await afterBackup({ name: 'reports' });
  restoreTable();
  restoreBucket();
  control.edit('github.close', { number });
  expect(await night()).toEqual(['shared']);
  expect(names()).toContain('reports');
});

test('a lost branch stays once another scope has adopted it, also after that scope is gone', async () => {
  const { control, number, restoreTable, restoreBucket, night, names, open } = await afterBackup();
  restoreTable();
  restoreBucket();
  const name = `lockkeeper/preview/pr-${number}`;
  control.edit('github.close', { number: await open('adopter', { name }) });
  control.edit('github.close', { number });
  await night();
  expect(await night()).toEqual(['released']);
  expect(names()).toContain(name);
});
