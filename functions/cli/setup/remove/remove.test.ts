import { expect, it } from 'vitest';
import { setupDescription } from '../../../../infra/constructs/settings.ts';
import { memoryTable } from '../../../../test/support/ports/memory-table.ts';
import type { Account } from '../account/account.ts';
import type { DataResource } from '../account/find-installation.ts';
import { testSession } from '../session/session.fixture.ts';
import type { SetupInput } from '../session/session.ts';
import { removeInstallation } from './remove.ts';

const key = 'arn:aws:secretsmanager:us-east-1:111111111111:secret:lockkeeper/sealing-key-AbCdEf';
const data: DataResource[] = [
  { kind: 'table', id: 'table' },
  { kind: 'bucket', id: 'bucket' },
  { kind: 'key', id: key },
];
const stackOf = (name: string, outputs: Record<string, string>, description = setupDescription) => ({
  id: `id of ${name}`,
  name,
  description,
  status: 'CREATE_COMPLETE',
  parameters: {},
  outputs: { CodeHash: 'code', ...outputs },
});
const own = stackOf('Lockkeeper', { TemplateHash: 'hash', TableName: 'table' });
const everything = ['Lockkeeper', 'table', 'bucket', key, 'code'];

/** An account whose `failing`th deletion takes effect and loses its response. `left` names what exists. */
function accountWith(cfnStacks = [own], failing = -1) {
  const left = new Set([...cfnStacks.map(({ name }) => name), ...everything]);
  let deletions = 0;
  const remove = async (id: string) => {
    left.delete(id);
    if (deletions++ === failing) throw new Error('lost response');
    return true;
  };
  const live = async () => cfnStacks.filter(({ name }) => left.has(name));
  const account = {
    bucket: { name: 'code' },
    probes: { cfnStack: async (name: string) => (await live()).find((cfnStack) => cfnStack.name === name) },
    cfnStacks: {
      live,
      lastDeleted: async (name: string) => cfnStacks.find((cfnStack) => cfnStack.name === name),
      dataOf: async () => data,
    },
    data: {
      exists: async ({ id }: DataResource) => left.has(id),
      delete: ({ id }: DataResource) => remove(id),
      deleteBucket: remove,
    },
    table: () => memoryTable().table,
    secrets: () => ({ names: async () => ['sealing-key', 'preview/TOKEN'] }),
    deleteStack: (id: string) => remove(id.replace('id of ', '')),
  } as unknown as Account;
  return { account, left };
}

async function leftAfter(input: Partial<SetupInput>, typed?: string[], cfnStacks = [own]): Promise<string[]> {
  const { account, left } = accountWith(cfnStacks);
  await removeInstallation(testSession(input, { prompt: typed && (async () => String(typed.shift())) }), account);
  return [...left];
}

const all = { yes: true, deleteData: true };

it.each<[string, Partial<SetupInput>, string[] | undefined, string[]]>([
  ['a dry run', { ...all, dryRun: true }, undefined, everything],
  ['no', {}, ['n'], everything],
  ['--yes', { yes: true }, undefined, ['table', 'bucket', key]],
  ['yes, twice', { deleteData: true }, ['y', 'y'], ['table', 'bucket', key]],
  ['yes and the name', {}, ['y', 'Lockkeeper'], []],
  ['--yes --delete-data', all, undefined, []],
])('deletes only what was confirmed by %s', async (_name, input, typed, left) => {
  expect(await leftAfter(input, typed)).toEqual(left);
});

it.each([0, 1, 2, 3, 4])('finishes when repeated after deletion %i lost its response', async (failing) => {
  const { account, left } = accountWith([own], failing);
  await expect(removeInstallation(testSession(all), account)).rejects.toThrow('lost response');
  expect(await removeInstallation(testSession(all), account)).toMatchObject({ exit: 0 });
  expect([...left]).toEqual([]);
});

it.each<[string, Record<string, string>, string[]]>([
  ['shares only the code bucket', { WebhookSecretName: 'lockkeeper-other/github-webhook' }, ['code']],
  ['has imported the table', { TableName: 'table' }, ['table', 'bucket', key, 'code']],
  [
    'uses the same secrets prefix',
    { WebhookSecretName: 'lockkeeper/github-webhook' },
    ['table', 'bucket', key, 'code'],
  ],
])('spares another installation that %s', async (_name, outputs, left) => {
  expect(await leftAfter(all, undefined, [own, stackOf('Other', outputs)])).toEqual(['Other', ...left]);
});

it.each<[string, Partial<SetupInput>, typeof own, string]>([
  ['without a terminal', { deleteData: true }, own, '--yes'],
  [
    'a stack of the CDK',
    all,
    stackOf('Lockkeeper', { WebhookSecretName: 'lk/github-webhook' }),
    '`npx cdk destroy -c secretsPrefix=lk`',
  ],
])('refuses %s, after listing what it would keep', async (_name, input, cfnStack, hint) => {
  const { account, left } = accountWith([cfnStack]);
  const session = testSession(input);
  await expect(removeInstallation(session, account)).rejects.toMatchObject({
    code: 'USAGE',
    problem: { hint: expect.stringContaining(hint) },
  });
  expect(session.notes.join()).toContain('your secret lockkeeper/preview/TOKEN');
  expect([...left]).toEqual(everything);
});

it('refuses a stack that is not an installation', async () => {
  const { account, left } = accountWith();
  account.cfnStacks.dataOf = async () => undefined;
  await expect(removeInstallation(testSession(all), account)).rejects.toMatchObject({ code: 'STACK_UNKNOWN' });
  expect([...left]).toEqual(everything);
});
