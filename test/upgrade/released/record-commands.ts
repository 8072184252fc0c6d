/**
 * Records command lines that have a `destroy`, in a state folder, in PostgreSQL and in an installation, with a release's
 * own code: `node record-commands.ts <checkout of the release> <folder for the fixtures>`.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { startStateServer } from '../../support/postgres/state-server.ts';
import { fixture, withoutSets } from '../fixture.ts';
import { recordingRepository } from './recording-repository.ts';

const [checkout, target] = [resolve(process.argv[2] ?? '.'), process.argv[3] ?? '.'];

const files = {
  '.gitignore': '.lockkeeper\n',
  'lockkeeper.yaml': 'version: 1\nenvironments:\n  preview: { commands: {} }\n',
  'create.sh': 'echo "id=71-$APP" >> "$LOCKKEEPER_OUTPUT"\n',
  'release.plan.yaml': `version: 1
changes:
  - id: app
    adapter: command
    op: run
    run: sh create.sh
    destroy: echo "$APP $LOCKKEEPER_OUTPUT_ID" >> "$REMOVED"
    outputs: [id]
    env: { APP: "shop-\${ctx.scope}", REMOVED: { secret: env://REMOVED } }
`,
};

/** Pull request 1 has succeeded, and pull request 2 has failed. */
async function recordCli(): Promise<void> {
  const { folder, env, git, commit, lockkeeper, pack } = recordingRepository(checkout);
  const server = await startStateServer();
  const [url, key] = [await server.createDatabase(), Buffer.alloc(32, 'fixture').toString('base64')];
  async function applyInBothStores(pull: string, status: string): Promise<void> {
    for (const store of [{ LOCKKEEPER_STATE_URL: url, LOCKKEEPER_STATE_KEY: key }, undefined]) {
      Object.assign(env, { LOCKKEEPER_STATE_URL: undefined, LOCKKEEPER_STATE_KEY: undefined, ...store });
      const report = await lockkeeper('apply', '--pr', pull, '--state-dir', `.lockkeeper/${store ? 'cache' : 'state'}`);
      assert.equal((report as { receipt: { status: string } }).receipt.status, status, JSON.stringify(report));
    }
  }
  env['REMOVED'] = '/nowhere/removed';
  commit(files);
  git('checkout', '--quiet', '-b', 'one');
  await applyInBothStores('1', 'complete');
  git('checkout', '--quiet', '-b', 'two');
  commit({ 'create.sh': 'exit 1\n' });
  await applyInBothStores('2', 'failed');
  const dump = execFileSync('pg_dump', ['--inserts', '--no-comments', url], { encoding: 'utf8' });
  // Lines with a backslash are commands for `psql`.
  writeFileSync(join(folder, 'state.sql'), dump.replaceAll(/^\\.*$/gm, ''));
  await server.close();
  pack(join(target, 'commands.tar.gz'), { key });
}

/** Pull request 1 has succeeded, 2 has failed, and 3 has renamed and edited its line. Production's removal awaits approval. */
async function recordInstallation(): Promise<void> {
  const { commandLine, createCommandHarness }: typeof import('../../support/harness/commands.ts') = await import(
    `${checkout}/test/support/harness/commands.ts`
  );
  const { answer, runAwaitingApproval }: typeof import('../../support/harness/approvals.ts') = await import(
    `${checkout}/test/support/harness/approvals.ts`
  );
  const { harness, commands } = createCommandHarness();
  const line = (id: string, env: object): object =>
    commandLine(id, { run: './deploy', destroy: './remove', outputs: ['id'], env });
  await harness.release(1, 'one', [line('app', { APP: 'one' })]);
  commands.next = ['apply-failed'];
  await harness.release(2, 'two', [line('app', { APP: 'two' })]);
  const plain = (id: string, env: object): object => ({ ...line(id, env), outputs: [] });
  await harness.release(3, 'three', [plain('app', { APP: 'three' })]);
  const changes = [plain('deploy', { APP: 'three', REGION: 'eu' })];
  await harness.release(3, 'renamed', changes);
  await answer(harness, await runAwaitingApproval(harness, [line('app', { APP: 'live' })]));
  const production = { environment: 'production', scope: 'main', branch: 'main' };
  const removal = await harness.command({ intent: 'destroy', commit: 'one', ...production });
  await harness.quiet();
  assert.equal((await harness.run(removal)).phase, 'awaiting');
  const recorded = fixture.parse({
    made: {
      commit: execFileSync('git', ['-C', checkout, 'rev-parse', 'HEAD'], { encoding: 'utf8' }).trim(),
      by: 'node test/upgrade/released/record-commands.ts <checkout> <folder>',
      about: 'command lines with a destroy command',
    },
    now: harness.clock.now(),
    items: harness.memory.items().map(withoutSets),
    objects: Object.fromEntries(harness.bucket.keys().map((key) => [key, harness.bucket.bodies(key)])),
    messages: harness.queues.waiting().map(({ queue, message, at }) => ({ queue, body: JSON.stringify(message), at })),
    things: [],
    executions: [...harness.states.open.keys()],
    pull: { number: 3, commit: 'renamed', changes },
  });
  writeFileSync(join(target, 'commands.json.gz'), gzipSync(JSON.stringify(recorded), { level: 9 }));
}

await recordInstallation();
await recordCli();
