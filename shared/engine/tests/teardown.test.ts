/** Which values and files a `destroy` command gets. */

import { expect, test } from 'vitest';
import { answer, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { commitOf, type Harness } from '../../../test/support/harness/harness.ts';
import type { FakeCommands } from '../../../test/support/ports/fake-commands.ts';
import { countedKeys } from '../../../test/support/ports/test-keys.ts';
import { codedError } from '../../errors/error.ts';
import { commandEntryIn } from '../../model/kinds/command.ts';
import { entryCodec } from '../../model/ledger/codec.ts';
import { runScope } from '../../model/run/run.ts';
import { encryptionKey } from '../../secrets/keys.ts';
import { keysNeededBy } from '../../store/keys/key-use.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { undoRun } from '../../store/runs/undo.ts';
import { ledgerKey } from '../../table/keys.ts';
import { offering } from './steps.fixture.ts';

type Attempt = readonly [end: FakeCommands['next'][number], writes?: FakeCommands['writes'][number], line?: object];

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
    'the same output with each name',
    [
      ['apply-failed', a, { env: { APP: 'y' } }],
      ['succeeds', a, { env: { APP: 'x' } }],
    ],
    ['./remove APP=x ID=a', './remove APP=y ID=a'],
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

const named = (end: Attempt[0], env: object, destroy = './remove'): Attempt => [
  end,
  {},
  { outputs: undefined, env, destroy },
];
const [x, y, z] = [{ APP: 'x' }, { APP: 'y' }, { APP: 'z' }];

test.each<[string, Attempt[], string[]]>([
  ['a revert', [named('succeeds', x), named('apply-failed', y), named('succeeds', x)], ['x', 'y']],
  ['a failed revert', [named('succeeds', x), named('apply-failed', y), named('apply-failed', x)], ['x', 'y']],
  ['a new name', [named('apply-failed', x), named('succeeds', y)], ['y', 'x']],
  ['more failures', [x, y, y, z].map((env) => named('apply-failed', env)), ['x', 'y', 'z']],
  ['its own success', [named('apply-failed', x), named('succeeds', x)], ['x']],
])('the app of a failed run is destroyed once after %s', async (_what, attempts, apps) => {
  const { ran, lines } = await (await pushed(attempts)).close();
  expect(ran).toEqual(apps.map((name) => `./remove APP=${name}`));
  if (apps.length > 1) for (const name of apps) expect(lines[0]?.notes?.['destroyed']).toContain(`env.APP=${name}`);
});

test.each<[string, (push: number) => object, string]>([
  ['follows the commit', (push) => ({ ...x, IMAGE: `shop:${commitOf(`push ${push}`)}` }), './remove'],
  ['destroy does not mention', (push) => ({ ...x, VERSION: `v${push}` }), './remove "$APP"'],
])('a variable that %s adds no teardown and no note', async (_what, envOf, destroy) => {
  const { push, close } = await pushed([]);
  for (const [at, end] of (['apply-failed', 'apply-failed', 'succeeds', 'succeeds'] as const).entries())
    expect((await push(named(end, envOf(at + 1), destroy))).line?.notes).not.toHaveProperty('teardown');
  expect((await close()).ran).toHaveLength(1);
});

test('a script may read a variable that `destroy` does not mention', async () => {
  const attempt = (end: Attempt[0], env: object) => named(end, { ...env, REGION: 'eu' }, './remove "$REGION"');
  const { ran } = await (await pushed([attempt('apply-failed', x), attempt('succeeds', y)])).close();
  expect(ran).toEqual([expect.stringContaining('APP=y'), expect.stringContaining('APP=x')]);
});

test('a successful run names the variable or command that it replaced, once', async () => {
  const { push } = await pushed([named('succeeds', x)]);
  const noteOf = async (attempt: Attempt) => (await push(attempt)).line?.notes?.['teardown'];
  expect(await noteOf(named('succeeds', y))).toContain('no longer gets env.APP=x.');
  expect(await noteOf(named('succeeds', { NAME: 'y' }))).toBeUndefined();
  expect(await noteOf(named('succeeds', { NAME: 'y' }, './remove other'))).toContain('no longer runs `./remove`.');
});

test.each([false, true])('an undo lists a command and the way to remove it (restore: %s)', async (restore) => {
  const { harness, commands, push } = await pushed([]);
  const { run } = await push(['succeeds', a]);
  await push(['succeeds', a]);
  const undo = await undoRun(harness.world(), run, { restore });
  await harness.quiet();
  expect(await harness.report(undo)).toMatchObject({
    status: 'complete',
    notUndone: [expect.stringContaining('it was run')],
    next: offering({ verb: 'prune', line: 'app' }),
  });
  expect(commands.ran()).toHaveLength(2);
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

test('a teardown that fails holds up no other, and one correction covers all with its command', async () => {
  const { commands, push, close } = await pushed([
    ['succeeds', a],
    ['apply-failed', b],
    ['apply-failed', c],
  ]);
  commands.next = ['succeeds', 'apply-failed'];
  expect(await close()).toMatchObject({ status: 'failed', lines: [{ notes: { destroyed: 'command ./app (id=a)' } }] });
  await push(['succeeds', a, { destroy: './fixed' }]);
  expect((await close()).ran).toEqual(['./fixed ID=a', './fixed ID=c', './fixed ID=b']);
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

test.each(['expired', 'been garbled'])('destroy runs on the commit when the kept files have %s', async (what) => {
  let isLost = false;
  const { commands, close } = await pushed([['succeeds', a]], {
    overridePorts: ({ objects }) => ({
      objects: {
        ...objects,
        async get(key, version) {
          const found = await objects.get(key, version);
          if (!found || !isLost || !key.startsWith('teardown/')) return found;
          return what === 'expired' ? undefined : { ...found, body: 'garbage' };
        },
      },
    }),
  });
  isLost = true;
  expect(await close()).toMatchObject({ status: 'complete', ran: ['./remove ID=a'] });
  expect(commands.works().at(-1)?.source.object).toMatch(/^sources\//);
});

test.each<[unknown]>([[null], [{}], [[null]], [[{ run: 'r', at: 't', commit: 'c', destroy: null }]]])(
  'the damaged teardowns %j are named',
  async (teardowns) => {
    const { harness, push } = await pushed([]);
    const scope = runScope((await push(['succeeds', a])).run);
    const { table } = harness.memory;
    const entry = commandEntryIn((await readLedger(table, scope))[0]);
    const entries = [entryCodec.encode({ ...entry, record: { ...entry?.record, teardowns } } as never)];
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

test('the ids that a failed run replaced are named in its report and in the removal', async () => {
  const { push, close } = await pushed([]);
  const outputs = { id: {}, key: { sensitive: true } };
  const { line } = await push(['apply-failed', { id: ['a', 'b', 'c'], key: ['CANARY-1', 'CANARY-2'] }, { outputs }]);
  const { ran, kept } = await close();
  expect(ran).toEqual(['./remove ID=c KEY=CANARY-2']);
  for (const shown of [JSON.stringify(line), JSON.stringify(kept)]) {
    expect(shown).toContain('also wrote id=a, id=b, an earlier value of key,');
    expect(shown).not.toContain('CANARY');
  }
});
