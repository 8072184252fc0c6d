/** The files of the chapters on promotion, rules and one review. Each adds to what the default branch has. */

import { demo } from '../../../infra/simulator/seed.ts';
import type { DemoContext } from '../context/context.ts';
import { fileOnMain } from './production.ts';

/** Commits more settings for production, which is the last block of the demo's policy. Sends no webhook. */
export function extendPolicy(context: DemoContext, production: string, edit = (policy: string) => policy): void {
  const files = { 'lockkeeper.yaml': edit(`${fileOnMain(context, 'lockkeeper.yaml')}${production}`) };
  context.harness.sim.control.edit('github.push', { branch: 'main', files, message: 'Change the policy' });
}

/** Only a complete preview can be approved. The shop's Stripe key can only read, so previews may have it. */
export const reviewSettings = `    approve_on_pull_request: true
    read_credentials: { VERCEL_TOKEN: VERCEL_READ_TOKEN, CLERK_SECRET_KEY: CLERK_READ_KEY }
    read_secrets: { 'env://STRIPE_KEY': 'env://STRIPE_KEY' }
`;

export const ruleSettings = `    rules: [{ name: banners, match: { line: banner, action: update }, then: allow }]
`;

export const promotionSettings = `    after: { environment: staging, soak: 10m, verify: [smoke] }
`;

export const withStaging = (policy: string): string =>
  policy.replace(
    'environments:\n',
    'events: { push: [staging, production] }\nenvironments:\n  staging: { commands: {} }\n',
  );

export const withoutPromotion = (policy: string): string => policy.replace(/^(events| +after):.*\n/gm, '');

export const bannerLine = `  - id: banner
    adapter: vercel
    op: env
    environments: [production]
    values: { BANNER: "Welcome" }
`;

/** A new database, and a stand-in for its migration. */
export const couponLines = `  - id: coupons
    adapter: neon
    op: branch
    environments: [production]
    provider: { project: ${demo.neonProject} }
    name: coupons
  - id: migrate
    adapter: command
    op: run
    environments: [production]
    depends_on: [coupons]
    run: [ls, db]
    when_changed: [db/*]
`;

/** Staging's banner, and a smoke test that fails if it is too long for a phone. */
export const stagingLines = `  - id: staging_banner
    adapter: vercel
    op: env
    environments: [staging]
    branch: staging
    values: { BANNER: "Welcome" }
  - id: smoke
    adapter: command
    op: run
    environments: [staging]
    run: [sh, -c, 'test "$(printf %s "$BANNER" | wc -c)" -le 30']
    env: { BANNER: "Welcome" }
    repeatable: true
`;

/** The plan file on the default branch with more lines, and with this banner everywhere. */
export const planWithBanner = (context: DemoContext, banner: string, more = ''): Record<string, string> => ({
  'release.plan.yaml': `${fileOnMain(context, 'release.plan.yaml')}${more}`.replaceAll(
    /BANNER: ".*"/g,
    `BANNER: "${banner}"`,
  ),
});
