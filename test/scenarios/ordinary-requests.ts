/** Five everyday approval requests, played on an installation. */
import type { StackChange } from '../../shared/model/iac/tool-work.ts';
import type { ClockedCloud } from '../support/harness/cloud.ts';
import { createFixture, principalOf } from './fixture.ts';
import { playStep } from './play.ts';
import { scenarioSchema } from './scenario.ts';

interface Request {
  readonly plan: readonly object[];
  readonly steps: readonly object[];
  /** More settings of production. */
  readonly production?: object;
  /** What the stack tool plans after the first release. */
  readonly changes?: readonly StackChange[];
}

const mode = (value: string): object[] => [
  { id: 'checkout', adapter: 'vercel', op: 'env', values: { CHECKOUT_MODE: value } },
  { id: 'release', adapter: 'vercel', op: 'promote' },
];
const merged = (branch: string, more: object = {}): object[] => [
  { minutes: 5 },
  { open: { branch, author: 'kim' }, ...more },
  { merge: 'squash', as: 'kim' },
];
const approve = (as = 'robin'): object => ({ command: 'approve $digest', as });
const released = [...merged('storefront'), approve()];

const change = (address: string, actions: StackChange['actions'], ...paths: string[]): StackChange => ({
  address,
  type: address.split('.')[0] ?? '',
  actions,
  paths,
  withheld: paths.map((path) => ({ path })),
});
const times = (length: number, make: (at: number) => StackChange): StackChange[] =>
  Array.from({ length }, (_, at) => make(at));

export const ordinaryRequests = {
  variable: { plan: mode('classic'), steps: [...released, ...merged('express-checkout', { plan: mode('express') })] },
  terraform: {
    plan: [{ id: 'infra', adapter: 'terraform', op: 'root', path: 'infra', variables: { a: '1' } }],
    production: { stacks: {}, approval_channels: ['console', 'slack', 'comment', 'aws'] },
    steps: [...released, ...merged('order-queues', { files: { 'infra/queues.tf': '' } })],
    changes: [
      change('aws_s3_bucket.exports', ['delete']),
      { ...change('aws_dynamodb_table.orders', ['delete', 'create'], 'hash_key'), replacePaths: ['hash_key'] },
      ...times(24, (at) => change(`aws_ssm_parameter.setting[${at}]`, ['update'], 'tags.team')),
      change('aws_iam_policy.worker', ['update'], 'policy'),
      change('aws_lambda_function.worker', ['update'], 'memory_size', 'timeout'),
      { ...change('aws_sns_topic.alerts', ['none']), previousAddress: 'aws_sns_topic.alarms' },
      ...times(12, (at) => change(`aws_sqs_queue.orders[${at}]`, ['create'], 'name')),
    ],
  },
  migration: {
    plan: [
      {
        id: 'migrate',
        adapter: 'command',
        op: 'run',
        setup: 'npm ci',
        run: 'npm run migrate',
        env: { DATABASE_URL: { secret: 'env://DATABASE_URL' } },
        migrations: 'sql',
      },
    ],
    production: { commands: {} },
    steps: [
      ...merged('orders', { files: { 'sql/001_orders.sql': 'create table orders (id int, coupon text);' } }),
      approve(),
      ...merged('drop-coupon', { files: { 'sql/002_drop_coupon.sql': 'alter table orders drop column coupon;' } }),
    ],
  },
  hold: {
    plan: mode('classic'),
    production: { required: 2 },
    steps: [
      ...released,
      approve('alex'),
      { command: 'hold production --reason "Checkout errors are up"', as: 'alex' },
      ...merged('cart-badge', { files: { 'cart.js': '1' } }),
      ...merged('payment-retries', { files: { 'payment.js': '1' } }),
      ...merged('express-checkout', { plan: mode('express') }),
    ],
  },
  rollback: {
    plan: mode('classic'),
    steps: [
      ...released,
      ...merged('express-checkout', { plan: mode('express') }),
      approve(),
      { command: 'rollback --env production', as: 'kim' },
    ],
  },
} satisfies Record<string, Request>;

const approvers = ['robin', 'alex', 'kim'].map((github) => ({
  github,
  aws: principalOf(github),
  slack: `U${github.toUpperCase().padStart(9, '0')}`,
}));

/** Returns the open request's comment and the blocks of its Slack card. */
export async function playRequest(
  cloud: ClockedCloud,
  { plan, steps, production: more, changes }: Request,
  consoleUrl?: string,
): Promise<{ comment: string; blocks: readonly unknown[] }> {
  const slack = { channel: 'C0RELEASES', mention: 'S0RELEASERS' };
  const scenario = scenarioSchema.parse({
    name: 'An ordinary request',
    policy: {
      version: 1,
      events: { pull_request: [] },
      environments: { production: { approvers, slack, ...more } },
    },
    secrets: { DATABASE_URL: 'postgres://shop:canary-password@db.example/shop' },
    settings: { vercel: { outcome: 'READY' } },
    world: [{ 'vercel.project': { autoAssignCustomDomains: false } }],
    plan,
    steps,
  });
  const fixture = createFixture(cloud, scenario, consoleUrl);
  const { sim, stacks } = fixture.house;
  const { tool } = stacks.runner;
  stacks.runner.tool = async (work, step) => {
    const outcome = await tool(work, step);
    const isLater = typeof outcome === 'object' && outcome.did === 'planned' && outcome.plan.state !== undefined;
    return changes && isLater ? { ...outcome, plan: { ...outcome.plan, changes } } : outcome;
  };
  for (const step of scenario.steps) await playStep(fixture, step);
  const { github, slack: chat } = sim.state();
  return {
    comment: github.repositories[0]?.comments.findLast(({ body }) => body.includes('### ⏳'))?.body ?? '',
    blocks: chat.channels[0]?.messages.findLast(({ text }) => text.includes('Approval required'))?.blocks ?? [],
  };
}
