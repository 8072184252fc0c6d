/** What an approver sees of a request, on the emulated installation with real Terraform and the AWS provider. */

import type { Page } from 'playwright-core';
import { expect, onTestFinished, test } from 'vitest';
import { canaries } from '../../../functions/demo/harness/harness.ts';
import { everyItem } from '../../../functions/demo/harness/stored.ts';
import { missingForRoots } from '../../support/installed-tools.ts';
import { auditPage } from '../../support/ui/audit.ts';
import { launchBrowser } from '../../support/ui/browser.ts';
import { startCloud } from '../aws-drift/repository.ts';
import { openEmulatorHarness } from '../harness/harness.ts';
import { hastyJob } from '../harness/hasty-job.ts';
import { hostedTeam } from './hosted-team.ts';
import { queueSecret, servicesStack } from './services-stack.ts';

const screenHeight = 800;
const production = { approvers: [{ github: 'robin' }], approval_channels: ['console'], commands: {} };

async function openTeam(more: object = {}) {
  const [browser, toolProgram] = await Promise.all([launchBrowser(), hastyJob()]);
  const harness = await openEmulatorHarness({ console: true, toolProgram, toolPath: String(process.env['PATH']) });
  const team = hostedTeam(harness, browser);
  onTestFinished(async () => {
    await Promise.all([browser.close(), harness.stop()]);
    expect(team.errors).toEqual([]);
  });
  const policy = JSON.stringify({ version: 1, environments: { production: { ...production, ...more } } });
  const requestOf = async (commit: string) => `approvals/${(await team.runOf(commit)).approval.request?.digest}`;
  return { harness, team, policy, requestOf };
}

async function expectOnFirstScreen(page: Page, ...texts: string[]): Promise<void> {
  for (const text of texts) {
    const { y = Number.NaN, height = 0 } = (await page.getByText(text).first().boundingBox()) ?? {};
    expect.soft(y + height, text).toBeLessThan(screenHeight);
  }
}

const rowOf = async (page: Page, name: string): Promise<string> =>
  (await page.locator('.change', { hasText: name }).innerText()).replaceAll(/\s+/g, ' ').trim();

test.skipIf(missingForRoots().length > 0)(
  '41 Terraform changes fit three screens, with their values for approvers only [SEC-1088]',
  { timeout: 900_000 },
  async () => {
    const { env, backend } = await startCloud();
    const { team, policy, requestOf } = await openTeam({ stacks: { env } });
    const line = { id: 'services', adapter: 'terraform', op: 'root', path: 'services', environments: ['production'] };
    const first = await team.merge('Manage the services', {
      'lockkeeper.yaml': policy,
      'release.plan.yaml': JSON.stringify({ version: 1, changes: [line] }),
      'services/backend.tf': backend,
      'services/main.tf': servicesStack('before'),
    });
    await team.approve(first);
    const second = await team.merge('Keep logs for 30 days', { 'services/main.tf': servicesStack('after') });

    const robin = await team.visit('robin', await requestOf(second));
    await robin.locator('.change').first().waitFor();
    await expectOnFirstScreen(
      robin,
      ...['Keep logs for 30 days', 'by kim', 'Pull request #', 'Destroys 2 resources', 'aws_s3_bucket.invoices'],
      ...[
        'aws_ecr_repository.api',
        '39 other changes',
        'aws_iam_policy.api (policy)',
        'One approval applies',
        'Reject',
      ],
    );
    expect(await robin.evaluate<number>('document.documentElement.scrollHeight')).toBeLessThan(3 * screenHeight);
    expect(await rowOf(robin, '24 × aws_cloudwatch_log_group')).toMatch(/\["users"\] retention_in_days 7 → 30$/);
    expect(await rowOf(robin, 'aws_iam_policy.api')).toContain('- "s3:GetObject" + "s3:*"');
    expect(await rowOf(robin, 'aws_ecr_repository.api')).toMatch(
      /name "api" → "acme\/api" forces replacement \d+ more/,
    );
    expect(await rowOf(robin, '12 × aws_ssm_parameter')).toContain('["cart"] "https://cart.internal.acme.example"');
    expect(await robin.getByRole('link', { name: 'Compare' }).getAttribute('href')).toMatch(
      new RegExp(`/acme/storefront/compare/${first}\\.\\.\\.${second}$`),
    );
    expect(await robin.content()).not.toContain(queueSecret);
    await auditPage(robin, 'Destroys 2 resources');

    const kim = await team.as('kim');
    const digest = (await requestOf(second)).slice('approvals/'.length);
    const { groups, withheld } = (await kim.get('changes', { digest })).body;
    const large = groups.filter(({ members }) => members.length > 1);
    expect([large.map(({ members, hidden }) => [members.length, hidden]), withheld]).toEqual([
      [
        [24, undefined],
        [12, 'differ'],
      ],
      expect.stringContaining('only for the approvers of production'),
    ]);
    expect(kim.received.join()).not.toMatch(/s3:GetObject|acme\/api|internal\.acme|CANARY/);
  },
);

test('a migration shows its new files, masked, to those who may read the complete diff [SEC-1089]', async () => {
  const { harness, team, policy, requestOf } = await openTeam();
  const env = { KEY: { secret: 'env://STRIPE_KEY' } };
  const line = { id: 'migrate', adapter: 'command', op: 'run', run: 'true', migrations: 'sql', env };
  await team.approve(
    await team.merge('Store orders', {
      'lockkeeper.yaml': policy,
      'release.plan.yaml': JSON.stringify({ version: 1, changes: [{ ...line, environments: ['production'] }] }),
      'sql/001_orders.sql': 'CREATE TABLE orders (coupon text);\n',
    }),
  );
  const commit = await team.merge('Remove coupons', {
    'sql/002_coupons.sql': `ALTER TABLE orders DROP COLUMN coupon;\n-- ${canaries.STRIPE_KEY} postgres://app:CANARY-pw@db/main\n`,
  });

  const robin = await team.visit('robin', await requestOf(commit));
  await robin.locator('.file').waitFor();
  await expectOnFirstScreen(robin, 'It runs 1 migration', 'sql/002_coupons.sql', 'DROP COLUMN coupon');
  expect(await robin.content()).not.toMatch(/CREATE TABLE|CANARY-pw|canary-stripe/);
  await auditPage(robin, 'DROP COLUMN');

  const kim = await team.visit('kim', await requestOf(commit));
  await auditPage(kim, 'sql/002_coupons.sql');
  expect(await kim.content()).not.toContain('DROP COLUMN');
  expect(JSON.stringify(await everyItem(harness))).not.toContain('DROP COLUMN');
});
