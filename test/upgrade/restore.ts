import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { controlMessage } from '../../events/control/control-message.ts';
import { lineMessage } from '../../events/line-message.ts';
import type { Item } from '../../shared/ports/table.ts';
import { createHarness, type Harness } from '../support/harness/harness.ts';
import { type Fixture, fixture, withSets } from './fixture.ts';

export const readFixture = (state: string): Fixture =>
  fixture.parse(JSON.parse(readFileSync(join(import.meta.dirname, 'fixtures', `${state}.json`), 'utf8')));

/** Harness options that avoid the fixture's write ids and reproduce its resource ids. */
export const fixtureOptions = { idPrefix: 'N', thingId: (count: number) => `id-${count}` } as const;

/** Runs the current code on a fixture. @param options.machine whether state machine executions survive the upgrade, as they do on AWS. */
export async function restore(
  from: Fixture,
  { machine = true }: { readonly machine?: boolean } = {},
): Promise<Harness> {
  const harness = createHarness('local', fixtureOptions);
  await loadStores(harness, from);
  if (machine) await restoreExecutions(harness, from);
  queueAgain(harness, from);
  harness.memory.writes.length = 0;
  return harness;
}

/** Loads everything except messages. The harness must use {@link fixtureOptions}. */
export async function loadStores(
  harness: Harness,
  from: Omit<Fixture, 'pull'> & Partial<Pick<Fixture, 'pull'>>,
): Promise<void> {
  harness.secrets.set('STRIPE_KEY', 'a secret value of the fixture');
  if (from.pull) harness.pull(from.pull.number, from.pull.commit, from.pull.changes);
  for (const thing of from.things) {
    harness.clock.set(thing.createdAt);
    const made = harness.provider.edit(thing.name, thing.value, thing.place);
    if (made.id !== thing.id) throw new Error(`${thing.name} is ${made.id} here and was ${thing.id}`);
  }
  harness.clock.set(from.now);
  for (const [key, bodies] of Object.entries(from.objects)) for (const body of bodies) harness.bucket.plant(key, body);
  for (const item of from.items) {
    const { pk, sk, ...attributes } = withSets(item) as Item;
    await harness.memory.table.write({ pk, sk }, { put: attributes }, { is: 'always' });
  }
}

/** Queues the fixture's messages after parsing them with the handlers' schemas. */
export function queueAgain(harness: Harness, { messages }: Fixture): void {
  for (const { queue, body, at } of messages) {
    const message: unknown = JSON.parse(body);
    if (queue === 'control') harness.queues.deliver({ queue, message: controlMessage.parse(message), at });
    else harness.queues.deliver({ queue, message: lineMessage.parse(message), at });
  }
}

/** Tokens are sequential, so restarting executions in order reproduces the stored ones. */
export async function restoreExecutions(harness: Harness, { executions, items }: Fixture): Promise<void> {
  for (const name of executions) {
    const run = items.find((item) => item['execution'] === name);
    const repository = run?.['repository'] as { id: string };
    await harness.states.machine.start(name, {
      enter: 'ask',
      run: run?.['id'],
      group: repository.id,
      expiresSeconds: 86_400,
    });
    harness.queues.take('control');
  }
}
