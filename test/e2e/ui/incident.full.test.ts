/** The person on call and the author, in Chromium, on the emulated installation with two repositories. */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { advanceClock } from '../../../infra/local/process/clock.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { auditPage as audit } from '../../support/ui/audit.ts';
import { launchBrowser } from '../../support/ui/browser.ts';
import { planOf } from '../harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../harness/harness.ts';
import { hastyJob } from '../harness/hasty-job.ts';
import { click, type HostedTeam, hostedTeam } from './hosted-team.ts';

const channels = { approval_channels: ['console'], commands: {} };
const production = { ...channels, approvers: [{ github: 'robin' }, { github: 'alex' }], expires: '1d' };
const policy = JSON.stringify({
  version: 1,
  events: { push: ['staging', 'production'] },
  environments: {
    production: {
      ...production,
      after: { environment: 'staging' },
      drift: { enabled: true, schedule: '6h', show: ['vercel.env#values.MODE'] },
    },
    staging: channels,
  },
});

const planWith = (mode: string, ...more: string[]) => ({
  'release.plan.yaml': planOf(
    `  - { id: early, adapter: vercel, op: env, branch: '*', environments: [staging], values: { MODE: ${mode} } }\n`,
    `  - { id: mode, adapter: vercel, op: env, target: production, environments: [production], values: { MODE: ${mode} } }\n`,
    ...more.map((line) => `  - { ${line}, environments: [production], depends_on: [mode] }\n`),
  ).replace('changes:', 'environments: [staging, production]\nchanges:'),
});

let browser: Browser;
let harness: EmulatorHarness;
let team: HostedTeam;

beforeAll(async () => {
  browser = await launchBrowser();
  const toolProgram = await hastyJob();
  harness = await openEmulatorHarness({
    console: true,
    allows: 'acme/*',
    toolProgram,
    toolPath: String(process.env['PATH']),
  });
  const { control } = harness.sim;
  const state = harness.sim.state();
  const [shop = expect.fail('no repository')] = state.github.repositories;
  const billing = { ...structuredClone(shop), id: demo.repositoryId + 1, name: 'billing' };
  control.reset({ ...state, github: { ...state.github, repositories: [shop, billing] } });
  control.set({ vercel: { outcome: 'READY', outcomeMs: 0 } });
  control.edit('github.role', { repository: 'acme/storefront', login: 'rae', role: 'read' });
  const calm = hostedTeam(harness, browser, billing.id);
  await calm.approve(
    await calm.merge('Send invoices', {
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production } }),
      'release.plan.yaml': planOf(
        '  - { id: mode, adapter: vercel, op: env, target: production, values: { DUE: "30" } }\n',
      ),
    }),
  );
  team = hostedTeam(harness, browser);
  await team.approve(await team.merge('Start steady', { 'lockkeeper.yaml': policy, ...planWith('steady') }));
  await team.approve(await team.merge('Try the fast mode', planWith('fast')));
});
afterAll(async () => {
  await browser?.close();
  await harness?.stop();
  expect(team.errors).toEqual([]);
});

const mode = (): string | undefined =>
  harness.sim
    .state()
    .vercel.projects[0]?.variables.find(({ key, target }) => key === 'MODE' && target.includes('production'))?.value;

const textOf = async (page: Page, selector: string): Promise<string[]> =>
  (await page.locator(selector).allInnerTexts()).map((text) => text.replaceAll(/\s+/g, ' ').trim());

const buttonsOf = (page: Page): Promise<string[]> => textOf(page, 'main button:not([aria-label], [aria-pressed])');

/** Presses a button and the one of its dialog, and waits for the answer. */
async function confirm(page: Page, button: string, dialog: string): Promise<void> {
  await click(page, button);
  const answered = page.waitForResponse((response) => response.request().method() === 'POST');
  await click(page, dialog);
  expect((await answered).status()).toBe(200);
  await team.settle();
}

async function newestRun() {
  const [run = expect.fail('no run')] = await harness.runs();
  return run;
}

test('each environment is a card, in promotion order, and only those who may roll back get the button', async () => {
  const robin = await team.visit('robin', '');
  await audit(robin, 'Try the fast mode');
  expect(await textOf(robin, '.environment')).toEqual([
    expect.stringMatching(/^staging Up to date Live Try the fast mode by kim .* Roll back to “Start steady”, at once/),
    expect.stringMatching(
      /^production after staging .* Released at .* UTC. Roll back to “Start steady”, after an approval/,
    ),
  ]);
  const rae = await team.visit('rae', '');
  await rae.getByText('rae is not an approver').waitFor();
  expect(await buttonsOf(rae)).toEqual([]);
});

test('drift puts its repository first, and its scan leads to Repair', async () => {
  const first = await team.visit('robin');
  await first.getByText('Send invoices').waitFor();
  expect(await textOf(first, '.rows > li > .inline > a')).toEqual(['acme/billing', 'acme/storefront']);
  harness.sim.control.edit('vercel.set', { key: 'MODE', target: 'production', value: 'by hand' });
  advanceClock(7 * 3_600_000);
  await harness.emulator.invoke('schedule', {});
  await team.settle();

  const robin = await team.visit('robin');
  await audit(robin, '1 resource changed outside Lockkeeper');
  expect(await textOf(robin, '.rows > li > .inline > a')).toEqual(['acme/storefront', 'acme/billing']);
  await click(robin, 'Show details', 'link');
  await click(robin, 'See the drift', 'link');
  await audit(robin, 'Line mode: 1 resource drifted');
  expect(await textOf(robin, '.drifted .fields')).toEqual(['values.MODE is "by hand", expected "fast"']);
  // An alert links to the scan's run.
  const alerted = await team.visit('robin', robin.url().split('#/')[1]?.replace('drift', 'runs'));
  await confirm(alerted, 'Repair', 'Start repair');
  await team.approve((await newestRun()).commit, 'alex');
  expect(mode()).toBe('fast');
});

test('a failed run opens at its line, and leads to the plan that its Retry has made', async () => {
  const failing = "id: warm-up, adapter: command, op: run, run: 'echo the cache is down; exit 3'";
  const failed = await team.approve(await team.merge('Warm the cache up', planWith('fast', failing)));
  const robin = await team.visit('robin', '');
  await audit(robin, 'Warm the cache up');
  await click(robin, 'See the error', 'link');
  await robin.getByRole('region', { name: 'Output of warm-up' }).getByText('the cache is down').last().waitFor();
  expect((await robin.locator('main').innerText()).match(/\d:\d\d(:\d\d)? (?!UTC)/g)).toBeNull();
  await confirm(robin, 'Retry', 'Start the run');
  expect(await newestRun()).toMatchObject({ commit: failed.commit, phase: 'awaiting' });

  const again = await team.visit('robin', `runs/${failed.id}`);
  await click(again, 'Open the newer plan', 'link');
  await again.getByText('started the run, and may not approve it').waitFor();
  expect(await buttonsOf(again)).not.toContain('Approve');
  await confirm(robin, 'Cancel run', 'Stop the run');
  expect((await newestRun()).outcome).toBe('cancelled');
});

test('an expired request can be requested again, and a manual step confirmed', async () => {
  const step = 'id: dns, adapter: manual, op: step, title: Point the domain, instructions: Add the record.';
  const commit = await team.merge('Move to the new domain', planWith('moved', step));
  const { approval } = await team.runOf(commit);
  advanceClock(25 * 3_600_000);
  await harness.emulator.invoke('schedule', {});
  await team.settle();
  const robin = await team.visit('robin', `approvals/${approval.request?.digest}`);
  await audit(robin, 'expired');
  await robin.getByText('line dns, after mode').waitFor();
  await click(robin, 'Request again');
  await robin.getByText('until somebody else approves its plan').waitFor();
  await click(robin, 'Close');
  await confirm(robin, 'Request again', 'Plan again');
  await team.approve(commit, 'alex');
  await audit(robin, 'Add the record.');
  await confirm(robin, 'Confirm step', 'It is done');
  expect([(await team.runOf(commit)).outcome, mode()]).toEqual(['complete', 'moved']);
});

test('runs are found by subject, branch and author', async () => {
  const found = async (q: string) =>
    new Set((await (await team.as('rae')).get('runs', { q })).body.map(({ named }) => named.subject));
  const { control } = harness.sim;
  const at = { repository: 'acme/storefront', branch: 'fix/cart', author: 'alex' };
  const lines = `  - { id: db, adapter: neon, op: branch, environments: [preview] }\n`;
  control.edit('github.push', { ...at, files: { 'release.plan.yaml': planOf(lines) } });
  const { number } = control.edit('github.open', { ...at, title: 'Keep the basket' });
  const opened = control.webhook('pull_request.opened', { repository: at.repository, number });
  await control.deliver(harness.webhookUrl, opened, harness.webhookSecret);
  await team.settle();
  for (const q of ['basket', 'fix/cart', 'alex']) expect([...(await found(q))], q).toEqual(['Keep the basket']);

  const rae = await team.visit('rae', 'runs');
  await rae.getByPlaceholder('Find by subject').fill('fast mode');
  await rae.getByText('Keep the basket').waitFor({ state: 'detached' });
  await audit(rae, 'Try the fast mode');
});
