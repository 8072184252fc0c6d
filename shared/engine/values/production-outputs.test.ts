import { beforeEach, expect, test } from 'vitest';
import { answer, putPolicy, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { createHarness, type Harness, repository, scopeOf } from '../../../test/support/harness/harness.ts';
import { exampleRegistry } from '../../../test/support/ports/example-op.ts';
import { fakeCommands } from '../../../test/support/ports/fake-commands.ts';
import { registry } from '../../adapters/registry.ts';
import { codedError, type Problem } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Op, OpRegistry } from '../../model/op/op.ts';
import { always } from '../../ports/table.ts';
import { createOneTimeKey } from '../../secrets/one-time-key.ts';
import { derivedUsesKey } from '../../table/keys.ts';

const db = { id: 'db', things: { x: '1' } };
let harness: Harness;
let op: Op;

beforeEach(() => {
  op = { ...(exampleRegistry.find('example', 'things') as Op) };
  const find: OpRegistry['find'] = (adapter, name) => (adapter === 'example' ? op : registry.find(adapter, name));
  harness = createHarness('installation', { registry: { ...exampleRegistry, find } });
});

/** Asks for an output of pull request 1 as `exec` does, and returns the refusal. */
async function ask(from: string): Promise<Problem | undefined> {
  const exec = { variables: [{ name: 'A', from }], program: 'psql', publicKey: createOneTimeKey().publicKey };
  const id = await harness.command({ intent: 'plan', commit: 'mine', scope: 'pr-1', options: { busy: 'fail', exec } });
  await harness.quiet();
  const { status, problem } = await harness.report(id);
  expect(status).toBe(problem ? 'failed' : 'complete');
  return problem;
}

const refused = (text: string) =>
  expect.objectContaining({ code: 'PRODUCTION_OUTPUT', message: expect.stringContaining(text) });

test('a sensitive output is refused from the moment that its op reports production [SEC-230]', async () => {
  await harness.release(1, 'mine', [db]);
  expect(await ask('db.token')).toBeUndefined();
  op.access = async () => ({ production: 'It is the default branch.' });
  expect(await ask('db.token')).toMatchObject(refused('It is the default branch.'));
  expect(await ask('db.id')).toBeUndefined();
});

test('a sensitive output is refused if a protected environment holds its resource [SEC-231]', async () => {
  await answer(harness, await runAwaitingApproval(harness, [db]));
  await harness.release(1, 'mine', [db]);
  op.access = async () => ({});
  expect(await ask('db.token')).toMatchObject(refused('belongs to main (production)'));
});

test('a refused output is refused through the lines that received it [SEC-232]', async () => {
  const copy = { id: 'copy', things: { y: 'url=${lines.db.token}' } };
  harness.provider.edit('x', '1');
  await harness.release(1, 'mine', [db, copy, { id: 'last', things: { z: { from: 'copy.token' } } }]);
  expect(await ask('copy.value')).toMatchObject(refused('copy.value, which may contain db.token'));
  expect(await ask('last.token')).toMatchObject(refused('last.token, which may contain db.token'));
  expect(await ask('last.id')).toBeUndefined();
});

test('an adopted resource is refused unless its op can tell, and so is one whose provider fails [SEC-239]', async () => {
  harness.provider.edit('x', '1');
  await harness.release(1, 'mine', [db]);
  expect(await ask('db.token')).toMatchObject(refused('cannot tell'));
  op.access = () => Promise.reject(codedError('PROVIDER_TRANSIENT', 'The provider is down.'));
  expect(await ask('db.token')).toMatchObject({ code: 'PROVIDER_TRANSIENT' });
  op.access = async () => ({});
  expect(await ask('db.token')).toBeUndefined();
});

test('a command neither starts nor runs its destroy with a refused output [MUT-230]', async () => {
  const commands = fakeCommands(harness.runner);
  putPolicy(harness, JSON.stringify({ version: 1, environments: { preview: { commands: {} } } }));
  const env = { TOKEN: { from: 'db.token' } };
  const lines = [db, { id: 'seed', adapter: 'command', op: 'run', run: ['seed'], destroy: ['wipe'], env }];
  op.access = async () => ({});
  await harness.release(1, 'mine', lines);
  op.access = async () => ({ production: 'It is protected.' });
  expect((await harness.release(1, 'next', lines)).progress.problem).toMatchObject(refused('It is protected.'));
  expect((await harness.close(1, 'next')).outcome).toBe('complete');
  expect(commands.ran()).toEqual([expect.stringMatching(/^seed TOKEN=token-of/)]);
});

test('a line that writes to production is refused', async () => {
  await answer(harness, await harness.release(1, 'mine', [{ ...db, environment: 'production' }]));
  expect(await ask('db.token')).toMatchObject(refused('writes to a protected environment'));
});

test.each([
  ['preview', undefined],
  ['staging', refused('is used by branch-x (staging, repository 99), which may be protected')],
])('another repository’s use in %s is judged without its policy', async (environment, expected) => {
  await harness.release(1, 'mine', [db]);
  harness.pull(2, 'theirs', [db], { environments: [environment] });
  await harness.command({ commit: 'theirs', environment, repository: { ...repository, id: '99' } });
  await harness.quiet();
  expect(harness.memory.items().find(({ sk }) => sk === 'CLAIM')?.['users']).toHaveLength(1);
  expect(await ask('db.token')).toEqual(expected);
});

test('a protected line’s use counts although version 0.1.0 recorded it only in a receipt', async () => {
  await harness.release(1, 'mine', [db]);
  await harness.release(2, 'two', [db]);
  const { table } = harness.memory;
  await table.write({ pk: `SCOPE#${scopeOf(2)}`, sk: 'LEDGER#db' }, { set: { entries: [], protected: true } }, always);
  for (const { pk, sk } of harness.memory.items().filter((item) => item.sk === 'CLAIM'))
    await table.write({ pk, sk }, { remove: ['users', 'format'] }, always);
  await table.write(derivedUsesKey, { delete: true }, always);
  const key = harness.bucket.keys().find((one) => one.endsWith('/pr-2/latest.json')) as string;
  const { body, etag } = (await harness.bucket.objects.get(key)) as { body: string; etag: string };
  const receipt = JSON.parse(body);
  const older = { ...receipt, ledger: [{ ...receipt.ledger[0], entries: [] }], previous: sha256(body) };
  await harness.bucket.objects.put(key, JSON.stringify(older), { ifMatch: etag });
  expect(await ask('db.token')).toMatchObject(refused('is used by pr-2'));
});
