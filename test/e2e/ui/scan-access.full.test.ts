/** What a drift scan found needs push access, by every query of an installation's console. */

import { afterAll, beforeAll, expect, test } from 'vitest';
import { repositoryQueries } from '../../../functions/console/queries.ts';
import { advanceClock } from '../../../infra/local/process/clock.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { visitor } from '../../support/ui/visitor.ts';
import { planOf } from '../harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../harness/harness.ts';

const production = {
  approvers: [{ github: 'robin' }, { github: 'rae' }],
  approval_channels: ['console'],
  drift: { enabled: true, schedule: '6h', show: ['vercel.env#values.MODE'] },
};
const files = {
  'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production } }),
  'release.plan.yaml': planOf(
    '  - { id: settings, adapter: vercel, op: env, target: production, environments: [production], values: { MODE: classic } }\n',
  ),
};

let harness: EmulatorHarness;
let release: string;

async function as(login: string) {
  const one = visitor(String(harness.consoleUrl), demo.repositoryId);
  await one.signIn(login);
  return one;
}

async function nextScan(): Promise<string> {
  const before = (await harness.runs({ list: 'scan' })).map(({ id }) => id);
  advanceClock(7 * 3_600_000);
  await harness.emulator.invoke('schedule', {});
  await harness.emulator.idle();
  return (await harness.runs({ list: 'scan' })).find(({ id }) => !before.includes(id))?.id ?? '';
}

/** The names of the queries whose answer holds the canary. */
async function leaks(login: string, run: string): Promise<string[]> {
  const user = await as(login);
  const place = { plan: 'main', environment: 'production', scope: 'main', line: 'settings' };
  const found = new Set<string>();
  for (const name of repositoryQueries.keys()) {
    for (const id of [run, run.slice(0, 12)])
      if (JSON.stringify(await user.get(name as 'run', { ...place, run: id, digest: id })).includes('CANARY'))
        found.add(name);
  }
  return [...found];
}

beforeAll(async () => {
  harness = await openEmulatorHarness({ console: true });
  const { control } = harness.sim;
  control.set({ vercel: { outcome: 'READY', outcomeMs: 0 } });
  for (const login of ['rae', 'rita']) control.edit('github.role', { login, role: 'read' });
  const { sha, before = '' } = control.edit('github.push', { branch: 'main', files });
  await control.deliver(harness.webhookUrl, control.webhook('push', { before }), harness.webhookSecret);
  const { id, approval } = await harness.runOf(sha, ({ phase }) => phase === 'awaiting');
  await (await as('robin')).post('approve', {
    run: id,
    digest: approval.request?.digest ?? '',
    q: String(approval.request?.q),
  });
  release = (await harness.runOf(sha, ({ phase }) => phase === 'done')).id;
  await harness.emulator.idle({ ignoreDelayed: true });
});
afterAll(() => harness?.stop());

test('no query gives a reader a scan’s live values or resources, even if they are an approver [SEC-9841]', async () => {
  harness.sim.control.edit('vercel.set', { key: 'MODE', target: 'production', value: 'CANARY-edited' });
  harness.sim.control.edit('vercel.add', { key: 'CANARY_STRAY', target: 'production', value: 'x' });
  const run = await nextScan();

  expect(await leaks('kim', run)).toEqual(['run', 'drift']);
  for (const login of ['rita', 'rae']) {
    expect(await leaks(login, run)).toEqual([]);
    const reader = await as(login);
    expect(await reader.get('run', { run })).toMatchObject({
      status: 200,
      body: { run, activity: 'ended', lines: [], withheld: expect.stringContaining('push access') },
    });
    expect((await reader.get('tool-output', { run, line: 'settings' })).status).toBe(403);
    expect((await reader.get('scans')).body).toMatchObject([{ run, hasDrift: true }]);
    expect((await reader.get('run', { run: release })).body.lines).toHaveLength(1);
  }
});

test('a reader gets only the code of a scan’s error [SEC-9842]', async () => {
  harness.sim.control.edit('github.push', {
    branch: 'main',
    files: { 'release.plan.yaml': 'version: 1\nCANARY: 1\n' },
  });
  const run = await nextScan();

  expect(await leaks('kim', run)).toContain('run');
  expect(await leaks('rita', run)).toEqual([]);
  expect((await (await as('rita')).get('run', { run })).body.problems).toMatchObject([{ code: 'PLAN_INVALID' }]);
});
