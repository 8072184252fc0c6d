/** Scenarios whose stacks are too wide for a table item. Their variables are generated, so they are not YAML files. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { z } from 'zod';
import { type ClockedCloud, openCloud } from '../support/harness/cloud.ts';
import { createFixture, type ScenarioFixture } from './fixture.ts';
import { playOn } from './play.ts';
import { scenarioSchema } from './scenario.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud();
});
afterAll(() => cloud.stop());

/** Long names fill an item with few resources, which keeps the tests cheap. */
const names = Array.from({ length: 200 }, (_, at) => `r${at}_${'x'.repeat(600)}`);
const all = (value: string) => Object.fromEntries(names.map((name) => [name, value]));
const stack = (id: string, variables: object) => ({
  id,
  adapter: 'terraform',
  op: 'root',
  path: `infra/${id}`,
  variables,
});

const robin = { github: 'robin', slack: 'U0000ROBIN', aws: 'arn:aws:iam::111122223333:user/robin' };
const production = { stacks: {}, approvers: [robin], allow_self: true, slack: { channel: 'C0RELEASES' } };
const approve = { command: 'approve $digest', as: 'robin' };

async function played(settings: object, plan: object, steps: object[]): Promise<ScenarioFixture> {
  const policy = { version: 1, events: { push: ['production'] }, environments: { production: settings } };
  const scenario = { name: 'a wide stack', policy, plan, steps } as z.input<typeof scenarioSchema>;
  const fixture = createFixture(cloud, scenarioSchema.parse(scenario));
  const { memory } = fixture.house;
  const { write } = memory.table;
  let largest = 0;
  memory.table.write = async (key, change, when) => {
    const response = await write(key, change, when);
    largest = Math.max(largest, JSON.stringify(memory.peek(key.pk, key.sk) ?? {}).length);
    return response;
  };
  await playOn(fixture);
  expect(largest).toBeGreaterThan(0);
  expect(largest).toBeLessThan(400 * 1024);
  expect(fixture.house.bucket.keys().some((key) => key.startsWith('runs/details/'))).toBe(true);
  return fixture;
}

it('two wide stacks are approved, rechecked and destroyed, and no summary hides a deletion', async () => {
  const summary = ['200 resources, such as', 'thing.zone', 'thing.zdb', 'lockkeeper run receipt'];
  await played(
    { ...production, recheck: true },
    [stack('net', { ...all('1'), zone: '1' }), stack('app', { ...all('1'), zdb: '1' })],
    [
      { main: true },
      { ...approve, expect: { status: 'complete' } },
      {
        main: true,
        plan: [stack('net', all('2')), stack('app', { ...all('2'), zdb: 'new:2' })],
        expect: {
          status: 'awaiting',
          check: { title: '1 to delete, 1 to replace, 400 to update', says: summary },
          card: [...summary.slice(0, 3), '(line `net`): `value`', '(line `app`): `value`'],
        },
      },
      // The last resource is in no summary, and not in the item.
      { stack: { live: { [names.at(-1) as string]: 'by hand' } } },
      { ...approve, expect: { status: 'awaiting', stops: [{ step: 'guard', cause: 'drift' }] } },
      { ...approve, expect: { status: 'complete', lines: { net: 'applied', app: 'applied' }, says: summary } },
      { command: 'receipt $run', expect: { says: [`thing.${names.at(-1)}`, '!such as'] } },
      { command: 'destroy --env production', as: 'robin', expect: { status: 'awaiting', says: '401 to delete' } },
      { ...approve, expect: { status: 'complete', lines: { net: 'destroyed', app: 'destroyed' } } },
    ],
  );
});

it('an apply that fails half way names the command that lists what was and was not done', async () => {
  const last = `thing.${names.toSorted().at(-1)}`;
  await played(
    production,
    [stack('net', all('1'))],
    [
      { stack: { breaks: 120 } },
      { main: true },
      { ...approve, expect: { status: 'failed', says: ['complete lists', '`lockkeeper run output'] } },
      { command: 'tool-output $run net', expect: { says: ['Done (120):', 'Not done (80):', last] } },
      { stack: { breaks: null } },
      { main: true, expect: { status: 'awaiting', check: { title: '80 to create' } } },
      { ...approve, expect: { status: 'complete' } },
    ],
  );
});

it('with on_failure: continue, a wide stack that fails is left out of the next approval', async () => {
  const later = { ...stack('app', all('1')), depends_on: ['db'] };
  await played(
    production,
    { version: 1, on_failure: 'continue', changes: [stack('net', all('1')), stack('db', { a: '1' }), later] },
    [
      { stack: { breaks: 120 } },
      { main: true, expect: { status: 'awaiting', lines: { net: 'create', app: 'pending' } } },
      { ...approve, expect: { status: 'awaiting', says: ['Failed: net'], lines: { app: 'create' } } },
      { stack: { breaks: null } },
      { ...approve, expect: { status: 'failed', lines: { net: 'failed', app: 'applied' } } },
      { main: true, expect: { status: 'awaiting', lines: { db: 'unchanged', app: 'unchanged' } } },
      { ...approve, expect: { status: 'complete', lines: { net: 'applied' } } },
    ],
  );
});

it('wide drift is notified once, summarized on the dashboard and repaired from it', async () => {
  await played(
    { ...production, drift: { enabled: true, schedule: '1h' } },
    [stack('net', { ...all('1'), zone: '1' })],
    [
      { main: true, expect: { dashboard: ['201 resources, such as', 'lockkeeper run receipt'] } },
      { ...approve, expect: { status: 'complete' } },
      { stack: { live: { ...all('by hand'), zone: null } } },
      {
        schedule: 60,
        expect: {
          status: 'complete',
          findings: { net: { news: 201 } },
          card: ['201 resources', 'thing.zone'],
          dashboard: ['**Repair** 201 drifted', '200 resources, such as', 'thing.zone', 'lockkeeper run receipt'],
        },
      },
      { schedule: 60, expect: { findings: { net: { news: 0 } }, notices: [] } },
      {
        checkbox: { box: 'repair', environment: 'production', line: 'net' },
        as: 'robin',
        expect: { status: 'complete', rows: { 'production/net': 'in-sync' }, found: { net: { drifted: [] } } },
      },
    ],
  );
});
