import { expect, test } from 'vitest';
import { exampleRegistry } from '../../support/ports/example-op.ts';
import { playCase } from './cases/case.ts';
import { open } from './cases/deliveries.ts';
import { runScenario } from './enumerate.ts';
import { pullHook } from './hooks.ts';
import { scenarios } from './scenarios/all.ts';
import { coverageText, tableOf } from './table.ts';

const changes = [{ id: 'a', things: { a: '1' } }];

test('an exception fails a case without counting as an invariant violation', async () => {
  const fails = async (): Promise<never> => Promise.reject(new TypeError('nothing here'));
  expect((await playCase({ play: fails }))[0]).toMatch(/^thrown: TypeError: nothing here/);
  const finds = async (): Promise<never> => Promise.reject(new Error('I2: something is left'));
  expect((await playCase({ play: finds }))[0]).toBe('I2: something is left');
});

test('an unexpected job error is reported whatever the outcome', async () => {
  const find: typeof exampleRegistry.find = () => {
    throw new TypeError('find is no function');
  };
  const broken = await playCase({
    options: { registry: { ...exampleRegistry, find } },
    play: (simulator) => open(simulator, changes),
  });
  expect(broken).toContain('thrown: job failed: find is no function');
});

test('a case ends with the same final checks as a scenario', async () => {
  const asIs = async (simulator: Parameters<typeof open>[0]): Promise<void> => open(simulator, changes);
  expect(await playCase({ play: asIs })).toEqual([]);
  // Deleting a resource gives the second apply something to write, which must be detected.
  const broken = await playCase({
    async play(simulator) {
      await open(simulator, changes);
      await simulator.runUntilIdle();
      const { send } = simulator.harness.provider.http;
      simulator.harness.provider.http.send = async (request) => {
        const answer = await send(request);
        if (request.method === 'GET') simulator.harness.provider.remove('a');
        return answer;
      };
      await simulator.hook(pullHook('synchronize', 7, 'one'));
    },
  });
  expect(broken).toEqual(expect.arrayContaining([expect.stringMatching(/^I3: a second apply sent POST a/)]));
});

test('the summary counts injected faults and invariant coverage', async () => {
  const { judged } = await runScenario(scenarios[0] as (typeof scenarios)[number]);
  const verdict = { broken: [], deliveries: 1, befell: true, judged };
  const verdicts = [
    { ...verdict, id: 'update/000-table.write/paused' },
    { ...verdict, id: 'update/001-table.write/paused', befell: false },
    { ...verdict, id: 'update/002-table.write/paused', broken: ['I9: two of them'], befell: false },
  ];
  expect(tableOf(verdicts)).toMatch(/^update .* 1\/2 /m);
  expect(coverageText(verdicts)).toMatch(/^I3 +3 +3 second applies$/m);
  expect(coverageText(verdicts)).toMatch(/^I7 +0 +0 writes in a protected environment$/m);
});
