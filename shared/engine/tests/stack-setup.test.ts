/** A line's `setup` in whole runs: a real shell, the real job and the fake Pulumi. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { answer, putPolicy } from '../../../test/support/harness/approvals.ts';
import { commitOf } from '../../../test/support/harness/harness.ts';
import { createPulumiHarness, pulumiLine } from '../../../test/support/harness/pulumi.ts';
import { createStackHarness, stackLine, stacksPolicy } from '../../../test/support/harness/stacks.ts';
import type { Run } from '../../model/run/run.ts';

/** Writes a program whose `size` is the number of times that the script has run, so no two runs agree. */
const generate = `env >> "$SEEN"; echo run >> "$SEEN"; mkdir -p out/net
printf '{"name":"shop","runtime":"yaml","resources":{"a":{"type":"aws:s3/bucket:Bucket","properties":{"size":%s}}}}' \\
  "$(grep -c '^run$' "$SEEN")" > out/net/Pulumi.yaml`;

function open(more: object = {}, stacks: object = {}, production: object = {}) {
  const self = createPulumiHarness();
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-setup-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { harness } = self;
  harness.secrets.set('NPM', 'CANARY-of-setup');
  harness.secrets.set('CLOUD', 'CANARY-of-the-tool');
  putPolicy(harness, stacksPolicy({ env: self.environment, ...stacks }, production));
  harness.code.commit(commitOf('one'), 'infra/generate.sh', generate);
  const setup_env = { SEEN: join(folder, 'seen'), NPM_TOKEN: { secret: 'env://NPM' } };
  const line = pulumiLine('net', { path: 'infra/out/net', setup: 'sh generate.sh', setup_env, ...more });
  async function ask(): Promise<Run> {
    harness.pull(7, 'one', [line]);
    const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
    await harness.quiet();
    return harness.run(id);
  }
  const seen = (): string => readFileSync(setup_env.SEEN, 'utf8');
  return { ...self, line, ask, seen, runs: () => seen().match(/^run$/gm)?.length };
}

test.each([false, true])('the apply uses the files of the approved plan (recheck: %s) [SEC-300]', async (recheck) => {
  const { harness, backend, ask, runs } = open({}, {}, { recheck });
  const run = await ask();
  expect((await harness.report(run.id))?.lines).toMatchObject([{ notes: { setup: 'sh generate.sh' } }]);
  expect(await answer(harness, run)).toMatchObject({ outcome: 'complete' });
  expect([backend().world(), runs()]).toMatchObject([{ a: { size: 1 } }, 1]);
});

test('a later stage of the run plans an applied stack with the files that were applied', async () => {
  const { harness, runner } = createStackHarness();
  const lines = [stackLine('web', { a: '1' }, { setup: 'make' }), stackLine('db', { a: '1' })];
  harness.pull(7, 'one', [...lines, stackLine('app', { a: '1' }, { depends_on: ['db'] })]);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  expect(await answer(harness, await harness.run(id))).toMatchObject({ phase: 'awaiting' });
  const [first, applied, ...later] = runner.began.map(({ work }) => work).filter(({ setup }) => setup);
  expect([first?.generatedBy, ...later.map(({ generatedBy }) => generatedBy)]).toEqual([
    undefined,
    // The plan project's role reads only its own folder.
    {
      object: expect.stringMatching(/^tools\/plan\//),
      key: expect.any(String),
      sha256: applied?.approved?.plan?.sha256,
    },
  ]);
});

test('a recheck gets no files from a saved plan that was altered, and nothing is applied', async () => {
  const self = createStackHarness();
  const { harness, runner } = self;
  putPolicy(harness, stacksPolicy({}, { recheck: true }));
  harness.pull(7, 'one', [stackLine('net', { a: '1' }, { setup: 'make' })]);
  const id = await harness.command({ commit: 'one', environment: 'production', scope: 'main' });
  await harness.quiet();
  for (const key of harness.bucket.keys().filter((one) => one.startsWith('plans/saved/')))
    harness.bucket.plant(key, 'altered');
  expect(await answer(harness, await harness.run(id))).toMatchObject({ outcome: 'failed' });
  expect(self.jobs()).toEqual(['plan', 'plan', 'apply']);
  expect([runner.began[1]?.work.generatedBy, self.state().live.size]).toEqual([undefined, 0]);
});

/** Its cache differs every time. */
const installLarge =
  'mkdir -p node_modules/.cache; head -c 13000000 /dev/zero > node_modules/large; echo $$ > node_modules/.cache/a';

test('large dependencies are installed again, and everything else is still that of the plan', async () => {
  const { harness, backend, ask, runs } = open({ setup: `${installLarge}; sh generate.sh` });
  expect(await answer(harness, await ask())).toMatchObject({ outcome: 'complete' });
  expect([backend().world(), runs()]).toMatchObject([{ a: { size: 1 } }, 2]);
});

test('nothing is applied if large dependencies differ from those of the plan [SEC-320] [MUT-320]', async () => {
  const { harness, calls, ask } = open({ setup: `${installLarge}; echo $$ > node_modules/a.js; sh generate.sh` });
  const run = await ask();
  const planned = calls.length;
  expect(await answer(harness, run)).toMatchObject({ outcome: 'failed' });
  const report = await harness.report(run.id);
  expect(report?.lines[0]?.problem?.message).toContain('did not install the same files in infra/node_modules');
  expect([calls.length, report?.managed]).toEqual([planned, 0]);
});

test('setup gets its own variables and the policy’s plain ones, and no secret of the tool [SEC-301] [MUT-300]', async () => {
  const { harness, line, seen } = open({}, { secrets: { CLOUD_TOKEN: 'env://CLOUD' } });
  expect(await harness.release(7, 'one', [line])).toMatchObject({ outcome: 'complete' });
  expect(seen()).toContain('NPM_TOKEN=CANARY-of-setup');
  expect(seen()).toContain('PULUMI_BACKEND_URL=');
  expect(seen()).not.toContain('CANARY-of-the-tool');
});

test('a destroy runs the setup of the last release, with its variables', async () => {
  const { harness, backend, line, seen } = open();
  await harness.release(7, 'one', [line]);
  const released = seen();
  expect(await harness.close(7, 'one')).toMatchObject({ outcome: 'complete' });
  expect(backend().world()).toEqual({});
  expect(seen().slice(released.length)).toContain('NPM_TOKEN=CANARY-of-setup');
});

test.each([
  ['echo "$NPM_TOKEN"; exit 3', '`setup` exited with status 3, so pulumi was not run.'],
  [['no-such-program'], '`setup` could not start: `no-such-program` was not found'],
  ['mkdir other', '`setup` ran in infra, but did not create infra/out/net.'],
  ['mkdir out; ln -s /usr out/net', 'there is no folder infra/out/net'],
  ['VERSION=$(git describe) sh generate.sh', '`setup` reads the git repository'],
])('the setup %j fails the line before the tool runs', async (setup, message) => {
  const { harness, calls, line } = open({ setup });
  const report = await harness.report((await harness.release(7, 'one', [line])).id);
  expect(report?.lines[0]?.problem?.message).toContain(message);
  expect([calls, report?.managed]).toEqual([[], 0]);
  expect(JSON.stringify(report)).not.toContain('CANARY');
});
