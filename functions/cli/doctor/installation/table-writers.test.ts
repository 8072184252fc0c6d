import type { GetAccountAuthorizationDetailsResponse } from '@aws-sdk/client-iam';
import { expect, it } from 'vitest';
import { tableWritersFinding } from './table-writers.ts';

const encoded = (Statement: object): string => encodeURIComponent(JSON.stringify({ Version: '2012-10-17', Statement }));
const grant = (Action: string | string[], table = 'State', Effect = 'Allow'): string =>
  encoded([{ Effect, Action, Resource: `arn:aws:dynamodb:eu-west-1:111122223333:table/${table}` }]);
const oldDecide = grant(['dynamodb:PutItem', 'dynamodb:UpdateItem']);
const inline = (PolicyDocument: string) => [{ PolicyName: 'Decide', PolicyDocument }];
const role = (Principal: object) => ({
  RoleName: 'releases',
  AssumeRolePolicyDocument: encoded({ Effect: 'Allow', Action: 'sts:AssumeRole', Principal }),
  RolePolicyList: inline(oldDecide),
});
const managed = (AttachmentCount: number, IsDefaultVersion: boolean) => ({
  PolicyName: 'Run',
  AttachmentCount,
  PolicyVersionList: [{ IsDefaultVersion, Document: grant('dynamodb:PutItem') }],
});
const findingFor = (...pages: GetAccountAuthorizationDetailsResponse[]) =>
  tableWritersFinding({ iamDetails: async () => pages }, 'State');

it('names every policy that lets people write to the table, and says to remove it [SEC-102]', async () => {
  const finding = await findingFor(
    {
      UserDetailList: [{ UserName: 'ada', UserPolicyList: inline(oldDecide) }],
      GroupDetailList: [{ GroupName: 'ops', GroupPolicyList: inline(grant('dynamodb:*')) }],
    },
    { RoleDetailList: [role({ AWS: 'arn:aws:iam::111122223333:root' })], Policies: [managed(1, true)] },
  );
  expect(finding).toMatchObject({
    ok: true,
    says: 'direct table writes are granted by Decide of user ada, Decide of group ops, Decide of role releases, managed policy Run',
    remedy: [expect.stringContaining('Remove the old Run and Decide policies')],
  });
});

it('ignores reads, denials, other tables, function roles and policies that are not in force', async () => {
  const harmless = [
    grant('dynamodb:GetItem'),
    grant('dynamodb:PutItem', 'State2'),
    grant('dynamodb:PutItem', 'State', 'Deny'),
  ];
  const finding = await findingFor({
    UserDetailList: [{ UserName: 'ada', UserPolicyList: harmless.flatMap(inline) }],
    RoleDetailList: [role({ Service: 'lambda.amazonaws.com' })],
    Policies: [managed(0, true), managed(1, false)],
  });
  expect(finding).not.toHaveProperty('remedy');
});

it('still advises removing the old policies without permission to read IAM', async () => {
  const denied = Object.assign(new Error('not authorized'), { name: 'AccessDenied' });
  const finding = await tableWritersFinding({ iamDetails: () => Promise.reject(denied) }, 'State');
  expect(finding).toMatchObject({
    ok: true,
    says: expect.stringContaining('AccessDenied'),
    remedy: [expect.stringContaining('docs/guides/upgrade.md')],
  });
});
