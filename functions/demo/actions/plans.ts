import { account } from '../../../infra/local/template/endpoints.ts';
import { demo } from '../../../infra/simulator/seed.ts';

/** The IAM role that a person signs in with. */
export const roleOf = (login: string): string => `arn:aws:iam::${account}:role/${login}`;

/** The demo's plan and policy files. */

const top = `version: 1
providers:
  neon: { project: ${demo.neonProject} }
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
changes:
`;

const database = `  - id: database
    adapter: neon
    op: branch
`;

/** A database branch, variables that use it, a redirect that waits for the deployment, and a redirect that already exists. */
export const checkoutPlan = (mode: string): string => `${top}${database}  - id: variables
    adapter: vercel
    op: env
    values:
      DATABASE_URL: { from: database.connection_string }
      STRIPE_KEY: { secret: env://STRIPE_KEY }
      CHECKOUT_MODE: ${mode}
  - id: login
    adapter: clerk
    op: redirect_allow
    url: { from: variables.preview_url }
  - id: main_login
    adapter: clerk
    op: redirect_allow
    url: ${demo.clerkRedirect}
`;

/** Sets a variable that another pull request owns. */
export const reachingPlan = (branch: string): string => `${top}${database}  - id: theirs
    adapter: vercel
    op: env
    branch: ${branch}
    values: { CHECKOUT_MODE: faster }
    depends_on: [database]
`;

export const searchPlan = `${top}${database}  - id: variables
    adapter: vercel
    op: env
    values:
      DATABASE_URL: { from: database.connection_string }
      STRIPE_KEY: { secret: env://STRIPE_KEY }
`;

export const searchCallback = 'https://search.storefront.acme.example/sso-callback';

/** Has two independent lines, so that two workers can be killed at once. */
export const callbackPlan = `${searchPlan}  - id: callback
    adapter: clerk
    op: redirect_allow
    url: ${searchCallback}
`;

export const shopCallback = 'https://shop.acme.example/sso-callback';

export const walletCallback = 'https://wallet.acme.example/sso-callback';

/** Two production variables and a redirect that depends on them. */
export const productionPlan = (mode: string): string => `version: 1
providers:
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
changes:
  - id: settings
    adapter: vercel
    op: env
    environments: [production]
    values:
      CHECKOUT_MODE: ${mode}
      STRIPE_KEY: { secret: env://STRIPE_KEY }
${redirect('callback', shopCallback)}`;

/** The production plan with a second redirect. */
export const walletPlan = (mode: string): string => productionPlan(mode) + redirect('wallet', walletCallback);

const redirect = (id: string, url: string): string => `  - id: ${id}
    adapter: clerk
    op: redirect_allow
    environments: [production]
    url: ${url}
    depends_on: [settings]
`;

export const slackIds = { kim: 'U00000KIM', robin: 'U0000ROBIN', alex: 'U0000ALEX' } as const;

/** Three approvers, each with a Slack account and an AWS role. */
export const approvalPolicy = `version: 1
environments:
  production:
    slack: { channel: C0RELEASES }
    commands: {}
    approvers:
${Object.entries(slackIds)
  .map(([login, id]) => `      - { github: ${login}, slack: ${id}, aws: '${roleOf(login)}' }\n`)
  .join('')}`;

/** Enables drift scans in production. */
export const driftPolicy = `${approvalPolicy}    drift: { enabled: true, schedule: 15m }
`;

/** Adds a Terraform stack and a variable that uses its output to a production plan. */
export const withStack = (plan: string, tool: string): string => `${plan}  - id: shop
    adapter: terraform
    op: root
    environments: [production]
    path: infra
    tool: ${tool}
    variables: { size: 2 }
    outputs: [queue]
  - id: orders
    adapter: vercel
    op: env
    environments: [production]
    values: { ORDERS_QUEUE: { from: shop.queue } }
`;

/** Also allows stacks in production. */
export const stackPolicy = `${driftPolicy}    stacks: {}
`;

/** Adds a database with a fixed name, for previews and production, to a production plan. */
export const withReports = (
  plan: string,
): string => `${plan.replace('providers:\n', `providers:\n  neon: { project: ${demo.neonProject} }\n`)}  - id: reports
    adapter: neon
    op: branch
    name: reports
`;
