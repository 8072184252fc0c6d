import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { stackResult } from '../../../shared/iac/jobs/outcome-codec.ts';
import type { CommandText, CommandWork } from '../../../shared/model/iac/command-work.ts';
import { type JobFixture, openJobFixture } from '../job.fixture.ts';

const url = 'postgres://app:CANARY-password-1@db.example/shop';

const workIn = async (jobs: JobFixture, text: CommandText): Promise<CommandWork> => ({
  format: 1,
  tool: 'command',
  do: 'run',
  root: { path: 'app' },
  source: await jobs.source({ 'app/note.txt': 'from the commit\n' }),
  variables: {},
  secretVariables: [],
  environment: {},
  command: {
    text,
    environment: { DATABASE_URL: url, BRANCH: '$(touch injected); `id`', STARTED: join(jobs.folder, 'started') },
  },
  outputs: {},
  mask: [url],
  timeoutMs: 60_000,
});

async function run(text: CommandText, more: Partial<CommandWork> = {}, stopWhenStarted = false) {
  const jobs = openJobFixture({ times: { graceMs: 300 } });
  const started = join(jobs.folder, 'started');
  const work = { ...(await workIn(jobs, text)), ...more };
  const outcome = await jobs.run(work, stackResult, async ({ cancel }) => {
    if (!stopWhenStarted) return;
    await expect.poll(() => existsSync(started)).toBe(true);
    await cancel();
  });
  expect(jobs.leftBehind()).toEqual([]);
  expect(outcome.toolOutput).not.toContain('CANARY');
  return outcome;
}

const printed = ({ toolOutput }: { toolOutput: string }) =>
  toolOutput.split('\n').filter((line) => !line.startsWith('$ '));

test('a string runs in sh, in its folder of the commit, and values stay data', async () => {
  const outcome = await run('cat note.txt; echo "$BRANCH"; ls');
  expect(outcome.did).toBe('applied');
  expect(printed(outcome)).toEqual(['from the commit', '$(touch injected); `id`', 'note.txt']);
});

test('a list runs without a shell', async () => {
  expect(printed(await run(['echo', '$BRANCH', '*']))).toEqual(['$BRANCH *']);
});

test('a script stops at its first failing line', async () => {
  const outcome = await run('false\necho carried on');
  expect(outcome).toMatchObject({ cause: 'apply-failed', message: 'The command exited with status 1.' });
  expect(printed(outcome)).not.toContain('carried on');
});

test('setup gets only its own variables, and neither gets those of the job [SEC-220]', async () => {
  const names = 'env | cut -d= -f1 | grep -vxE "PWD|OLDPWD|SHLVL|_" | sort | xargs';
  const setup = { text: `${names}; echo made > made.txt`, environment: { NPM_TOKEN: 'x' } };
  expect(printed(await run(`${names}; cat made.txt`, { setup }))).toEqual([
    'CI HOME LOCKKEEPER_JOB_ID NPM_TOKEN PATH TMPDIR',
    'BRANCH CI DATABASE_URL HOME LOCKKEEPER_JOB_ID LOCKKEEPER_OUTPUT PATH STARTED TMPDIR',
    'made',
  ]);
});

test('a failed setup does not reach the command', async () => {
  const outcome = await run('echo ran', { setup: { text: 'exit 3', environment: {} } });
  expect(outcome).toMatchObject({ cause: 'init-failed', message: expect.stringContaining('status 3') });
  expect(printed(outcome)).toEqual([]);
});

test('the end of a long error output is kept, with secrets masked [SEC-221]', async () => {
  const outcome = await run('seq 200000 >&2; echo "login ${DATABASE_URL#*app:} refused" >&2; exit 2');
  expect(printed(outcome).at(-1)).toBe('login [REDACTED] refused');
});

test('a line that is too long to keep is marked', async () => {
  const outcome = await run('head -c 2000000 /dev/zero | tr "\\0" x >&2; echo >&2; echo next >&2');
  expect(printed(outcome)).toEqual([expect.stringContaining('was left out'), 'next']);
});

test('each line of a secret is masked on its own', async () => {
  const key = 'first line\nCANARY-second-line-of-a-key\n';
  const command = { text: 'printf %s "$KEY" | sed "s/^/read: /"', environment: { KEY: key } };
  expect(printed(await run('', { command, mask: [key] })).at(-1)).toContain('[REDACTED]');
});

test.each([
  ['a missing program', ['no-such-program'], 'tool-missing'],
  ['a killed command', 'kill -9 $$', 'stopped'],
  ['a killed child', 'sh -c "kill -9 \\$\\$"; true', 'stopped'],
])('%s ends with its own cause', async (_name, text, cause) => {
  expect(await run(text)).toMatchObject({ did: 'failed', cause });
});

test('a missing folder is not a failure of the command', async () => {
  expect(await run('true', { root: { path: 'gone' } })).toMatchObject({ cause: 'source-unusable' });
});

test('a cancelled command is stopped with its children', async () => {
  expect(await run('touch "$STARTED"; tail -f /dev/null', {}, true)).toMatchObject({ cause: 'stopped' });
});

const tool = `
  for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => process.exit(console.log('tool ended')));
  require('node:fs').writeFileSync(process.env.STARTED, '');
  setInterval(() => {}, 1000);`;

test.each<CommandText>([
  'node tool.cjs && false',
  'sh background.sh & wait',
  'npm run --silent migrate',
  ...(process.platform === 'linux' ? ['timeout 600 node tool.cjs && false'] : []),
])('a cancel reaches the tool of `%s` without waiting for the grace period', async (text) => {
  const jobs = openJobFixture({ times: { graceMs: 3_600_000 } });
  const source = await jobs.source({
    'app/tool.cjs': tool,
    'app/background.sh': 'trap "echo tool ended; exit" TERM; touch "$STARTED"; while :; do sleep 0.1; done',
    'app/package.json': '{ "scripts": { "migrate": "node tool.cjs && false" } }',
    'app/.npmrc': 'update-notifier=false',
  });
  const outcome = await jobs.run({ ...(await workIn(jobs, text)), source }, stackResult, async ({ cancel }) => {
    await expect.poll(() => existsSync(join(jobs.folder, 'started'))).toBe(true);
    await cancel();
  });
  expect(outcome).toMatchObject({ cause: 'stopped', toolOutput: expect.stringContaining('tool ended') });
});

test('the downloads of setup are cached for the next job, but nothing that the command wrote', async () => {
  const jobs = openJobFixture();
  const folder = '"$HOME/.npm/_cacache"';
  const work = {
    ...(await workIn(jobs, `touch ${folder}/by-command`)),
    source: await jobs.source({ 'app/package.json': '{}' }),
    setup: { text: `mkdir -p ${folder}; ls ${folder}; touch ${folder}/by-setup`, environment: {} },
    cacheKey: 'k'.repeat(44),
  };
  expect(printed(await jobs.run(work, stackResult))).toEqual([]);
  expect(printed(await jobs.run(work, stackResult))).toEqual(['Restored ~/.npm/_cacache from the cache.', 'by-setup']);
});

describe('outputs', () => {
  const outputs = { id: { sensitive: false }, key: { sensitive: true } };
  const write = (format: string) => run(`printf '${format}' "$MORE" > "$LOCKKEEPER_OUTPUT"`, { outputs });

  test.each([
    ['lines', 'id=old\\nid=a=b\\n\\nkey=k1234\\nextra=1%s\\n'],
    ['lines with CRLF and a byte order mark', '\\357\\273\\277id=a=b\\r\\nkey=k1234%s\\r\\n'],
    ['JSON', ' {"id": "a=b", "key": "k1234%s", "extra": 1}'],
  ])('are read from %s', async (_name, format) => {
    const outcome = await write(format);
    expect(outcome.did === 'applied' && outcome.outputs).toEqual({
      id: { value: 'a=b', sensitive: false },
      key: { value: 'k1234', sensitive: true },
    });
  });

  test.each([
    ['id=1%s', 'did not write `key`'],
    ['id=1\\nkey=2\\nstray%s', 'line 3'],
    ['{"id": %s', 'not valid JSON'],
    ['id=1\\nkey=%40000s', 'larger than 32 KB'],
  ])('%s fails the command', async (format, why) => {
    expect(await write(format)).toMatchObject({ cause: 'output-missing', message: expect.stringContaining(why) });
  });

  test.each([
    ['{"id":"a}"}\\n{"id":"forbidden"}%s', 'a}'],
    ['id=a\\nkey=%40000s', 'a'],
    ['Creating…\\nid=a%s', 'a'],
    ['id=a\\nnotes<<END\\nid=b\\nEND%s', 'a'],
    ['id=a\\nnotes=one\\ntwo\\nid=b%s', undefined],
    ['{"id":"a", "key": %s', undefined],
    ['Creating…\\n{"id":"a"}%s', undefined],
  ])('the invalid file %s keeps the id %s, or counts as unknown', async (format, id) => {
    const { did, outputs } = (await write(format)) as { did: string; outputs?: object };
    expect([did, outputs]).toEqual(['failed', id && { id: { value: id, sensitive: false } }]);
  });

  test.each(['1234567890123456789', '1.10', '1e3', '[12345678901234567890,{"a":0.50}]'])(
    'the JSON value %s stays as written',
    async (id) => {
      expect(await write(`{"id":${id},"key":"k1234%s"}`)).toMatchObject({ outputs: { id: { value: id } } });
    },
  );

  test.each([
    ['an error', 'exit 1', 'apply-failed'],
    ['a missing name', 'true', 'output-missing'],
    ['an invalid line', 'echo stray >> "$LOCKKEEPER_OUTPUT"', 'output-missing'],
    ['a cancel', 'touch "$STARTED"; tail -f /dev/null', 'stopped'],
  ])('that were written before %s are returned', async (_name, rest, cause) => {
    const text = `printf 'id=71\\nextra=1\\n' > "$LOCKKEEPER_OUTPUT"; ${rest}`;
    const outcome = await run(text, { outputs }, cause === 'stopped');
    expect(outcome.did === 'failed' && [outcome.cause, outcome.outputs]).toEqual([
      cause,
      { id: { value: '71', sensitive: false } },
    ]);
  });

  test('that a failed command wrote twice keep their earlier values, and a sensitive one is masked', async () => {
    const text =
      'printf "id=a\\nid=\\nid=b\\nid=c\\nkey=%s-key\\nkey=k1234\\n" "CANA""RY" | tee "$LOCKKEEPER_OUTPUT"; exit 1';
    expect(await run(text, { outputs })).toMatchObject({
      outputs: { id: { value: 'c', earlier: ['a', 'b'] }, key: { value: 'k1234', earlier: ['[REDACTED]'] } },
    });
  });

  test('a pipe in place of the file does not hang the job', async () => {
    expect(await run('mkfifo "$LOCKKEEPER_OUTPUT"', { outputs })).toMatchObject({ cause: 'output-missing' });
  });

  test('a sensitive one is masked even if the command then fails', async () => {
    const outcome = await run('printf "key=%s-key" "CANA""RY" | tee "$LOCKKEEPER_OUTPUT"; exit 1', { outputs });
    expect(printed(outcome)).toEqual(['key=[REDACTED]']);
  });

  test('one that holds an input secret becomes sensitive', async () => {
    const outcome = await run('echo "id=$DATABASE_URL?x" > "$LOCKKEEPER_OUTPUT"', { outputs: { id: outputs.id } });
    expect(outcome).toMatchObject({ outputs: { id: { sensitive: true } } });
  });
});
