/** Records an installation's key secrets after a rotation, and its console's secret, with values that each has protected. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { test } from 'vitest';
import { rotateKeys } from '../../../functions/cli/keys/manage-keys.ts';
import { storeClient } from '../../../functions/cli/setup/github/connect-console.ts';
import { memoryStore } from '../../../functions/cli/setup/session/session.fixture.ts';
import { cookiesOf, sessionCookie } from '../../../functions/console/cookies.ts';
import { encrypt } from '../../../shared/secrets/encryption.ts';
import { encryptionKey } from '../../../shared/secrets/keys.ts';
import { memoryTable } from '../../support/ports/memory-table.ts';
import { newFixturePath } from './release-folder.ts';

test('secrets.json', async () => {
  const path = newFixturePath('secrets.json');
  // As CloudFormation generates them from the template.
  const secrets = {
    fingerprint: JSON.stringify({ id: '1', key: '1'.repeat(64) }),
    sealing: JSON.stringify({ id: '1', key: '2'.repeat(64) }),
    console: JSON.stringify({ clientId: '', clientSecret: '', sessionKey: '3'.repeat(64) }),
  };
  const encrypted = (text: string): string => encrypt(encryptionKey(secrets.sealing, randomBytes), text, 'fixture');
  const before = encrypted('before');
  await rotateKeys({
    table: memoryTable().table,
    repositories: async () => [],
    read: async (use) => secrets[use],
    write: async (use, secret) => void Object.assign(secrets, { [use]: secret }),
  });
  await storeClient(memoryStore(secrets), { clientId: 'Iv23li1204512', clientSecret: 'not-a-real-secret' });
  const [url, now] = ['https://console.example.test/', Date.now()];
  const cookies = cookiesOf([], { key: Buffer.from('3'.repeat(64), 'hex'), url, now });
  const cookie = await cookies.set(sessionCookie, { id: 1, login: 'kim', token: 'token', csrf: 'csrf' });
  const recorded = { secrets, encrypted: [before, encrypted('after')], session: { url, now, cookie } };
  writeFileSync(path, `${JSON.stringify(recorded, null, 2)}\n`);
});
