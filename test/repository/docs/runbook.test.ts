/** Runs the runbook's log searches, with the real grep, over what the handlers write to stdout. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { APIGatewayProxyEventV2, Context, SQSEvent } from 'aws-lambda';
import { beforeAll, expect, test, vi } from 'vitest';
import { lambdaHandler } from '../../../functions/runtime/chain.ts';
import { handleInteraction } from '../../../functions/slack-interaction/interaction.ts';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { drain, jobsOf, timing } from '../../aws/deployed-harness.ts';
import {
  configureApprovers,
  runAwaitingApproval,
  throughAws,
  wake,
  writeDecision,
} from '../../support/harness/approvals.ts';
import { createHarness, type Harness } from '../../support/harness/harness.ts';
import { type Jobs, recordOf } from '../../support/harness/poller.ts';

const runbook = readFileSync(new URL('../../../docs/guides/runbook.md', import.meta.url), 'utf8');
const searches = [...runbook.matchAll(/^logs (\w+) \| (grep .*)$/gm)].map(([, group = '', command = '']) => ({
  group,
  command,
}));
const changes = [{ id: 'a', things: { x: '1' } }];
const groups = { control: 'RunController', lines: 'LineWorker', dead: 'DeadLetter' } as const;

/** Lambda writes these itself after a time-out and after running out of memory. */
const reports = [
  'REPORT RequestId: 1\tDuration: 100000.00 ms\tMemory Size: 512 MB\tStatus: timeout\n',
  'REPORT RequestId: 2\tDuration: 2100.00 ms\tMemory Size: 512 MB\tStatus: error\tError Type: Runtime.OutOfMemory\n',
];
const written: string[] = [];
/** Each invocation here has its log group's name as its request id. */
const contextOf = (group: string): Context => ({ awsRequestId: group }) as Context;
const logOf = (group: string): string =>
  [...written.filter((line) => JSON.parse(line).requestId === group), ...reports].join('');
const search = (group: string, command: string): string =>
  spawnSync('sh', ['-c', command], { input: logOf(group), encoding: 'utf8' }).stdout;

/** The queue jobs inside the chain. `broken` names one whose table reads throw. */
function chained(harness: Harness, broken: () => keyof Jobs | undefined = () => undefined): Jobs {
  const get = (): Promise<never> => Promise.reject(new Error('the planted cause'));
  const job =
    (of: keyof Jobs): Jobs['control'] =>
    (requeue) =>
    (event) =>
      lambdaHandler((_event: SQSEvent, context) => {
        const jobs = jobsOf(harness, (_of, { table }) => ({
          log: context.log,
          table: broken() === of ? { ...table, get } : table,
        }));
        return jobs[of](requeue)(event, context);
      })(event, contextOf(groups[of]));
  return { control: job('control'), lines: job('lines'), dead: job('dead') };
}

async function deadLetter(of: 'control' | 'lines'): Promise<void> {
  const harness = createHarness('installation', { timing });
  harness.pull(7, 'one', changes);
  const id = await harness.command({ commit: 'one' });
  const jobs = chained(harness, () => (harness.memory.peek(`RUN#${id}`, 'META')?.['stopping'] ? undefined : of));
  await drain(harness, jobs);
  const record = recordOf({ queue: 'control', message: { format: 1, run: id, group: '1' }, at: 0 }, 1, 'unreadable');
  await jobs[of](async () => undefined)({ Records: [{ ...record, body: '{' }] }, contextOf(groups[of]));
}

async function breakGlass(): Promise<void> {
  const harness = createHarness('installation', { timing });
  configureApprovers(harness, ['ada'], ['ada'], 1);
  harness.code.people.set('ada', 'write');
  const run = await runAwaitingApproval(harness, changes);
  harness.code.onAsk = () => {
    throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub is down' });
  };
  await writeDecision(harness, run, 'approve', throughAws('ada'));
  await wake(harness, run);
  await drain(harness, chained(harness));
}

async function failedClick(): Promise<void> {
  const world = { ...createHarness().world(), signingSecret: () => Promise.reject(new Error('the planted cause')) };
  const headers = {
    'x-slack-signature': `v0=${'0'.repeat(64)}`,
    'x-slack-request-timestamp': String(world.clock.now() / 1000),
  };
  const event = { headers, body: 'payload=1' } as unknown as APIGatewayProxyEventV2;
  await lambdaHandler((_event, { log }) => handleInteraction({ ...world, log }, event))(
    event,
    contextOf('SlackInteraction'),
  );
}

beforeAll(async () => {
  const stdout = vi.spyOn(process.stdout, 'write').mockImplementation((line) => written.push(String(line)) > 0);
  await deadLetter('control');
  await deadLetter('lines');
  await breakGlass();
  await failedClick();
  stdout.mockRestore();
});

test.each(searches)('logs $group | $command finds each of its terms', ({ group, command }) => {
  const found = search(group, command);
  expect(found).not.toBe('');
  for (const term of /-E '([^']*)'/.exec(command)?.[1]?.split('|') ?? []) expect(found).toContain(term);
});

test('the searches after a dead letter show the cause and the message id', () => {
  const causes = searches.filter(({ command }) => command.includes('job failed'));
  expect(causes.map(({ group }) => group)).toEqual(['RunController', 'LineWorker']);
  for (const { group, command } of causes)
    expect(search(group, command)).toMatch(/"messageId":"m-\d+".*"why":"the planted cause"/);
});
