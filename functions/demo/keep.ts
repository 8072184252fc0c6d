import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deliveryHeaders } from '../../infra/simulator/github/deliver.ts';
import { withoutPromotion } from './actions/gates.ts';
import { checkoutPlan, productionPlan } from './actions/plans.ts';
import { ensurePolicy, fileOnMain, pushToMain, untilApprovalRequested } from './actions/production.ts';
import { push, runOf } from './actions/pull-requests.ts';
import type { DemoContext } from './context/context.ts';
import { scheduleOf } from './harness/queries.ts';

/** The endpoints and example commands that `--keep` prints. */
export interface Kept {
  readonly console: string;
  readonly webhook: string;
  readonly fakes: Readonly<Record<string, string>>;
  readonly control: string;
  /** Environment variables for the AWS SDK and CLI, plus resource names. */
  readonly aws: Readonly<Record<string, string>>;
  readonly functionsLog: string;
  readonly messages: string;
  readonly pullRequest: number;
  readonly tries: readonly { readonly what: string; readonly command: string }[];
}

const branch = 'playground';

/** Opens a pull request and an approval request for the user to experiment with. */
export async function playground(context: DemoContext, consoleUrl: string): Promise<Kept> {
  const { emulator, sim, webhookUrl, webhookSecret } = context.harness;
  await requestApproval(context);
  const pull = await push(context, branch, 'Playground', { 'release.plan.yaml': checkoutPlan('preview') });
  await runOf(context, pull.sha);
  const hook = sim.control.webhook('pull_request.opened', { number: pull.number });
  const body = JSON.stringify(hook.payload);
  const file = join(context.folder, 'pull_request.opened.json');
  writeFileSync(file, body);
  const names = emulator.functionEnvironment('run-controller');
  const webhook = signed(webhookUrl, file, deliveryHeaders(hook.event, body, webhookSecret, 'DELIVERY'));
  return {
    console: consoleUrl,
    webhook: webhookUrl,
    fakes: sim.urls,
    control: sim.controlUrl,
    aws: {
      ...emulator.environment,
      TABLE_NAME: String(names['TABLE_NAME']),
      BUCKET_NAME: String(names['BUCKET_NAME']),
      CONTROL_QUEUE_URL: String(names['CONTROL_QUEUE_URL']),
      LINES_QUEUE_URL: context.linesQueue.url,
    },
    functionsLog: context.log.file,
    messages: context.journal.file,
    pullRequest: pull.number,
    tries: tries(sim.controlUrl, pull.number, webhook),
  };
}

/** Changes one value in the production plan, which only some chapters leave on the default branch. */
async function requestApproval(context: DemoContext): Promise<void> {
  ensurePolicy(context);
  const current = fileOnMain(context, 'release.plan.yaml');
  const plan = current?.includes('[production]')
    ? current.replace(/CHECKOUT_MODE: .*/, 'CHECKOUT_MODE: one-click')
    : productionPlan('one-click');
  const policy = withoutPromotion(fileOnMain(context, 'lockkeeper.yaml') ?? '');
  const files = { 'release.plan.yaml': plan, 'lockkeeper.yaml': policy };
  await untilApprovalRequested(context, await pushToMain(context, 'One-click checkout', files));
}

function tries(control: string, number: number, webhook: string): Kept['tries'] {
  const post = (path: string, body: unknown) =>
    `curl -sS -X POST ${control}/${path} -H 'content-type: application/json' -d '${JSON.stringify(body)}'`;
  return [
    { what: 'redeliver the last webhook with the same delivery id (it is ignored)', command: post('redeliver', {}) },
    {
      what: 'edit a value in the fake Vercel console',
      command: post('edit', { edit: 'vercel.set', key: 'CHECKOUT_MODE', branch, value: 'edited-by-hand' }),
    },
    {
      what: 'send the pull request’s webhook with a new delivery id (the run reports drift)',
      command: webhook.replace('DELIVERY', '$(date +%s%N)'),
    },
    {
      what: 'read its comment',
      command: `curl -sS ${control}/state | node -e 'const s = JSON.parse(require("fs").readFileSync(0)); for (const c of s.github.repositories[0].comments) if (c.issue === ${number}) console.log(c.body)'`,
    },
  ];
}

function signed(url: string, file: string, headers: Readonly<Record<string, string>>): string {
  const needed = ['content-type', 'x-github-event', 'x-github-delivery', 'x-hub-signature-256'].map(
    (name) => `-H "${name}: ${headers[name]}"`,
  );
  return `curl -sS -X POST ${url} ${needed.join(' ')} --data-binary @${file}`;
}

/** Prints the endpoints, and sweeps once a minute until Ctrl-C. */
export async function keepOpen(
  { harness }: DemoContext,
  kept: Kept,
  print: ((text: string) => void) | undefined,
  stopped: Promise<void>,
): Promise<void> {
  const alive = setInterval(() => harness.emulator.fire(scheduleOf(harness)), 60_000);
  print?.(`${keptText(kept).join('\n')}\n`);
  await stopped;
  clearInterval(alive);
}

function keptText({ console, webhook, fakes, control, functionsLog, pullRequest, tries }: Kept): string[] {
  return [
    '',
    `The emulator is still running. Use pull request #${pullRequest} (branch ${branch}) to experiment.`,
    'A production plan is waiting for approval in the web console, where you are robin.',
    '',
    `  console  ${console}`,
    `  webhook  ${webhook}`,
    ...Object.entries(fakes).map(([name, url]) => `  ${name.padEnd(8)} ${url}`),
    `  control  ${control}   (lists its commands)`,
    `  logs     ${functionsLog}`,
    ...tries.flatMap(({ what, command }) => ['', `# ${what}`, command]),
    '',
    'Press Ctrl-C to stop.',
  ];
}
