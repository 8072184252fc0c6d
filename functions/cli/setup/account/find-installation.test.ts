import { CloudFormationClient } from '@aws-sdk/client-cloudformation';
import { expect, it, vi } from 'vitest';
import { setupDescription } from '../../../../infra/constructs/settings.ts';
import { cloudFormationStacks } from './find-installation.ts';

type Row = readonly [path: string, id: string, status: string];

function dataOf(rows: readonly Row[], isDeleted: boolean, description = '') {
  const resources = rows.map(([path, id, status]) => ({
    LogicalResourceId: `${path}0A1B2C3D`,
    PhysicalResourceId: id,
    ResourceStatus: status,
  }));
  const client = new CloudFormationClient({ region: 'us-east-1' });
  vi.spyOn(client, 'send').mockResolvedValue({
    [isDeleted ? 'StackEvents' : 'StackResourceSummaries']: resources,
  } as never);
  return cloudFormationStacks(client).dataOf({ id: 'id', name: 'Releases', description }, isDeleted);
}

it('takes from a deleted CDK app only what the installation last retained', async () => {
  const events: Row[] = [
    ['StateTable', 'the app’s own', 'DELETE_SKIPPED'],
    ['LockkeeperStateTable', 'table', 'DELETE_SKIPPED'],
    ['LockkeeperSecretsSealingKey', 'key', 'DELETE_SKIPPED'],
    ['LockkeeperSecretsSealingKey', 'replaced key', 'DELETE_SKIPPED'],
  ];
  expect(await dataOf(events, true)).toEqual([
    { kind: 'table', id: 'table' },
    { kind: 'key', id: 'key' },
  ]);
});

it('finds the table of a failed creation, but not the secret that was in its way', async () => {
  const resources: Row[] = [
    ['StateTable', 'table', 'DELETE_SKIPPED'],
    ['SecretsSealingKey', 'lockkeeper/sealing-key', 'CREATE_FAILED'],
  ];
  expect(await dataOf(resources, false, setupDescription)).toEqual([{ kind: 'table', id: 'table' }]);
});

it('does not take another application for an installation', async () => {
  expect(await dataOf([['StateTable', 'table', 'CREATE_COMPLETE']], false)).toBeUndefined();
});
