/**
 * Records installations in which one scope relies on another's resources, with a release's own code:
 * `node record-shared-resources.ts <checkout of the release> <fixtures.json.gz>`.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { withoutSets } from '../fixture.ts';
import {
  openSharedInstallation,
  type SharedFixture,
  type SharedInstallation,
  secondPull,
  sharedFixture,
} from './shared-installation.ts';

const checkout = resolve(process.argv[2] ?? '.');
const { answer, throughAws }: typeof import('../../support/harness/approvals.ts') = await import(
  `${checkout}/test/support/harness/approvals.ts`
);
const { commitOf }: typeof import('../../support/harness/harness.ts') = await import(
  `${checkout}/test/support/harness/harness.ts`
);

/** A database with a fixed name, and a value that can be updated. */
const shared = [
  { id: 'db', adapter: 'neon', op: 'branch', name: 'reports' },
  { id: 'setting', things: { mode: 'on' } },
];
const own = { id: 'own', things: { own: '1' } };

interface Story extends SharedInstallation {
  /** Approves the run if it asks, and checks how it ends. */
  finish(run: string, outcome?: string): Promise<void>;
  release(commit: string, outcome?: string): Promise<void>;
}

/** Commit `shared` has the shared lines, and `using` has one more. */
const stories: Record<string, (story: Story) => Promise<void>> = {
  async 'production uses a preview'({ pull, release }) {
    await pull(1, 'shared');
    await release('using');
  },
  async 'production uses a preview and writes nothing'({ pull, release }) {
    await pull(1, 'shared');
    await release('shared');
  },
  async 'production uses a preview, then prunes'({ harness, pull, release, finish }) {
    await pull(1, 'shared');
    await release('using');
    await release('shared');
    const options = { busy: 'fail', confirmed: true } as const;
    await finish(
      await harness.command({
        intent: 'prune',
        commit: 'shared',
        environment: 'production',
        scope: 'main',
        branch: 'main',
        options,
      }),
    );
    assert.deepEqual(harness.provider.names(), ['mode=on']);
  },
  async 'production uses a preview, then fails'({ harness, commit, pull, release }) {
    await pull(1, 'shared');
    await release('using');
    commit('broken', [...shared, own, { id: 'broken', things: { key: { secret: 'env://MISSING' } } }]);
    await release('broken', 'failed');
    assert.equal(harness.provider.names().length, 2);
  },
  async 'a preview uses a preview'({ pull }) {
    await pull(1, 'shared');
    await pull(2, 'using');
  },
  async 'a preview uses a preview, then fails'({ commit, pull }) {
    await pull(1, 'shared');
    await pull(2, 'using');
    commit('broken', [
      { id: 'broken', things: { key: { secret: 'env://MISSING' } } },
      ...shared.map((line) => ({ ...line, depends_on: ['broken'] })),
      own,
    ]);
    await pull(2, 'broken');
  },
  async 'a preview uses production'({ pull, release }) {
    await release('shared');
    await pull(2, 'using');
  },
  async 'a closed preview used a preview'({ pull }) {
    await pull(1, 'shared');
    await pull(2, 'using');
    await pull(2, 'using', false);
  },
  async 'a second repository uses a default name'({ commit, pull }) {
    commit('default', [{ id: 'db', adapter: 'neon', op: 'branch' }]);
    await pull(5, 'default');
    await pull(secondPull + 5, 'default');
  },
};

async function recorded(about: string, play: (story: Story) => Promise<void>): Promise<SharedFixture> {
  const installation = await openSharedInstallation(checkout, {}, 'deployed');
  const { harness, sim, commit, commits, pulls } = installation;
  let main = 'first';
  commit(main, []);
  harness.code.tips.set('main', commitOf(main));
  commit('shared', shared);
  commit('using', [...shared, own]);

  async function finish(id: string, outcome = 'complete'): Promise<void> {
    await harness.quiet();
    const run = await harness.run(id);
    const ended = run.phase === 'awaiting' ? await answer(harness, run, 'approve', throughAws('kim')) : run;
    assert.equal(ended.outcome, outcome, JSON.stringify(await harness.report(id)));
  }
  async function release(name: string, outcome?: string): Promise<void> {
    main = name;
    await finish(await harness.push(name), outcome);
  }

  await play({ ...installation, finish, release });
  await sim.stop();
  return sharedFixture.parse({
    made: {
      commit: execFileSync('git', ['-C', checkout, 'rev-parse', 'HEAD'], { encoding: 'utf8' }).trim(),
      by: 'node test/upgrade/released/record-shared-resources.ts <checkout>',
      about,
    },
    now: harness.clock.now(),
    items: harness.memory.items().map(withoutSets),
    objects: Object.fromEntries(harness.bucket.keys().map((key) => [key, harness.bucket.bodies(key)])),
    messages: harness.queues.waiting().map(({ queue, message, at }) => ({ queue, body: JSON.stringify(message), at })),
    things: harness.provider.things(),
    executions: [...harness.states.open.keys()],
    cloud: { source: sim.state().source, neon: sim.state().neon },
    commits,
    main,
    pulls,
  });
}

const fixtures: SharedFixture[] = [];
for (const [about, play] of Object.entries(stories)) fixtures.push(await recorded(about, play));
writeFileSync(process.argv[3] ?? 'fixtures.json.gz', gzipSync(JSON.stringify(fixtures), { level: 9 }));
