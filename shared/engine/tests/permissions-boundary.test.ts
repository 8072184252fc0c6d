/** Commands under a permissions boundary that allows only what 0.2.0 needed. */
import { expect, test } from 'vitest';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import type { CommandWork } from '../../model/iac/command-work.ts';
import { awsRequestError } from '../../platform/aws/aws-errors.ts';

const denied = () =>
  Promise.reject(awsRequestError('A request', Object.assign(new Error('not allowed'), { name: 'AccessDenied' })));

const app = commandLine('app', { run: './deploy', destroy: './remove' });

function open(denies: { teardown?: boolean; workerIndex?: boolean }) {
  let isWorker = false;
  const { harness } = createCommandHarness({
    overridePorts: ({ objects, table }) => ({
      objects: {
        ...objects,
        put: (key, ...rest) => (denies.teardown && key.startsWith('teardown/') ? denied() : objects.put(key, ...rest)),
      },
      table: { ...table, list: (query) => (denies.workerIndex && isWorker ? denied() : table.list(query)) },
    }),
  });
  const ran: string[] = [];
  const { tool } = harness.runner;
  harness.runner.tool = (work, at) => {
    ran.push(String((work as unknown as CommandWork).command.text));
    return tool(work, at);
  };
  async function finish(id: string) {
    for (let next = harness.queues.nextAt(); next !== undefined; next = harness.queues.nextAt()) {
      if (next > harness.clock.now()) harness.clock.set(next);
      const one = harness.queues.take();
      isWorker = one?.queue === 'lines';
      if (one) await harness.deliver(one);
    }
    isWorker = false;
    return harness.report(id);
  }
  harness.pull(1, 'first', [app]);
  const options = { busy: 'wait', confirmed: true } as const;
  return {
    harness,
    ran,
    deploy: async () => finish(await harness.event('opened', 1, 'first')),
    destroy: async () =>
      finish(await harness.command({ intent: 'destroy', commit: 'first', scope: 'pr-1', pullRequest: 1, options })),
  };
}

test('without the prefix `teardown/`, a command runs, and its `destroy` uses the commit', async () => {
  const { harness, ran, deploy, destroy } = open({ teardown: true });
  expect([(await deploy()).status, (await destroy()).status]).toEqual(['complete', 'complete']);
  expect(ran).toEqual(['./deploy', './remove']);
  expect(harness.logged).toContainEqual(
    expect.objectContaining({ level: 'warn', message: expect.stringContaining('teardown/ is denied') }),
  );
});

test('without the line worker’s index, a command runs, and its `destroy` fails until that is allowed', async () => {
  const denies = { workerIndex: true };
  const { ran, deploy, destroy } = open(denies);
  expect((await deploy()).status).toBe('complete');
  expect((await destroy()).lines[0]?.problem?.message).toMatch(/index `repo`. Unlike 0.2.0.*permissions boundary/);
  expect(ran).toEqual(['./deploy']);
  denies.workerIndex = false;
  expect((await destroy()).status).toBe('complete');
  expect(ran).toEqual(['./deploy', './remove']);
});
