import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ListQueuesCommand } from '@aws-sdk/client-sqs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { context, type OpTrial, resolve } from '../../infra/adapter-testing/contract/op-contract.ts';
import { startSim } from '../../infra/simulator/sim.ts';
import { providerAdapters } from '../../shared/adapters/registry.ts';
import { sqs } from '../../shared/platform/aws/aws-clients.ts';
import { emulatorAt } from '../contract/aws-target.ts';
import { losingProxy } from '../contract/losing-proxy.ts';
import { queuesAt } from '../contract/queues-at.ts';
import { scriptedEndpoint } from '../contract/scripted-endpoint.ts';
import { accountsOf, type ProviderAccount } from './accounts.ts';
import { fakeVariables } from './fakes.ts';
import { liveTrials } from './provider-trial.ts';

const keys = { AWS_ACCESS_KEY_ID: 'canary-id', AWS_SECRET_ACCESS_KEY: 'canary-key', AWS_REGION: 'eu-west-1' };

describe('choosing accounts', () => {
  test('a profile, a token without a project and a production key select nothing, and each skip has its reason', () => {
    const accounts = accountsOf({
      AWS_PROFILE: 'prod',
      AWS_REGION: 'eu-west-1',
      NEON_API_KEY: 'canary',
      VERCEL_TOKEN: '',
      CLERK_SECRET_KEY: 'sk_live_canary',
    });
    expect(accounts).toMatchObject({ aws: undefined, providers: [] });
    expect(accounts.skipped.slice(0, 4)).toEqual([
      'DynamoDB, S3, SQS, Step Functions: set AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY',
      'neon.branch: set LOCKKEEPER_LIVE_NEON_PROJECT',
      'vercel.env: set VERCEL_TOKEN, LOCKKEEPER_LIVE_VERCEL_PROJECT',
      expect.stringContaining('production instance'),
    ]);
    expect(JSON.stringify(accounts)).not.toContain('canary');
  });

  test('AWS keys select the regional endpoints, and Step Functions also needs a role', () => {
    const { aws, skipped } = accountsOf(keys);
    expect(aws?.environment).toMatchObject({ ...keys, AWS_ENDPOINT_URL_SFN: 'https://states.eu-west-1.amazonaws.com' });
    expect(skipped).toContain('Step Functions: set LOCKKEEPER_LIVE_SFN_ROLE_ARN');
  });

  test('an emulator replaces AWS and never gets the real keys', () => {
    expect(accountsOf({ ...keys, AWS_ENDPOINT_URL: 'http://127.0.0.1:1' }).aws).toEqual(
      emulatorAt('http://127.0.0.1:1'),
    );
  });
});

test('a request through the fault proxy has the same host and signature as a direct one', async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  const seen: unknown[] = [];
  const server = createServer(({ headers }, response) => {
    seen.push([headers.host, headers.authorization]);
    response.end('{}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const proxy = await losingProxy(url);
  onTestFinished(() => {
    vi.useRealTimers();
    server.close().closeAllConnections();
    return proxy.stop();
  });
  for (const client of [sqs(emulatorAt(url).environment), proxy.signed(sqs(emulatorAt(proxy.url).environment))]) {
    // The SDK's own retry middleware adds a random header that is signed.
    client.middlewareStack.add((next) => next, {
      name: 'retryMiddleware',
      step: 'finalizeRequest',
      priority: 'high',
      override: true,
    });
    await client.send(new ListQueuesCommand({}));
  }
  expect(seen).toEqual([[new URL(url).host, expect.stringContaining('Signature=')], seen[0]]);
});

describe('cleaning up', () => {
  test('a set-up that fails half way deletes what it created, even if one deletion fails', async () => {
    const endpoint = await scriptedEndpoint(({ operation, input }) =>
      operation === 'CreateQueue'
        ? { body: { QueueUrl: input['QueueName'] } }
        : { status: 400, body: { __type: 'AccessDenied' } },
    );
    onTestFinished(endpoint.stop);
    await expect(queuesAt(emulatorAt(endpoint.url))).rejects.toThrow('Clean-up failed');
    const named = (name: string, key: string) =>
      endpoint.requests.filter(({ operation }) => operation === name).map(({ input }) => input[key]);
    expect(named('DeleteQueue', 'QueueUrl')).toHaveLength(2);
    expect(named('DeleteQueue', 'QueueUrl').reverse()).toEqual(named('CreateQueue', 'QueueName'));
  });

  /** Creates a trial's resources and drops the response. */
  async function create({ op, world, secrets, ...trial }: OpTrial) {
    const connection = await world();
    const call = { ...connection.call, identity: await op.identity(connection.call) };
    const params = resolve(op.defaults(trial.params, context), secrets);
    const reading = await op.read(params, call);
    connection.loseNextAnswer();
    await expect(op.apply(params, reading, op.diff(params, reading, context), call)).rejects.toMatchObject({
      code: 'PROVIDER_TRANSIENT',
    });
    return { stop: connection.stop, exists: async () => (await op.read(params, call)).resources.length > 0 };
  }

  test.each(providerAdapters.map(({ name }) => name))(
    '%s: a create with a lost response is removed, and resources of other runs stay',
    async (name) => {
      const sim = await startSim();
      onTestFinished(() => sim.stop());
      const account = accountsOf(fakeVariables(sim)).providers.find(
        ({ adapter }) => adapter === name,
      ) as ProviderAccount;
      const [ours, theirs] = [liveTrials(account), liveTrials(account)];
      for (const [index, trial] of ours.entries()) {
        const [removed, kept] = [await create(trial), await create(theirs[index] as OpTrial)];
        await removed.stop();
        expect([await removed.exists(), await kept.exists()]).toEqual([false, true]);
      }
    },
  );
});
