/**
 * Writes a fixture with the code of another checkout, so that its bytes are that code's own:
 *
 *     git worktree add <folder> <commit> && ln -s "$PWD/node_modules" <folder>/node_modules
 *     node test/upgrade/record.ts <folder> <state> > test/upgrade/fixtures/<state>.json && npx biome format --write test/upgrade/fixtures
 */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Harness } from '../support/harness/harness.ts';
import type { Queued } from '../support/ports/memory-queues.ts';
import { type Fixture, withoutSets } from './fixture.ts';

/** Covers a dependency, a secret and a deployment output. */
const changes = [
  { id: 'made', things: { first: '1' } },
  { id: 'queued', things: { second: { from: 'made.id' } } },
  { id: 'secret', things: { third: { secret: 'env://STRIPE_KEY' } } },
];
const awaiting = [...changes, { id: 'deployed', things: { fourth: { from: 'made.url' } } }];
const number = 7;
const commit = 'one';

/** Each entry advances the system to the state to record. */
const states: Readonly<
  Record<
    string,
    { readonly about: string; readonly changes: readonly object[]; play(harness: Harness, code: Code): Promise<void> }
  >
> = {
  intake: {
    about: 'a webhook is recorded and its message queued; nothing has read it',
    changes,
    play: async (harness) => void (await harness.event('opened', number, commit)),
  },
  line: {
    about: 'a run applies: its first line is done, the two others are queued',
    changes,
    async play(harness) {
      await harness.event('opened', number, commit);
      await deliverUntil(harness, (message) => message.queue === 'lines');
      await deliverUntil(harness, (message) => message.queue === 'lines' && message.message.line !== 'made');
    },
  },
  waiting: {
    about: 'a run is partial: one line waits for a deployment',
    changes: awaiting,
    async play(harness) {
      await harness.event('opened', number, commit);
      await harness.quiet();
    },
  },
  parked: {
    about: 'a run of production is planned and parked at its question',
    changes,
    async play(harness) {
      await harness.command({ commit, environment: 'production', scope: 'main' });
      await harness.quiet();
    },
  },
  approved: {
    about: 'the parked run is approved and guarded: its lines are queued with the effects they were approved for',
    changes,
    async play(harness, { decide }) {
      const id = await harness.command({ commit, environment: 'production', scope: 'main' });
      await harness.quiet();
      const { approval, repository } = await harness.run(id);
      if (approval.request === undefined) throw new Error('the run asks nothing');
      const at = new Date(harness.clock.now()).toISOString();
      await decide(
        harness.world(),
        { ...approval.request, run: id },
        { verdict: 'approve', person: { name: 'kim', through: 'machine' }, at },
      );
      await harness.world().queues.control({ format: 1, run: id, group: repository.id });
      await deliverUntil(harness, (message) => message.queue === 'lines');
    },
  },
};

/** The old checkout's function for recording a decision. */
type Code = { decide: typeof import('../../shared/store/approvals/decision.ts').recordDecision };

/** Delivers in order until only messages for the fixture remain. */
async function deliverUntil(harness: Harness, kept: (message: Queued) => boolean): Promise<void> {
  for (;;) {
    const ready = harness.queues.waiting().findIndex((message) => !kept(message));
    if (ready < 0) return;
    await harness.deliver(harness.queues.takeAt(ready) as Queued);
  }
}

const noDecisions: Code['decide'] = () => {
  throw new Error('this code knows no decisions');
};

async function recorded(checkout: string, state: string): Promise<Fixture> {
  const found = states[state];
  if (found === undefined) throw new Error(`there is no state ${state}: ${Object.keys(states).join(', ')}`);
  const { openWorkbench } = (await import(join(resolve(checkout), 'test/ports/workbench.ts'))) as {
    openWorkbench(): Harness;
  };
  const harness = openWorkbench();
  harness.secrets.set('STRIPE_KEY', 'a secret value of the fixture');
  harness.pull(number, commit, found.changes);
  const decision = join(resolve(checkout), 'shared/approvals/decision.ts');
  await found.play(harness, existsSync(decision) ? ((await import(decision)) as Code) : { decide: noDecisions });
  const objects = Object.fromEntries(harness.bucket.keys().map((key) => [key, harness.bucket.bodies(key)]));
  const things = harness.provider
    .names()
    .map((named) => harness.provider.find(named.slice(0, named.indexOf('='))) as Fixture['things'][number]);
  return {
    made: {
      commit: execFileSync('git', ['-C', checkout, 'rev-parse', 'HEAD'], { encoding: 'utf8' }).trim(),
      by: `node test/upgrade/record.ts <checkout> ${state}`,
      about: found.about,
    },
    now: harness.clock.now(),
    items: harness.memory.items().map((item) => withoutSets(item) as Fixture['items'][number]),
    objects,
    messages: harness.queues.waiting().map(({ queue, message, at }) => ({ queue, body: JSON.stringify(message), at })),
    things: things.sort((a, b) => Number(a.id.slice(3)) - Number(b.id.slice(3))),
    executions: [...(harness.states?.open.keys() ?? [])],
    pull: { number, commit, changes: found.changes as Fixture['pull']['changes'] },
  };
}

if (import.meta.main) {
  const [checkout = '.', state = ''] = process.argv.slice(2);
  process.stdout.write(`${JSON.stringify(await recorded(checkout, state), undefined, 1)}\n`);
}
