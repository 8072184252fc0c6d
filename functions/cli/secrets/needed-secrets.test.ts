import { expect, test } from 'vitest';
import { policyFrom } from '../../../shared/policy/read/read.ts';
import { entryFor } from '../../../test/support/harness/notifications.ts';
import { notifySecretFindings } from '../doctor/installation/secrets.ts';
import { secretsOfNotify } from './needed-secrets.ts';

test('an installation needs the receivers’ secrets in production, and doctor names those that are missing', () => {
  const policy = policyFrom(
    JSON.stringify({ version: 1, notify: [entryFor('webhook', { environments: ['preview'] })] }),
  );
  expect(secretsOfNotify(policy)).toEqual(['production/HOOK_webhook', 'production/HOOK_KEY']);
  expect(notifySecretFindings(['team/production/HOOK_webhook', 'team/preview/HOOK_KEY'], 'team', policy)).toMatchObject(
    [{ ok: false, remedy: [{ verb: 'set-secret', name: 'production/HOOK_KEY' }] }],
  );
});
