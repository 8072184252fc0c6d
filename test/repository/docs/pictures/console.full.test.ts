/** Plays a shop's day on an installation, and compares two pages of its console with the text that was pictured. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { advanceClock } from '../../../../infra/local/process/clock.ts';
import { planOf } from '../../../e2e/harness/actions.ts';
import { openEmulatorHarness } from '../../../e2e/harness/harness.ts';
import { hastyJob } from '../../../e2e/harness/hasty-job.ts';
import { click, hostedTeam } from '../../../e2e/ui/hosted-team.ts';
import { launchBrowser } from '../../../support/ui/browser.ts';
import { root } from '../fences.ts';
import { normalize } from '../transcript.ts';

const pictured = new URL('./pictured-console.txt', import.meta.url);
const hour = 3_600_000;

const both = { approval_channels: ['console'], commands: {} };
const policy = JSON.stringify({
  version: 1,
  events: { push: ['staging', 'production'] },
  environments: {
    staging: both,
    production: { ...both, approvers: [{ github: 'robin' }, { github: 'alex' }], after: { environment: 'staging' } },
  },
});

const planWith = (mode: string, seconds: number) => ({
  'release.plan.yaml': planOf(
    ...[
      `id: try, adapter: vercel, op: env, environments: [staging], branch: '*', values: { CHECKOUT_MODE: ${mode}, CACHE_SECONDS: '${seconds}' }`,
      'id: migrate, adapter: command, op: run, environments: [production], run: [sh, migrate.sh], migrations: migrations',
      `id: checkout, adapter: vercel, op: env, environments: [production], values: { CHECKOUT_MODE: ${mode}, CACHE_SECONDS: '${seconds}' }`,
      'id: release, adapter: vercel, op: promote, environments: [production], depends_on: [migrate]',
    ].map((line) => `  - { ${line} }\n`),
  ).replace('changes:', 'environments: [staging, production]\nchanges:'),
});

test('the pictures show the real cards and approval page', async () => {
  const [browser, toolProgram] = await Promise.all([launchBrowser(), hastyJob()]);
  const harness = await openEmulatorHarness({ console: true, toolProgram, toolPath: String(process.env['PATH']) });
  onTestFinished(async () => void (await Promise.all([browser.close(), harness.stop()])));
  harness.sim.control.set({ vercel: { outcome: 'READY', outcomeMs: 0 } });
  harness.sim.control.edit('vercel.project', { autoAssignCustomDomains: false });
  const team = hostedTeam(harness, browser);
  const first = { 'lockkeeper.yaml': policy, 'migrate.sh': '', 'migrations/001_orders.sql': 'SELECT 1;\n' };
  await team.approve(await team.merge('Add product search', { ...first, ...planWith('classic', 300) }));
  await team.approve(await team.merge('Shorten the cache lifetime', planWith('classic', 60)));
  advanceClock(3 * hour);
  await team.merge('Replace coupons with express checkout', {
    ...planWith('express', 60),
    'migrations/002_drop_coupons.sql': 'ALTER TABLE orders DROP COLUMN coupon_code;\n',
  });
  advanceClock(hour);

  const page = await team.visit('robin', '');
  const texts: string[] = [];
  async function photograph(name: string, selector: string): Promise<void> {
    const { y = 0, height = 0 } = (await page.locator(selector).boundingBox()) ?? {};
    texts.push(await page.locator(selector).innerText());
    const clip = { x: 0, y: 0, width: 1100, height: y + height + 10 };
    if (process.env['UPDATE_PICTURES']) await page.screenshot({ path: join(root, 'docs/pictures', name), clip });
  }
  await page.setViewportSize({ width: 1100, height: 900 });
  await photograph('environments.png', '.environments');
  await click(page, 'Review', 'link');
  await page.locator('.file').waitFor();
  await page.mouse.move(0, 0);
  await photograph('approval.png', 'section:has(.changes)');

  const text = `${normalize(texts.join('\n\n'))}\n`;
  if (process.env['UPDATE_PICTURES']) writeFileSync(pictured, text);
  expect(text, 'To refresh the pictures, run npm run pictures').toBe(readFileSync(pictured, 'utf8'));
});
