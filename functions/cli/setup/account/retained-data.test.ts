import { expect, it, vi } from 'vitest';
import { testSession } from '../session/session.fixture.ts';
import { retainedData } from './retained-data.ts';

const failure = (name: string): Error => Object.assign(new Error(name), { name });

/** Every client gives these responses in turn. */
function scripted(...responses: unknown[]) {
  const send = vi.fn(async (_command: { input: object }) => {
    const next = responses.shift();
    return next instanceof Error ? Promise.reject(next) : (next ?? {});
  });
  const client = { send } as never;
  const sent = (): string[] => send.mock.calls.map(([command]) => command.constructor.name.replace('Command', ''));
  return {
    send,
    sent,
    data: retainedData({ dynamo: client, s3: client, secrets: client }, '111111111111', testSession()),
  };
}

it('lifts the table’s deletion protection, and waits while the table is busy', async () => {
  const table = (TableStatus: string, DeletionProtectionEnabled = false) => ({
    Table: { TableStatus, DeletionProtectionEnabled },
  });
  const gone = failure('ResourceNotFoundException');
  const { data, sent } = scripted(
    table('ACTIVE', true),
    {},
    table('UPDATING'),
    table('ACTIVE'),
    failure('ResourceInUseException'),
    gone,
  );
  await data.delete({ kind: 'table', id: 'table' });
  expect(sent().filter((name) => name !== 'DescribeTable')).toEqual(['UpdateTable', 'DeleteTable']);
});

it('reports an object that S3 kept, although the request succeeded', async () => {
  const { data } = scripted(
    { DeleteMarkers: [{ Key: 'receipts/1', VersionId: 'v' }] },
    { Errors: [{ Key: 'receipts/1', Code: 'AccessDenied' }] },
  );
  await expect(data.delete({ kind: 'bucket', id: 'bucket' })).rejects.toThrow('receipts/1 from bucket: AccessDenied');
});

it('keeps a bucket with objects that it does not know, and names the owner in every request', async () => {
  const [ours, other] = [{ Key: 'a.zip' }, { Key: 'notes.txt' }];
  const { data, send } = scripted({ Versions: [ours, other] }, {}, { Versions: [other] });
  expect(await data.deleteBucket('code', /\.zip$/)).toBe(false);
  const owner = { ExpectedBucketOwner: '111111111111' };
  expect(send.mock.calls.map(([{ input }]) => input)).toMatchObject([
    owner,
    { ...owner, Delete: { Objects: [ours] } },
    owner,
  ]);
});
