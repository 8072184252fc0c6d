import { randomBytes } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { parseConsoleSecret } from '../../../functions/cli/doctor/installation/console.ts';
import { cookiesOf, sessionCookie } from '../../../functions/console/cookies.ts';
import { decrypt } from '../../../shared/secrets/encryption.ts';
import { keysOf, ringIds } from '../../../shared/secrets/key-ring.ts';
import { fingerprintKey } from '../../../shared/secrets/keys.ts';
import { readJsonFixture, releases } from './release-folder.ts';

interface Recorded {
  readonly secrets: Readonly<Record<'fingerprint' | 'sealing' | 'console', string>>;
  readonly encrypted: readonly string[];
  readonly session: { readonly url: string; readonly now: number; readonly cookie: string };
}

describe.each(releases)('the secrets of an installation of %s', (_version, folder) => {
  const { secrets, encrypted, session } = readJsonFixture(folder, 'secrets.json') as Recorded;

  test('keep the keys from before and after a rotation', () => {
    const { sealing, fingerprint } = keysOf(secrets, randomBytes);
    expect(encrypted.map((text) => decrypt(sealing, text, 'fixture'))).toEqual(['before', 'after']);
    const { key, previous } = JSON.parse(secrets.fingerprint);
    expect(ringIds(fingerprint)).toEqual([key, previous[0]].map((one) => fingerprintKey(one).id));
  });

  test('keep the console’s client, and its users signed in', async () => {
    const { client, sessionKey = '' } = parseConsoleSecret(secrets.console);
    expect(client).toEqual({ clientId: 'Iv23li1204512', clientSecret: 'not-a-real-secret' });
    const cookies = cookiesOf([session.cookie], { ...session, key: Buffer.from(sessionKey, 'hex') });
    expect(await cookies.read(sessionCookie)).toMatchObject({ login: 'kim', token: 'token' });
  });
});
