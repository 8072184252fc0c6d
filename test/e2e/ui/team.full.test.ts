/** A team with only GitHub logins, in Chromium, against the emulator with its roles enforced and a real database. */

import pg from 'pg';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { advanceClock } from '../../../infra/local/process/clock.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { entryFor, hookSecrets } from '../../support/harness/notifications.ts';
import { lacksPostgres, type PostgresSim, startPostgresSim } from '../../support/postgres/neon.ts';
import { type Receiver, startReceiver } from '../../support/receiver.ts';
import { auditPage as audit } from '../../support/ui/audit.ts';
import { launchBrowser } from '../../support/ui/browser.ts';
import { deliverPull, deliverPush, openPull, type Pull, planOf, pushTo, stateOf } from '../harness/actions.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../harness/harness.ts';
import { hastyJob } from '../harness/hasty-job.ts';
import { expectNoSecretAnywhere } from '../harness/invariants.ts';
import { click } from './hosted-team.ts';

const policy = {
  version: 1,
  notify: [entryFor('webhook')],
  environments: {
    preview: { commands: {} },
    production: { commands: {}, approvers: [{ github: 'robin' }, { github: 'alex' }], approval_channels: ['console'] },
  },
};
const migrate = (environment: string, url: string): string =>
  `  - { id: migrate-${environment}, adapter: command, op: run, environments: [${environment}], run: 'psql -v ON_ERROR_STOP=1 "$URL" -f schema.sql', env: { URL: ${url} } }\n`;
const planWith = (mode: string): string =>
  planOf(
    '  - { id: db, adapter: neon, op: branch, name: orders, environments: [preview] }\n',
    migrate('preview', '{ from: db.direct_connection_string }'),
    migrate('production', "{ secret: 'env://DATABASE_URL' }"),
    `  - { id: mode, adapter: vercel, op: env, target: production, environments: [production], values: { MODE: ${mode} } }\n`,
  );
const schema = (type: string) => ({ 'schema.sql': `CREATE TABLE IF NOT EXISTS orders (total ${type});\n` });

describe.skipIf(lacksPostgres('the console’s story'))('a team with only GitHub logins', () => {
  let browser: Browser;
  let sim: PostgresSim;
  let harness: EmulatorHarness;
  let receiver: Receiver;
  let pull: Pull;
  let link: string;
  /** Script errors and policy violations. */
  const errors: string[] = [];

  beforeAll(async () => {
    [browser, sim, receiver] = await Promise.all([launchBrowser(), startPostgresSim(), startReceiver()]);
    const secrets = Object.entries({ ...hookSecrets(), DATABASE_URL: sim.urlOf('main') });
    harness = await openEmulatorHarness({
      sim,
      console: true,
      environment: { NOTIFY_API_URL: receiver.url },
      secrets: Object.fromEntries(secrets.map(([name, value]) => [`lockkeeper/production/${name}`, value])),
      toolProgram: await hastyJob(),
      toolPath: String(process.env['PATH']),
    });
    sim.control.edit('github.role', { login: 'rae', role: 'read' });
    sim.control.edit('github.visibility', { private: false });
    sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': JSON.stringify(policy) } });
    sim.control.edit('github.push', { branch: 'orders', files: schema('moneyy') });
    pull = openPull(harness, 'orders', planWith('steady'));
    await deliverPull(harness, pull, 'opened');
    await harness.emulator.idle();
    const [check] = (await stateOf(harness, pull)).checks;
    expect(check?.conclusion).toBe('failure');
    link = check?.detailsUrl ?? '';
  });
  afterAll(async () => {
    await browser?.close();
    await harness?.stop();
    await sim?.stop();
    await receiver?.close();
    expect(errors).toEqual([]);
  });

  /** Opens the address in a new browser profile on a phone, and signs in at GitHub. */
  async function visit(login: string, address: string, button = 'Authorize'): Promise<Page> {
    const page = await browser.newPage({ reducedMotion: 'reduce', viewport: { width: 390, height: 720 } });
    page.setDefaultTimeout(120_000);
    page.on('pageerror', ({ message }) => errors.push(message));
    page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && errors.push(message.text()));
    await page.goto(address);
    await page.getByLabel('Username').fill(login);
    await click(page, button);
    return page;
  }

  async function merge(number: number): Promise<Run> {
    const { sha, before = '' } = sim.control.edit('github.merge', { number });
    await sim.control.deliver(harness.webhookUrl, sim.control.webhook('push', { before }), harness.webhookSecret);
    return harness.runOf(sha, ({ phase }) => phase === 'awaiting');
  }

  async function approve(page: Page, run: Run): Promise<void> {
    await click(page, 'Approve');
    await click(page, 'Approve plan');
    await page.getByText('was recorded').waitFor();
    expect((await harness.runOf(run.commit, ({ phase }) => phase === 'done')).outcome).toBe('complete');
  }

  const mode = (): string | undefined =>
    sim.state().vercel.projects[0]?.variables.find(({ key }) => key === 'MODE')?.value;

  test('an outsider who follows the link is turned away, and so is someone who cancels', async () => {
    await audit(await visit('octo', link), 'is not a collaborator of any repository');
    const page = await visit('rae', link, 'Cancel');
    await page.getByText('You cancelled the sign-in').waitFor();
    await click(page, 'Sign in with GitHub', 'link');
    await page.getByLabel('Username').waitFor();
  });

  test('a reader sees that the migration failed, but not its output', async () => {
    const page = await visit('rae', link);
    await audit(page, 'Tool output needs push access');
    expect(await page.content()).not.toContain('moneyy');
    await click(page, 'Sign out rae');
    await audit(page, 'You are signed out');
  });

  test('the author reads the database’s error and pushes a fix, and a colleague approves the release, and a receiver gets each event once', async () => {
    const kim = await visit('kim', link);
    await audit(kim, 'type "moneyy" does not exist');
    expect(kim.url()).toBe(link);

    const fixed = pushTo(harness, pull, planWith('steady'), schema('numeric'));
    await deliverPush(harness, fixed, pull.sha);
    await harness.emulator.idle();
    expect((await stateOf(harness, fixed)).checks).toMatchObject([{ conclusion: 'success' }]);
    const release = await merge(pull.number);
    // The first answer is that of the moment after the run began to wait and before its request was stored.
    await kim.route(
      /api\/approval\?/,
      async (route) => {
        const { run: _, expiresAt: __, refusals: ___, ...plan } = await (await route.fetch()).json();
        await route.fulfill({ json: { ...plan, badge: { text: 'closed', tone: 'neutral' } } });
      },
      { times: 1 },
    );
    await kim.goto(`${link.split('#')[0]}#/approvals/${release.approval.request?.digest}`);
    await kim.getByText('This plan is not waiting for approval').waitFor();
    await audit(kim, 'and may not approve it');
    expect(await kim.getByRole('button', { name: 'Approve' }).count()).toBe(0);

    const robin = await visit('robin', String(harness.consoleUrl));
    await audit(robin, 'acme/storefront: Release to production');
    await click(robin, 'Review', 'link');
    await audit(robin, 'One approval applies the changes at once');
    await approve(robin, release);
    const database = new pg.Client(sim.urlOf('main'));
    await database.connect();
    const { rows } = await database.query(
      "SELECT data_type FROM information_schema.columns WHERE column_name = 'total'",
    );
    await database.end();
    expect([rows, mode()]).toEqual([[{ data_type: 'numeric' }], 'steady']);
    await audit(robin, 'Result recorded');
    await harness.emulator.idle({ ignoreDelayed: true });
    expect(receiver.events.map(({ type, data }) => [type, data['environment'], data['status']])).toEqual([
      ['run.settled', 'preview', 'failed'],
      ['run.settled', 'preview', 'complete'],
      ['approval.requested', 'production', undefined],
      ['approval.approved', 'production', undefined],
      ['run.settled', 'production', 'complete'],
    ]);
    expect(receiver.events[0]?.data['url']).toContain(link.split('?')[0]);
  });

  test('approvers roll a release back, lift its hold and set another', async () => {
    const faulty = await merge(openPull(harness, 'faulty', planWith('faulty')).number);
    const robin = await visit('robin', `${link.split('#')[0]}#/approvals/${faulty.approval.request?.digest}`);
    await approve(robin, faulty);
    await click(robin, 'Roll back');
    await click(robin, 'Start rollback');
    await robin.getByText('Nothing goes back until its plan is approved').waitFor();
    await harness.emulator.idle();
    const rollback = (await harness.runs()).find(({ phase }) => phase === 'awaiting') as Run;
    expect(mode()).toBe('faulty');
    const alex = await visit('alex', robin.url());
    await click(alex, 'Review plan', 'link');
    await approve(alex, rollback);
    expect(mode()).toBe('steady');

    await click(alex, 'Overview', 'link');
    await click(alex, 'Lift hold');
    await audit(alex, 'Lift this hold on production?');
    await click(alex, 'Vote to lift');
    await click(alex, 'Hold releases');
    await alex.getByLabel('Reason').fill('errors are up');
    await audit(alex, 'Hold production?');
    await click(alex, 'Set hold');
    await audit(alex, 'production is held');
  });

  test('someone who has just lost access cannot approve the plan on their screen, which then leaves it', async () => {
    const run = await merge(openPull(harness, 'late', planWith('late')).number);
    const robin = await visit('robin', `${link.split('#')[0]}#/approvals/${run.approval.request?.digest}`);
    await click(robin, 'Approve');
    await audit(robin, 'You allow');
    await robin.getByRole('dialog').getByText('errors are up').waitFor();
    sim.control.edit('github.role', { login: 'robin', role: null });
    await click(robin, 'Approve plan');
    await audit(robin, 'Run unavailable');
    await harness.emulator.idle({ ignoreDelayed: true });
    expect([(await harness.runOf(run.commit, () => true)).phase, mode()]).toEqual(['awaiting', 'steady']);
  });

  test('a session that has ended is renewed by a reload, without a question', async () => {
    const kim = await visit('kim', link);
    await kim.getByText('moneyy').first().waitFor();
    advanceClock(3_600_000);
    await kim.reload();
    await kim.getByText('moneyy').first().waitFor();
    await expectNoSecretAnywhere(harness);
  });
});
