import { expect, test } from 'vitest';
import { readPolicy } from './read.ts';

const roles = { plan_role: 'arn:aws:iam::111122223333:role/plan', apply_role: 'arn:aws:iam::111122223333:role/apply' };
const google = { provider: 'projects/1/locations/global/workloadIdentityPools/pool/providers/aws' };
const id = (digit: number): string => `${String(digit).repeat(8)}-0000-0000-0000-000000000000`;
const azure = { tenant_id: id(1), plan_client_id: id(2), apply_client_id: id(3) };

function read(production: object): { problems: string[]; warnings: string[] } {
  const text = JSON.stringify({ version: 1, environments: { production } });
  const { problems, warnings } = readPolicy(text, 'lockkeeper.yaml');
  return { problems: problems.map(({ message }) => message), warnings: warnings.map(({ message }) => message) };
}

const standIn = (address: string) => ({ read_secrets: { 'env://A': address } });

test('separate secrets and identities are accepted', () => {
  const stacks = { ...roles, google, azure, env: { ARM_SUBSCRIPTION_ID: id(4) }, secrets: { TOKEN: 'env://A' } };
  expect(read({ ...standIn('env://A_READ'), stacks })).toEqual({ problems: [], warnings: [] });
});

test.each([
  ['a tool’s secret', { ...standIn('env://B'), stacks: { secrets: { TOKEN: 'env://B' } } }],
  [
    'one under its other name',
    { ...standIn('aws-sm://lockkeeper/production/B'), stacks: { secrets: { T: 'env://B' } } },
  ],
  ['a secret that has a stand-in', { read_secrets: { 'env://A': 'env://B', 'env://B': 'env://C' } }],
  ['a write credential', { ...standIn('env://NEON_API_KEY'), read_credentials: { NEON_API_KEY: 'READ' } }],
  ['an allowed credential', { ...standIn('env://NEON_API_KEY'), credentials: ['NEON_API_KEY'] }],
])('%s is refused as a stand-in', (_, production) => {
  expect(read(production).problems).toEqual([expect.stringContaining('use a separate, read-only secret')]);
});

test.each([
  ['add `plan_role` and `apply_role`', { plan_role: roles.plan_role, google }],
  ['use different roles', { ...roles, apply_role: roles.plan_role, azure }],
  ['the project’s number', { ...roles, google: { provider: google.provider.replace('/1/', '/shop/') } }],
  ['conflicts with the sign-in of `google`', { ...roles, google, secrets: { GOOGLE_CREDENTIALS: 'env://KEY' } }],
  ['conflicts with the sign-in of `azure`', { ...roles, azure, env: { ARM_CLIENT_ID: id(5) } }],
])('keyless access is refused with: %s', (message, stacks) => {
  expect(read({ stacks }).problems).toEqual([expect.stringContaining(message)]);
});

test.each([
  [
    'anyone who can push a branch can read this secret',
    { ...standIn('env://A'), stacks: { secrets: { T: 'env://A' } } },
  ],
  ['get the access of applies', { stacks: { ...roles, azure: { ...azure, plan_client_id: id(3) } } }],
])('sharing the release’s access warns: %s', (message, production) => {
  expect(read(production)).toEqual({ problems: [], warnings: [expect.stringContaining(message)] });
});
