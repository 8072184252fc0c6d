/** The web console in Chromium. */

import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { localTiming } from '../../../infra/constructs/timing.ts';
import { startSim } from '../../../infra/simulator/sim.ts';
import { runAwaitingApproval } from '../../support/harness/approvals.ts';
import { createHarness } from '../../support/harness/harness.ts';
import { reportingRun } from '../../support/harness/progress.ts';
import { auditPage } from '../../support/ui/audit.ts';
import { launchBrowser } from '../../support/ui/browser.ts';
import { serveUi } from '../../support/ui/serve.ts';
import { caller } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { ask, cloud, planOf, removeVariable, variables } from '../production.ts';
import { addressOf } from './ways.ts';

let browser: Browser;
let page: Page;
/** Script errors and policy violations. */
let errors: string[];

beforeAll(async () => {
  browser = await launchBrowser();
});
afterAll(() => browser?.close());
beforeEach(async () => {
  errors = [];
  page = await browser.newPage({ reducedMotion: 'reduce' });
  page.setDefaultTimeout(120_000);
  page.on('pageerror', ({ message }) => errors.push(message));
  page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && errors.push(message.text()));
});
afterEach(async () => {
  await page.close();
  expect(errors).toEqual([]);
});

const see = (text: string): Promise<void> => page.getByText(text).first().waitFor();
const press = (role: 'button' | 'link', name: string): Promise<void> =>
  page.getByRole(role, { name, exact: true }).press('Enter');

const audit = (text: string): Promise<void> => auditPage(page, text);

test('the packaged CLI takes a release from approval to receipt and drift, by keyboard', async () => {
  const me = caller((await packCli(localTiming)).main);
  onTestFinished(me.remove);
  me.plan(planOf('live'));
  const ui = me.start('ui', '--sim', '--json');
  const url = await addressOf(ui);
  // Relative times such as "just now" must stay correct when the browser's clock is wrong.
  await page.clock.setSystemTime(Date.now() - 2 * 86_400_000);
  await page.goto(url);
  await audit('No runs yet');
  expect(page.url()).not.toContain('t=');
  expect(await me.run('ui', '--port', new URL(url).port)).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('EADDRINUSE'),
  });

  const { digest } = await ask(me);
  await page.keyboard.type('ga');
  await press('link', 'Review');
  await audit('No resource is deleted or replaced');
  await page.getByText(/in (24 hours|1 day)/).waitFor();
  expect(await page.getByText(digest).isVisible()).toBe(false);
  await page.getByText('Plan digest and run').press('Enter');
  await see(digest);
  await press('button', 'Approve');
  await audit('You allow 4 changes');
  await press('button', 'Approve plan');
  await see('Your decision was recorded');
  expect(variables(me)).toEqual(['DATABASE_URL', 'PAYMENT', 'MODE']);
  await audit('Result recorded');
  await page.keyboard.type('ga');
  await page.getByRole('region', { name: 'Earlier plans' }).locator(`[href$="${digest}"]`).waitFor();
  await page.keyboard.type('ge');
  await audit('Verified the chain of 1 receipt');

  removeVariable(me, 'MODE');
  await me.run('drift', '--sim', '--env', 'production', '--stream', '-o', 'drift.ndjson');
  await me.run('freeze', 'production', '--sim', '--until', '1d', '--reason', 'Year-end close');
  await page.keyboard.type('go');
  await audit('Year-end close');
  await page.keyboard.type('gd');
  await audit('main/vars');
  await page.getByLabel('Open document or stream').setInputFiles(join(me.folder, 'drift.ndjson'));
  await page.getByRole('region', { name: 'drift.ndjson' }).getByText('1 missing').waitFor();

  ui.child.kill('SIGINT');
  expect(await ui.ended).toMatchObject({ exit: 0 });
  await press('link', 'Runs');
  await see('The console is not responding');
});

test('the packaged CLI rolls a release back from the history, and offers the button no more', async () => {
  const me = caller((await packCli(localTiming)).main);
  onTestFinished(me.remove);
  me.git('checkout', '--quiet', '-B', 'main');
  let run = '';
  for (const mode of ['steady', 'faulty']) {
    me.plan(planOf(mode));
    me.git('add', 'release.plan.yaml');
    me.git(
      '-c',
      'user.name=Ada',
      '-c',
      'user.email=a@example.test',
      'commit',
      '--message',
      `Use the <b>${mode}</b> mode (#7)`,
    );
    const asked = await ask(me);
    await me.run('approve', asked.digest, '--sim');
    run = asked.run.slice(0, 12);
  }
  const ui = me.start('ui', '--sim', '--json');
  onTestFinished(() => void ui.child.kill('SIGINT'));
  await page.goto(await addressOf(ui));
  await see('Use the <b>faulty</b> mode');
  await page.keyboard.type('gh');
  await see('Use the <b>steady</b> mode');
  await press('button', 'Roll back to this');
  await audit('Roll back production?');
  expect(await page.getByRole('dialog').innerText()).toMatch(
    /Takes back\s+Use the <b>faulty.*Returns to\s+Use the <b>steady/s,
  );
  await press('button', 'Start rollback');
  await press('link', 'Review plan');
  await press('button', 'Approve');
  await press('button', 'Approve plan');
  await see('Your decision was recorded');
  expect(cloud(me)).toContain('steady');

  await page.keyboard.type('gh');
  await audit('Taken back by run');
  await page.locator(`[href*="${run}"]`).press('Enter');
  await see('Result recorded');
  expect(await page.getByRole('button', { name: 'Roll back' }).count()).toBe(0);
});

/** The providers outlive the CLI's process, unlike those of `--sim`. */
async function withRealProviders() {
  const me = caller((await packCli(localTiming)).main);
  onTestFinished(me.remove);
  const sim = await startSim();
  onTestFinished(() => sim.stop());
  const secrets = { PAYMENT_DSN: 'a-payment-dsn', NEON_API_KEY: 'a-neon-key', VERCEL_TOKEN: 'a-vercel-token' };
  Object.assign(me.environment, { NEON_API_URL: sim.urls.neon, VERCEL_API_URL: sim.urls.vercel, ...secrets });
  me.plan(planOf('live'));
  return { me, sim };
}

test('a console follows a run in another process, and both say when Ctrl-C interrupts it', async () => {
  const { me, sim } = await withRealProviders();
  const { run } = (await me.json('apply', '--env', 'production')).document;
  sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
  const applying = me.start('ui', '--json');
  await page.goto(await addressOf(applying));
  await press('link', 'Review');
  await press('button', 'Approve');
  await press('button', 'Approve plan');
  await sim.control.untilHeld();

  await page.goto((await addressOf(me.start('ui', '--json'))).replace('#/', `#/runs/${run}`));
  await page.getByRole('region', { name: 'Line db' }).getByText('running', { exact: true }).waitFor();
  applying.child.kill('SIGINT');
  expect((await applying.ended).stderr).toContain(`Stopped waiting for run ${run}`);
  await see('No process is working on this run');
  sim.control.clear();
  sim.control.release();
  await page.getByRole('button', { name: 'Resume', exact: true }).waitFor();
});

test('the console that applies a plan can cancel it', async () => {
  const { me, sim } = await withRealProviders();
  await me.run('apply', '--env', 'production');
  sim.control.rule({ provider: 'neon', on: 'POST /projects/*/branches', hold: true });
  await page.goto(await addressOf(me.start('ui', '--json')));
  await press('link', 'Review');
  await press('button', 'Approve');
  await press('button', 'Approve plan');
  await sim.control.untilHeld();
  await press('button', 'Cancel run');
  await press('button', 'Stop the run');
  await page.getByRole('button', { name: 'Cancel run' }).waitFor({ state: 'detached' });
  sim.control.clear();
  sim.control.release();
  await page.getByRole('button', { name: 'Retry' }).waitFor();
  expect(sim.state().vercel.projects[0]?.variables.map(({ key }) => key)).not.toContain('MODE');
});

test('markup in a plan stays text, and the plan can be rejected [SEC-162]', async () => {
  const harness = createHarness('local');
  const markup = '<img src=x onerror=alert(1)>';
  const run = await runAwaitingApproval(harness, [{ id: 'a', things: { [markup]: markup } }]);
  await page.goto((await serveUi(harness)).url);
  await press('link', 'Review');
  await see(`"${markup}"`);
  expect(await page.locator('main img').count()).toBe(0);
  await press('button', 'Reject');
  await press('button', 'Reject plan');
  await see('Your decision was recorded');
  expect([(await harness.run(run.id)).outcome, harness.provider.names()]).toEqual(['rejected', []]);
});

test('a missing token or run is explained, and the chosen theme is kept', async () => {
  const { origin, url } = await serveUi(createHarness('local'));
  await page.goto(origin);
  await audit('The access token is missing');
  await page.getByLabel('Theme').selectOption('light');
  await page.goto(url.replace('#/', '#/runs/abc'));
  await see('Run "abc" was not found');
  expect(await page.evaluate('getComputedStyle(document.body).colorScheme')).toBe('light');
});

test('a run of 1,000 lines opens at a linked line, updates live and can be filtered', async () => {
  const harness = createHarness('local');
  const lines = Array.from({ length: 1000 }, (_, at) => ({
    id: `l${at}`,
    things: { [`t${at}`]: '1' },
    depends_on: at === 0 ? [] : [`l${at >> 2}`],
  }));
  harness.pull(7, 'one', lines);
  const id = await harness.command({ commit: 'one' });
  const step = (): Promise<void> => harness.deliver(harness.queues.takeAt(0) ?? expect.fail('no message is due'));
  while ((await harness.run(id)).phase !== 'applying') await step();
  await page.goto(`${(await serveUi(harness)).url.replace('#/', `#/runs/${id}`)}&line=l900`);
  await see('The 60 nearest to l900, of 1,000 lines');
  await see('999 queued');
  await step();
  await see('1 applied');
  await page.keyboard.type('/l777');
  await see('999 hidden by the filter');
  await page.getByRole('region', { name: 'Lines', exact: true }).getByRole('link').press('Enter');
  await see('Line l777');
  expect(await page.locator('.node').count()).toBe(60);
  expect([await page.locator('.run-map a').count(), await page.locator('.run-map .good').count()]).toEqual([1000, 1]);
  await page.getByTitle('l999: queued').click();
  await press('link', 'l249');
  await see('Line l249');
});

test('a running line shows its progress, follows its output unless that is being read, and a failed one opens at its error', async () => {
  const { harness, id, report, wait, crash } = await reportingRun('stack');
  const rows = Array.from({ length: 200 }, (_, at) => `module.net.aws_subnet.private[${at}]: create done\n`).join('');
  const addresses = ['module.database.aws_rds_cluster_instance.replicas["eu-central-1-read-only-reporting"]'];
  await report(rows, { done: 3, total: 12, active: 2, addresses });
  await page.goto((await serveUi(harness)).url.replace('#/', `#/runs/${id}`));
  await see('private[199]');
  await audit('3 of 12 resources done');
  const isAtEnd = () =>
    page
      .locator('.output-end')
      .evaluate((box) => box.scrollTop > 0 && box.scrollHeight - box.scrollTop - box.clientHeight < 2);
  await report(`${rows}Error: relation "users" does not exist\n`);
  await see('relation "users"');
  expect(await isAtEnd()).toBe(true);

  // The job reports only its last part, so a row that is being read would slide away.
  await page.getByText('private[150]').evaluate((row) => {
    row.scrollIntoView();
    row.ownerDocument.getSelection()?.selectAllChildren(row);
  });
  const reading = () => page.evaluate('[document.querySelector(".output-end").scrollTop, String(getSelection())]');
  const before = await reading();
  await report(`${rows.replaceAll('private', 'public')}Error: relation "users" does not exist\n`);
  await see('The output is paused while you read');
  expect([await reading(), before]).toEqual([before, [expect.any(Number), expect.stringContaining('private[150]')]]);
  await press('button', 'Show new output');
  await see('public[199]');

  crash();
  await wait(60_000);
  await page.getByRole('region', { name: 'Running' }).waitFor({ state: 'detached' });
  await audit('relation "users"');
  expect(await isAtEnd()).toBe(true);

  const refusal = { code: 'FORBIDDEN', message: 'Tool output needs push access.' };
  await page.route('**/api/tool-output?*', (route) => route.fulfill({ status: 403, json: refusal }));
  await page.reload();
  await page.getByRole('region', { name: 'Line slow' }).getByText(refusal.message).waitFor();
});
