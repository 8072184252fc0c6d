import { expect, test } from 'vitest';
import { policyFrom } from '../../../../shared/policy/read/read.ts';
import { standInFindings } from './secrets.ts';

test('a stand-in that is not set gets a warning with the command that sets it', () => {
  const read_secrets = { 'env://A': 'env://A_READ', 'env://B': 'env://B_READ', 'env://C': 'ssm://c' };
  const policy = policyFrom(JSON.stringify({ version: 1, environments: { production: { read_secrets } } }));
  expect(standInFindings(['lockkeeper/production/A_READ'], 'lockkeeper', policy)).toMatchObject([
    { remedy: [{ verb: 'set-secret', name: 'production/B_READ' }] },
  ]);
});
