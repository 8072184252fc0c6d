import { CreateTableCommand, type CreateTableInput, DescribeTableCommand } from '@aws-sdk/client-dynamodb';
import type { DynamoDBDocumentClient } from '@aws-sdk/lib-dynamodb';
import dynalite from 'dynalite';
import { expect, onTestFinished, test, vi } from 'vitest';
import { partitionLimit, throttleWrites } from '../../infra/local/data-plane/partition-limit.ts';
import { table as sample } from '../../infra/local/sample-template.fixture.ts';
import { dynamoReads, dynamoWrites } from '../../shared/platform/aws/aws-clients.ts';
import { awsRequestError } from '../../shared/platform/aws/aws-errors.ts';
import { dynamoTable } from '../../shared/platform/aws/dynamo-table.ts';
import { listenOnLoopback } from '../../shared/platform/loopback.ts';
import { absent, type Table } from '../../shared/ports/table.ts';
import { emulated } from '../contract/endpoints.ts';
import { itemRegistry } from '../performance/bench/domain/item-op.ts';
import { itemProvider } from '../performance/bench/domain/item-provider.ts';
import { linesOf } from '../performance/bench/domain/runs.ts';
import { simulatedWaits } from '../performance/bench/domain/simulated-time.ts';
import { createHarness, type Harness } from '../support/harness/harness.ts';
import { manualClock } from '../support/ports/manual-clock.ts';
import { awsError, drain, jobsOf, timing } from './deployed-harness.ts';

const throttle = awsError('ThrottlingException', 'Throughput exceeded');

test('a write that the DynamoDB emulator throttles is retried through the SDK and stored', async () => {
  const clock = manualClock();
  const server = dynalite({ createTableMs: 0 });
  throttleWrites(server, partitionLimit(clock.now));
  const { url, close } = await listenOnLoopback(server);
  onTestFinished(close);
  const environment = { ...emulated, AWS_ENDPOINT_URL_DYNAMODB: url };
  const client = dynamoReads(environment);
  await client.send(
    new CreateTableCommand({
      ...sample['State']?.Properties,
      TableName: 'state',
      BillingMode: 'PAY_PER_REQUEST',
    } as CreateTableInput),
  );
  await expect
    .poll(async () => (await client.send(new DescribeTableCommand({ TableName: 'state' }))).Table?.TableStatus)
    .toBe('ACTIVE');
  const table = dynamoTable({
    name: 'state',
    writes: dynamoWrites(environment),
    reads: dynamoReads(environment),
    writeTimeout: 120_000,
    clock,
  });

  for (const sk of ['1', '2', '3'])
    await table.write({ pk: 'hot', sk }, { put: { filling: 'x'.repeat(350_000) } }, absent);
  await table.write({ pk: 'cold', sk: '1' }, { put: {} }, absent);
  expect(clock.slept).toEqual([]);
  expect(await table.write({ pk: 'hot', sk: '4' }, { put: {} }, absent)).toEqual({ applied: true });
  expect(clock.slept.length).toBeGreaterThan(3);
  expect(await table.query('hot', '4')).toHaveLength(1);
});

test('a 1,000-line run completes against a table that throttles at the partition limit', async () => {
  // Fixed jitter keeps the run repeatable.
  let draws = 0;
  const random = vi.spyOn(Math, 'random').mockImplementation(() => (++draws * 0.618) % 1);
  onTestFinished(() => random.mockRestore());
  const now = (): number => harness.clock.now();
  const waits = simulatedWaits(now);
  const provider = itemProvider({ now }, async () => undefined);
  const harness: Harness = createHarness('installation', { timing, registry: itemRegistry, provider: provider.http });
  const admits = partitionLimit(now);
  let throttled = 0;
  // The product's DynamoDB port retries against this client; the table in memory then stores what was admitted.
  const write: Table['write'] = async (key, change, when) => {
    const send = async (): Promise<object> => {
      await waits.wait(8);
      if (admits(key.pk, JSON.stringify([harness.memory.peek(key.pk, key.sk), change]).length)) return {};
      throttled += 1;
      throw throttle;
    };
    const client = { send } as unknown as DynamoDBDocumentClient;
    await dynamoTable({
      name: 'state',
      writes: client,
      reads: client,
      writeTimeout: timing.storeTimeout,
      clock: { now, sleep: waits.wait },
    }).write(key, change, when);
    return harness.memory.table.write(key, change, when);
  };
  harness.pull(
    7,
    'one',
    linesOf('large', 1000).map((line) => ({ adapter: 'bench', op: 'item', ...line })),
  );
  const id = await harness.event('opened', 7, 'one');

  const seconds = await drain(
    harness,
    jobsOf(harness, (_of, { table }) => ({ table: { ...table, write } })),
    waits,
  );

  expect(Object.values(await harness.statuses(id))).toEqual(Array(1000).fill('applied'));
  expect(await harness.run(id)).toMatchObject({ outcome: 'complete' });
  expect(throttled).toBeGreaterThan(100);
  expect(harness.logged.filter(({ level }) => level === 'error')).toEqual([]);
  expect(seconds).toBeLessThan(60);
});

test.each([
  ['control', 'META'],
  ['lines', 'claim'],
  ['lines', 'ledger'],
])(
  'a minute of throttling in the %s job (%s writes) is logged and delays the run by less than the visibility time-out',
  async (job, writes) => {
    const harness = createHarness('installation', { timing });
    harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
    const id = await harness.event('opened', 7, 'one');
    const until = harness.clock.now() + 60_000;
    const jobs = jobsOf(harness, (of, { table }) => {
      const write: Table['write'] = async (key, ...rest) => {
        if (of === job && harness.clock.now() < until && key.pk.startsWith('RUN#') === (writes !== 'ledger'))
          throw awsRequestError('writing', throttle);
        return table.write(key, ...rest);
      };
      return { table: { ...table, write } };
    });
    expect(await drain(harness, jobs)).toBeLessThan(200);
    expect(await harness.run(id)).toMatchObject({ outcome: 'complete' });
    expect(harness.logged.find(({ message }) => message.startsWith('a job failed'))?.fields?.['why']).toContain(
      'ThrottlingException',
    );
  },
);
