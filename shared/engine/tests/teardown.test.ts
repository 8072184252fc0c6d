/** Which values and files a `destroy` command gets. */
import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import type { FakeCommands } from '../../../test/support/ports/fake-commands.ts';
import { countedKeys } from '../../../test/support/ports/test-keys.ts';
import { codedError } from '../../errors/error.ts';
import { runScope } from '../../model/run/run-scope.ts';
import { encryptionKey } from '../../secrets/keys.ts';
import { keysNeededBy } from '../../store/keys/key-use.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { ledgerKey } from '../../table/keys.ts';

type Attempt = readonly [end: FakeCommands['next'][number], writes?: Record<string, string>, line?: object];

const app = (more: object = {}): object[] => [
  commandLine('app', { destroy: './remove', outputs: ['id'], when_changed: undefined, repeatable: true, ...more }),
];

/** Pushes once for each attempt. */
async function pushed(attempts: readonly Attempt[], options: Parameters<typeof createCommandHarness>[0] = {}) {
  const { harness, commands } = createCommandHarness(options);
  let pushes = 0;
  async function push([end, writes = {}, line]: Attempt) {
    [commands.next, commands.writes] = [end === 'dies' ? [end, end, end] : [end], [writes]];
    const run = await harness.release(7, `push ${++pushes}`, app(line));
    return { run, line: (await harness.report(run.id)).lines[0] };
  }
  async function close() {
    const before = commands.ran().length;
    const report = await harness.report((await harness.close(7, `push ${pushes}`)).id);
    const ran = commands.ran().slice(before);
    return { ...report, ran: ran.map((text) => text.replaceAll('LOCKKEEPER_OUTPUT_', '')) };
  }
  for (const attempt of attempts) await push(attempt);
  return { harness, commands, push, close };
}

const [a, b, c] = [{ id: 'a' }, { id: 'b' }, { id: 'c' }];

test.each<[string, Attempt[], string[]]>([
  ['the last good outputs after a failure', [['succeeds', a], ['apply-failed'], ['timed-out']], ['./remove ID=a']],
  ['what a failed first run wrote', [['apply-failed', a]], ['./remove ID=a']],
  ['what a run wrote before it timed out', [['timed-out', a], ['apply-failed']], ['./remove ID=a']],
  [
    'one thing once',
    [
      ['apply-failed', a],
      ['succeeds', a],
      ['apply-failed', a],
    ],
    ['./remove ID=a'],
  ],
  [
    'each thing that a run named',
    [
      ['succeeds', a],
      ['apply-failed', b],
      ['apply-failed', c],
    ],
    ['./remove ID=a', './remove ID=b', './remove ID=c'],
  ],
  [
    'what a failed run made before a success',
    [
      ['apply-failed', a],
      ['succeeds', b],
    ],
    ['./remove ID=b', './remove ID=a'],
  ],
  [
    'the corrected command of a failed run',
    [
      ['succeeds', a],
      ['apply-failed', {}, { destroy: './fixed' }],
    ],
    ['./fixed ID=a'],
  ],
  [
    'the earlier variables too, if a failed run changed them',
    [
      ['succeeds', a, { env: { APP: 'x' } }],
      ['apply-failed', {}, { env: { APP: 'y' } }],
    ],
    ['./remove APP=x ID=a', './remove APP=y ID=a'],
  ],
  [
    'the earlier command too, if a failed run renamed the output',
    [
      ['succeeds', a],
      ['apply-failed', { name: 'b' }, { outputs: ['name'], destroy: './new' }],
    ],
    ['./remove ID=a', './new NAME=b'],
  ],
  [
    'no variables of a failed run that was corrected',
    [
      ['apply-failed', {}, { env: { APP: 'typo' } }],
      ['succeeds', a, { env: { APP: 'x' } }],
    ],
    ['./remove APP=x ID=a'],
  ],
])('destroy gets %s', async (_what, attempts, ran) => {
  const { close } = await pushed(attempts);
  expect(await close()).toMatchObject({ status: 'complete', managed: 0, kept: [], ran });
});

test.each<[string, Attempt[], string]>([
  ['failed before it wrote them', [['apply-failed']], './remove'],
  ['was lost with its job', [['succeeds', a], ['dies']], './remove ID=a'],
])('a removal warns of outputs that are unknown because a run %s', async (_why, attempts, ran) => {
  const { close } = await pushed(attempts);
  expect(await close()).toMatchObject({ ran: [ran], kept: [expect.stringContaining('were not recorded (id)')] });
});

test('a run names the outputs that destroy no longer gets', async () => {
  const { push } = await pushed([['succeeds', a]]);
  expect((await push(['succeeds', a])).line?.notes).not.toHaveProperty('teardown');
  expect((await push(['succeeds', b])).line?.notes?.['teardown']).toContain('no longer gets id=a.');
  expect((await push(['succeeds', b, { destroy: undefined }])).line?.notes?.['teardown']).toContain('id=b.');
});

test('failed runs cannot fill the ledger item, or push out the good outputs', async () => {
  const large = (name: string) => ({ id: name.padEnd(25_000, '.') });
  const { push, close } = await pushed([
    ['succeeds', a],
    ...['b', 'c', 'd'].map((name): Attempt => ['apply-failed', large(name)]),
  ]);
  expect((await push(['apply-failed', large('e')])).line?.notes?.['teardown']).toContain('no longer gets id=b..');
  expect((await close()).ran.map((text) => text[12])).toEqual(['a', 'c', 'd', 'e']);
});

test('a teardown that fails holds up no other, and takes the next run’s command', async () => {
  const { commands, push, close } = await pushed([
    ['succeeds', a],
    ['apply-failed', b],
    ['apply-failed', c],
  ]);
  commands.next = ['succeeds', 'apply-failed'];
  expect(await close()).toMatchObject({ status: 'failed', lines: [{ notes: { destroyed: 'command ./app (id=a)' } }] });
  await push(['succeeds', a, { destroy: './fixed' }]);
  expect((await close()).ran).toEqual(['./fixed ID=a', './remove ID=c', './fixed ID=b']);
});

test('destroy gets what a job wrote after its run had died', async () => {
  const { harness, commands, close } = await pushed([]);
  const { runner, queues, clock } = harness;
  const { tool } = runner;
  runner.tool = () => 'works';
  harness.pull(7, 'push 0', app());
  await harness.event('opened', 7, 'push 0');
  while (runner.began.length === 0) {
    const message = queues.take();
    if (message) await harness.deliver(message);
    else clock.advance(1000);
  }
  [runner.tool, commands.next, commands.writes] = [tool, ['apply-failed'], [a]];
  await runner.step();
  clock.advance(3_600_000);
  while (queues.take());
  expect((await close()).ran).toEqual(['./remove ID=a']);
});

test('one approval lists and covers every teardown of a line', async () => {
  const { harness, commands } = createCommandHarness();
  [commands.next, commands.writes] = [['apply-failed'], [a, b]];
  await answer(harness, await runAwaitingApproval(harness, app({ destroy: './old' }), 'one'));
  await answer(harness, await runAwaitingApproval(harness, app(), 'two'));
  const asked = await runAwaitingApproval(harness, app(), 'two', { intent: 'destroy' });
  expect(JSON.stringify((await harness.lines(asked.id))['app']?.result?.changes)).toMatch(/remove.*old/);
  expect((await answer(harness, asked)).outcome).toBe('complete');
  expect(commands.ran().slice(2)).toEqual(['./remove LOCKKEEPER_OUTPUT_ID=b', './old LOCKKEEPER_OUTPUT_ID=a']);
});

const storedBy = ({ memory, bucket, logged, code, queues }: Harness): string =>
  JSON.stringify([memory.writes, bucket.keys().map(bucket.bodies), logged, code.comments, code.checks, queues.sent]);

test('a sensitive output of a failed run is stored and reported only encrypted (I1)', async () => {
  const line = { outputs: { id: {}, token: { sensitive: true } } };
  const { harness, close } = await pushed([
    ['succeeds', { id: 'a', token: 'CANARY-replaced' }, line],
    ['apply-failed', { id: 'b', token: 'CANARY-failed' }, line],
    ['succeeds', { id: 'c', token: 'CANARY-good' }, line],
  ]);
  expect((await close()).ran).toEqual(['./remove ID=c TOKEN=CANARY-good', './remove ID=b TOKEN=CANARY-failed']);
  expect(storedBy(harness)).not.toContain('CANARY');
});

/** A code host that has lost the first push. */
function losingCommit(): Parameters<typeof createCommandHarness>[0] {
  let reads = 0;
  return {
    overridePorts: ({ codeHost }) => ({
      codeHost: {
        ...codeHost,
        async archive(repository, commit) {
          if (commit === commitOf('push 1') && ++reads > 1) throw codedError('PROVIDER_NOT_FOUND', 'No such commit.');
          return codeHost.archive(repository, commit);
        },
      },
    }),
  };
}

test('destroy runs on the files of the last run when their commit is gone', async () => {
  const { commands, close } = await pushed([['succeeds', a]], losingCommit());
  expect(await close()).toMatchObject({ status: 'complete', ran: ['./remove ID=a'] });
  const [ran, removed] = commands.works().map(({ source }) => source);
  expect([removed, ran?.object]).toEqual([ran, expect.stringMatching(/^teardown\//)]);
});

test('destroy runs on the commit when the kept files have expired', async () => {
  let hasExpired = false;
  const { commands, close } = await pushed([['succeeds', a]], {
    overridePorts: ({ objects }) => ({
      objects: {
        ...objects,
        get: async (key, version) =>
          hasExpired && key.startsWith('teardown/') ? undefined : objects.get(key, version),
      },
    }),
  });
  hasExpired = true;
  expect(await close()).toMatchObject({ status: 'complete', ran: ['./remove ID=a'] });
  expect(commands.works().at(-1)?.source.object).toMatch(/^sources\//);
});

test.each<[unknown]>([[null], [{}], [[null]], [[{ run: 'r', at: 't', commit: 'c', destroy: null }]]])(
  'the damaged teardowns %j are named',
  async (teardowns) => {
    const { harness, push } = await pushed([]);
    const scope = runScope((await push(['succeeds', a])).run);
    const { table } = harness.memory;
    const entry = (await readLedger(table, scope))[0]?.entries[0];
    const entries = [{ ...entry, command: { ...entry?.command, teardowns } }];
    await table.write(ledgerKey(scope, 'app'), { set: { entries } }, { is: 'always' });
    await expect(readLedger(table, scope)).rejects.toMatchObject({ code: 'RECEIPT_CORRUPT' });
  },
);

test('a line without destroy keeps no files', async () => {
  const { harness } = await pushed([['succeeds', a, { destroy: undefined }]]);
  expect(harness.bucket.keys().filter((key) => key.startsWith('teardown/'))).toEqual([]);
});

test('a rotation renews every teardown and the key of its files', async () => {
  const first = countedKeys();
  let keys = first;
  const { harness, commands, push, close } = await pushed(
    [
      ['apply-failed', a],
      ['apply-failed', b],
    ],
    {
      overridePorts: () => ({ keys }),
    },
  );
  const sealing = encryptionKey('another sealing key, long enough to be one', first.sealing.nonce);
  keys = { ...first, sealing: { ...sealing, previous: [first.sealing] } };
  const { run } = await push(['succeeds', c]);
  expect(keysNeededBy(await readLedger(harness.memory.table, runScope(run))).sealing).toEqual([sealing.id]);
  keys = { ...first, sealing };
  expect((await close()).ran).toEqual(['./remove ID=c', './remove ID=a', './remove ID=b']);
  expect(commands.works().at(-1)?.source).toEqual(commands.works()[1]?.source);
});
