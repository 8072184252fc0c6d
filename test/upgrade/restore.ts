import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { controlMessage } from '../../events/control-message.ts';
import { lineMessage } from '../../events/line-message.ts';
import type { Item } from '../../shared/ports/table.ts';
import { openWorkbench, type Workbench } from '../support/ports/workbench.ts';
import { type Fixture, fixture, withSets } from './fixture.ts';

export const readFixture = (state: string): Fixture => fixture.parse(JSON.parse(readFileSync(join(import.meta.dirname, 'fixtures', `${state}.json`), 'utf8')));

/** Harness options that avoid the fixture's write ids and reproduce its resource ids. */
export const goesOn = { idPrefix: 'N', thingId: (count: number) => `id-${count}` } as const;

/** Runs the current code on a fixture. @param options.machine whether state machine executions survive the upgrade, as they do on AWS. */
export async function restore(from: Fixture, { machine = true }: { readonly machine?: boolean } = {}): Promise<Workbench> {
  const bench = openWorkbench('embedded', goesOn);
  await plant(bench, from);
  if (machine) await liveOn(bench, from);
  queueAgain(bench, from);
  bench.memory.writes.length = 0;
  return bench;
}

/** Loads everything except messages. The harness must use {@link fixtureOptions}. */
export async function plant(bench: Workbench, from: Fixture): Promise<void> {
  bench.secrets.set('STRIPE_KEY', 'a secret value of the fixture');
  bench.pull(from.pull.number, from.pull.commit, from.pull.changes);
  for (const thing of from.things) {
    bench.clock.set(thing.createdAt);
    const made = bench.provider.edit(thing.name, thing.value, thing.place);
    if (made.id !== thing.id) throw new Error(`${thing.name} is ${made.id} here and was ${thing.id}`);
  }
  bench.clock.set(from.now);
  for (const [key, bodies] of Object.entries(from.objects)) for (const body of bodies) bench.bucket.plant(key, body);
  for (const item of from.items) {
    const { pk, sk, ...attributes } = withSets(item) as Item;
    await bench.memory.table.write({ pk, sk }, { put: attributes }, { is: 'always' });
  }
}

/** Queues the fixture's messages after parsing them with the handlers' schemas. */
export function queueAgain(bench: Workbench, { messages }: Fixture): void {
  for (const { queue, body, at } of messages) {
    const message: unknown = JSON.parse(body);
    if (queue === 'control') bench.queues.deliver({ queue, message: controlMessage.parse(message), at });
    else bench.queues.deliver({ queue, message: lineMessage.parse(message), at });
  }
}

/** Tokens are sequential, so restarting executions in order reproduces the stored ones. */
export async function liveOn(bench: Workbench, { executions, items }: Fixture): Promise<void> {
  for (const name of executions) {
    const run = items.find((item) => item['execution'] === name);
    const repository = run?.['repository'] as { id: string };
    await bench.states.machine.start(name, { enter: 'ask', run: run?.['id'], group: repository.id, expiresSeconds: 86_400 });
    bench.queues.take('control');
  }
}
