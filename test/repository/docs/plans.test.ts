/** The plans of the README and of the reference are planned, applied and removed, through the handlers, against the fake cloud. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { actionExample, listItemExample, resourceExample } from '../../../infra/reference/http-ops.ts';
import { registry } from '../../../shared/adapters/registry.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { play } from '../../scenarios/play.ts';
import { scenarioSchema } from '../../scenarios/scenario.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { type Fence, fences } from './fences.ts';

const plans = fences.filter(({ info }) => info === 'yaml');
const policyOf = (page: string): string | undefined =>
  fences.find((one) => one.page === `docs/${page}` && one.info === 'yaml policy')?.body;

const claimed = new Set<Fence>();

/** The plans under the given headings, each written as `guides/page.md: Heading`. Counts them as tested. */
function plansUnder(...sections: string[]): Fence[] {
  return sections.flatMap((section) => {
    const found = plans.filter(({ page, heading }) => `${page}: ${heading}` === `docs/${section}`);
    if (found.length === 0) throw new Error(`No plan under ${section}`);
    for (const plan of found) claimed.add(plan);
    return found;
  });
}

const usual = [
  { open: 'feat', expect: { status: 'partial' } },
  { deployment: 'READY', expect: { status: 'complete' } },
  { close: true, expect: { status: 'complete', managed: 0, neon: [], vercel: {}, clerk: [] } },
];

describe('example plans', () => {
  let cloud: ClockedCloud;
  beforeAll(async () => {
    cloud = await openCloud();
  });
  afterAll(() => cloud.stop());
  const playPlan = (name: string, plan: string, more: object = { steps: usual }) =>
    play(cloud, scenarioSchema.parse({ name: `The plan of ${name}`, plan, ...more }));

  it.each(plans.filter(({ body }) => body.includes('clerk')))('$page:$at', ({ page, body }) => playPlan(page, body));

  it.each(plans)('$page:$at: has no errors or warnings', ({ body }) => {
    const { problems, warnings } = readPlan(body, 'release.plan.yaml', registry);
    expect([...problems, ...warnings]).toEqual([]);
  });

  it.each(
    plansUnder(
      'guides/providers.md: Netlify',
      'guides/providers.md: Cloudflare Pages',
      'guides/providers.md: LaunchDarkly',
    ),
  )('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      secrets: {
        NETLIFY_AUTH_TOKEN: 'netlify-token',
        CLOUDFLARE_API_TOKEN: 'cloudflare-token',
        LAUNCHDARKLY_ACCESS_TOKEN: 'launchdarkly-token',
      },
      steps: [{ open: 'feat', expect: { status: 'complete', writes: 1 } }, usual.at(-1)],
    }),
  );

  it.each(
    plansUnder(
      'guides/providers.md: Supabase',
      'guides/providers.md: PlanetScale',
      'guides/providers.md: Open a deploy request',
    ),
  )('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      secrets: {
        SUPABASE_ACCESS_TOKEN: 'supabase-token',
        PLANETSCALE_SERVICE_TOKEN_ID: 'planetscale-id',
        PLANETSCALE_SERVICE_TOKEN: 'planetscale-token',
      },
      world: [{ 'planetscale.create': { branch: 'staging' } }],
      steps: [{ open: 'feat', expect: { status: 'complete', lines: { db: 'applied' } } }, usual.at(-1)],
    }),
  );

  it.each(plansUnder('guides/rollback.md: Choose what a failed run does'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: { version: 1, environments: { preview: { stacks: {} } } },
      steps: [
        { stack: { fails: 'plan-failed' } },
        { open: 'feat', expect: { lines: { network: 'failed', app: 'skipped', logs: 'failed' } } },
        { stack: { fails: null } },
        { push: true, expect: { status: 'complete' } },
      ],
    }),
  );

  const kubeconfig = '{"clusters":[{"cluster":{"server":"https://one"}}],"users":[{"user":{"token":"CANARY-token"}}]}';
  it.each(
    plansUnder(
      'guides/kubernetes.md: Give each pull request a Helm release',
      'guides/kubernetes.md: Apply manifests or a kustomization',
      'reference/kubernetes.md: `controller_fields`',
      'reference/secrets.md: Helm values',
    ),
  )('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: { version: 1, environments: { preview: { stacks: {} } } },
      secrets: { KUBECONFIG_PREVIEW: kubeconfig, API_KEY: 'CANARY-api-key', SMTP_PASSWORD: 'CANARY-smtp' },
      steps: [{ open: 'feat', expect: { status: 'complete', lines: { app: 'applied' } } }, usual.at(-1)],
    }),
  );

  it.each(plansUnder('guides/commands.md: Run migrations and other commands'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: policyOf('guides/commands.md'),
      steps: [
        {
          open: 'feat',
          files: { 'apps/web/migrations/001.sql': '' },
          expect: {
            ran: ['~npm run migrate DATABASE_URL=postgres'],
            vercel: { 'DATABASE_URL@preview/feat': '~pooler' },
          },
        },
        { push: true, expect: { ran: [] } },
        usual.at(-1),
      ],
    }),
  );

  it.each(plansUnder('guides/vercel-neon.md: Move migrations out of the build'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: policyOf('guides/vercel-neon.md'),
      world: [{ 'vercel.add': { key: 'DATABASE_URL', value: 'shared' } }],
      steps: [
        { jobs: ['apply-failed', 'succeeds', 'succeeds'] },
        {
          open: 'feat',
          files: { 'prisma/migrations/0_init/migration.sql': '' },
          expect: { status: 'failed', neon: [], warnings: ['VALUE_SHARED'] },
        },
        {
          push: true,
          expect: {
            status: 'complete',
            ran: ['~prisma migrate deploy DATABASE_URL=postgres'],
            vercel: { 'DATABASE_URL@preview/feat': '~pooler', 'DATABASE_URL_UNPOOLED@preview/feat': '~neon' },
          },
        },
        { comment: '/lockkeeper recreate db', expect: { status: 'complete', ran: ['~prisma migrate deploy'] } },
        { close: true, expect: { status: 'complete', managed: 0, neon: [] } },
      ],
    }),
  );

  it.each(plansUnder('guides/commands.md: Migrate production before the code goes live'))(
    '$page: $heading',
    ({ page, body }) =>
      playPlan(page, body, {
        policy: {
          version: 1,
          environments: {
            production: { commands: {}, approvers: [{ github: 'robin', aws: 'arn:aws:iam::111122223333:user/robin' }] },
          },
        },
        secrets: { DATABASE_URL: 'CANARY-database-url' },
        settings: { vercel: { outcome: 'READY' } },
        world: [{ 'vercel.project': { autoAssignCustomDomains: false } }],
        steps: [
          { main: true, files: { 'migrations/001.sql': '' }, expect: { status: 'awaiting', warnings: [] } },
          {
            command: 'approve $digest',
            as: 'robin',
            expect: { status: 'complete', ran: ['~npm run migrate'], live: { code: 'tip' } },
          },
        ],
      }),
  );

  it.each(plansUnder('guides/promotion.md: Release through staging'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: policyOf('guides/promotion.md'),
      steps: [
        { main: true, expect: { ran: ['npm run smoke'], problem: 'PROMOTION_PENDING' } },
        { schedule: 30, expect: { ran: ['npm run smoke'], environment: 'production', status: 'complete' } },
      ],
    }),
  );

  it.each(plansUnder('guides/rollback.md: Prepare before an incident'))('$page: $heading', ({ page, body }) => {
    const approvers = [{ github: 'kim', aws: 'arn:aws:iam::111122223333:user/kim' }];
    const approve = { command: 'approve $digest', expect: { status: 'complete', ran: ['./deploy.sh'] } };
    return playPlan(page, body, {
      policy: { version: 1, environments: { production: { commands: {}, stacks: {}, approvers, allow_self: true } } },
      steps: [{ main: true }, approve, { main: true }, approve, { command: 'rollback --env production' }, approve],
    });
  });

  it.each(plansUnder('guides/commands.md: Keep a preview in step with its migrations'))(
    '$page: $heading',
    ({ page, body }) =>
      playPlan(page, body, {
        policy: { version: 1, environments: { preview: { commands: {} } } },
        steps: [
          { open: 'feat', files: { 'drizzle/0000_a.sql': 'one' } },
          { push: true, files: { 'drizzle/0000_a.sql': 'two' }, expect: { ran: ['~migrate', '~seed'] } },
        ],
      }),
  );

  it.each(plansUnder('guides/init.md: Release several projects'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      world: [{ 'vercel.addProject': { name: 'admin' } }],
      steps: [
        {
          open: 'feat',
          expect: { vercel: { 'DATABASE_URL@preview/feat': '~neon', 'admin:DATABASE_URL@preview/feat': '~neon' } },
        },
      ],
    }),
  );

  // The section's second plan is only validated.
  it.each(plansUnder('guides/providers.md: Neon').slice(0, 1))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      world: [{ 'neon.database': { branch: 'main', name: 'shop', owner: 'app' } }],
      steps: [
        {
          open: 'feat',
          expect: {
            status: 'complete',
            vercel: { 'DATABASE_URL@preview/feat': '~-pooler.', 'DIRECT_URL@preview/feat': '~/shop?' },
          },
        },
      ],
    }),
  );

  it.each(plansUnder('guides/providers.md: Vercel'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      steps: [{ open: 'feat', expect: { status: 'complete', vercel: { 'CHECKOUT_MODE@preview/feat': 'express' } } }],
    }),
  );

  it.each(plansUnder('guides/http.md: Call an API that has no recipe'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      secrets: { HOOKS_TOKEN: 'hooks-token-4b1e' },
      policy: { version: 1, environments: { preview: { http_hosts: ['api.hooks.example'] } } },
      steps: [
        { open: 'feat', expect: { status: 'complete', writes: ['POST /**/webhooks'] } },
        { close: true, expect: { status: 'complete', rest: {} } },
      ],
    }),
  );

  it.each(plansUnder("guides/providers.md: Release Vercel's code after approval"))(
    '$page: $heading',
    ({ page, body }) =>
      playPlan(page, body, {
        settings: { vercel: { outcome: 'READY' } },
        world: [{ 'vercel.project': { autoAssignCustomDomains: false } }],
        steps: [
          { main: true, expect: { status: 'awaiting', writes: 0 } },
          {
            command: 'approve $digest',
            as: 'robin',
            expect: { status: 'complete', live: { code: 'tip', hasValues: true } },
          },
        ],
      }),
  );

  it.each(plansUnder('guides/terraform.md: Pass outputs to other lines'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      secrets: { QUEUE_TOKEN: 'queue-token-3c9a' },
      policy: { version: 1, environments: { preview: { stacks: {} } } },
      steps: [
        { stack: { key: 'infra/queue', live: {} } },
        {
          open: 'feat',
          expect: {
            status: 'complete',
            lines: { queue: 'applied', settings: 'applied' },
            vercel: { 'QUEUE@preview/feat': 'orders-pr-1' },
          },
        },
        { close: true, expect: { status: 'complete', managed: 0, vercel: {} } },
      ],
    }),
  );

  it.each(plansUnder('guides/terraform.md: Set the backend, workspace and variables'))(
    '$page: $heading',
    ({ page, body }) =>
      playPlan(page, body, {
        secrets: { DB_PASSWORD: 'db-password-5e1f' },
        policy: { version: 1, environments: { preview: { stacks: {} } } },
        steps: [
          { stack: { key: 'infra/app#preview-pr-1', live: {} } },
          { open: 'feat', expect: { status: 'complete', lines: { network: 'applied', app: 'applied' } } },
          { close: true, expect: { status: 'complete', managed: 0 } },
        ],
      }),
  );

  it.each(plansUnder('reference/terraform.md: Terragrunt Stacks', 'reference/terraform.md: `setup`'))(
    '$page: $heading',
    ({ page, body }) =>
      playPlan(page, body, {
        secrets: { NPM_TOKEN: 'npm-token-7d2c' },
        policy: { version: 1, environments: { preview: { stacks: {} } } },
        steps: [
          { open: 'feat', expect: { status: 'complete' } },
          { close: true, expect: { status: 'complete', managed: 0 } },
        ],
      }),
  );

  it.each(plansUnder('reference/stacks.md: `when_changed`'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: { version: 1, environments: { preview: { stacks: {} } } },
      steps: [
        { stack: { key: 'infra/app', live: {} } },
        { open: 'feat', expect: { status: 'complete', lines: { network: 'unchanged', app: 'unchanged' } } },
        { close: true, expect: { status: 'complete', managed: 0 } },
      ],
    }),
  );

  it.each(plansUnder('guides/terraform.md: Release a root'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: policyOf('guides/terraform.md'),
      steps: [
        { open: 'feat' },
        { merge: true, expect: { status: 'awaiting' } },
        {
          comment: '/lockkeeper approve $digest',
          as: 'robin',
          expect: { status: 'complete', lines: { network: 'applied' } },
        },
      ],
    }),
  );

  it.each(plansUnder('guides/terraform.md: Let a stack roll back'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: { version: 1, environments: { preview: { stacks: {} } } },
      steps: [{ open: 'feat', expect: { status: 'complete', warnings: [] } }],
    }),
  );

  it.each(plansUnder('guides/atlantis.md: Get a plan without changes'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: policyOf('guides/terraform.md'),
      steps: [
        { stack: { key: 'infra/network', live: {} } },
        {
          main: true,
          files: { 'infra/network/prod.tfvars': '' },
          expect: { status: 'complete', lines: { 'infra-network': 'unchanged' }, managed: 1 },
        },
      ],
    }),
  );

  it.each(plansUnder('guides/previews.md: Give each pull request a preview'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      steps: [
        { open: 'feat', expect: { status: 'complete', vercel: { 'DATABASE_URL@preview/feat': '~neon' } } },
        usual.at(-1),
      ],
    }),
  );

  it.each(plansUnder('guides/rollback.md: Rehearse with `--sim`'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      steps: [{ open: 'feat', expect: { status: 'complete', vercel: { 'CHECKOUT_MODE@preview/feat': 'classic' } } }],
    }),
  );

  it.each(plansUnder('guides/drift.md: Try it with `--sim`'))('$page: $heading', ({ page, body }) =>
    playPlan(page, body, {
      policy: policyOf('guides/drift.md'),
      steps: [{ open: 'feat', expect: { status: 'complete', vercel: { 'CHECKOUT_MODE@preview/feat': 'express' } } }],
    }),
  );

  it('http.action', () =>
    playPlan('http.action', actionExample.replaceAll(/^```.*$/gm, ''), {
      secrets: { CDN_TOKEN: 'cdn-token-81d3' },
      policy: { version: 1, environments: { preview: { http_hosts: ['api.cdn.example'] } } },
      steps: [
        {
          open: 'feat',
          expect: { status: 'complete', lines: { purge: 'applied' }, writes: ['POST /**/zones/storefront/purges'] },
        },
        { close: true, expect: { status: 'complete', managed: 0 } },
      ],
    }));

  it('are all run by a test', () => {
    // In test/e2e/aws, test/e2e/recipes.full.test.ts and test/contract/http.
    plansUnder('guides/providers.md: AWS', 'guides/providers.md: Call other AWS APIs', 'guides/http.md: Use a recipe');
    plansUnder(
      'reference/extensions.md: OAuth2',
      'reference/extensions.md: GraphQL',
      'reference/extensions.md: Objects without a URL of their own',
    );
    // Only validated.
    plansUnder(
      'guides/providers.md: Give each preview a domain',
      'reference/extensions.md: Keycloak',
      'reference/extensions.md: Firebase and Inngest',
    );
    const untested = plans.filter(
      (plan) =>
        !claimed.has(plan) &&
        !plan.body.includes('clerk') &&
        !['README.md', 'docs/tutorial.md'].includes(plan.page) &&
        ![resourceExample, listItemExample, actionExample].some((one) => one.includes(plan.body)),
    );
    expect(untested).toEqual([]);
  });
});
