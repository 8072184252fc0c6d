import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import { parseCommandLine } from '../../command-line.ts';
import { createSecretStore } from '../../secrets/secret-store.ts';
import { storePlanSecrets } from '../../setup/run-setup.ts';
import { memoryStore, testSession } from '../../setup/session/session.fixture.ts';
import { readSuppliedSecrets, type SetupInput } from '../../setup/session/session.ts';
import { listSecrets, setSecret } from './secrets.ts';

const withoutValue = { code: 'USAGE', message: expect.not.stringContaining('canary') };

describe('secrets set', () => {
  function set(
    secrets: Record<string, string>,
    input: Partial<SetupInput>,
    value: string | Buffer = 'canary',
  ): Promise<unknown> {
    const session = testSession(input, { stdin: () => Readable.from([value]) });
    return setSecret(memoryStore(secrets), session.input, session);
  }

  it('stores piped text without its byte order mark or the newline of a single line, and replaces it only on request', async () => {
    const secrets = {};
    await set(secrets, { secretName: 'KEY', env: 'production' }, '\ufeff one\ntwo\r\n');
    await expect(set(secrets, { secretName: 'production/KEY' })).rejects.toMatchObject(withoutValue);
    expect(secrets).toEqual({ 'production/KEY': ' one\ntwo\r\n' });
    await set(secrets, { secretName: 'production/KEY', replace: true }, 'canary\r\n');
    expect(secrets).toEqual({ 'production/KEY': 'canary' });
  });

  it.each(['sealing-key', '../KEY', 'a/b/KEY', 'KEY=canary', 'production/KEY', ''])(
    'refuses the name "%s" with --env preview',
    async (secretName) => {
      await expect(set({}, { secretName, env: 'preview' })).rejects.toMatchObject(withoutValue);
    },
  );

  it('does not echo a value passed as an argument [SEC-215]', () => {
    for (const line of [
      'secrets set KEY canary',
      'secrets set KEY --value=canary',
      'secrets set KEY -canary',
      'setup --token=canary\nmore',
    ])
      expect(() => parseCommandLine(line.split(' '), '')).toThrow(expect.objectContaining(withoutValue));
  });

  it('refuses binary input', async () => {
    for (const bytes of [Buffer.from([0xff]), Buffer.from('canary', 'utf16le')])
      await expect(set({}, { secretName: 'KEY' }, bytes)).rejects.toThrow('UTF-8');
  });
});

function createRepository(): string {
  const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-secrets-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const line =
    '{ id: web, adapter: vercel, op: env, environments: [production], values: { A: { secret: env://STRIPE }, B: { secret: ssm://b } } }';
  writeFileSync(
    join(cwd, 'release.plan.yaml'),
    `version: 1\nproviders: { vercel: { project: web } }\nchanges: [${line}]`,
  );
  writeFileSync(
    join(cwd, 'lockkeeper.yaml'),
    'version: 1\nenvironments: { production: { read_credentials: { VERCEL_TOKEN: READ } } }',
  );
  return cwd;
}

const screen = { paint: painter(false), colour: false, width: 100 };

it('points out a misspelled name and a value too short to mask', async () => {
  const session = testSession(
    { secretName: 'production/STRIP' },
    { cwd: createRepository(), stdin: () => Readable.from(['abc']) },
  );
  expect((await setSecret(memoryStore({}), session.input, session)).text(screen)).toMatch(
    /No plan.*production\/STRIPE/,
  );
  expect(session.notes).toEqual([expect.stringContaining('cannot be masked')]);
});

it('points out an environment without secrets, and keeps --installation in its suggestion', async () => {
  const session = testSession({ env: 'prod', installation: 'Staging' }, { cwd: createRepository() });
  expect((await listSecrets(memoryStore({}), session.input, session)).text(screen)).toContain(
    'set <name> --installation Staging`',
  );
  expect(session.notes).toEqual([expect.stringContaining('no secrets in prod')]);
});

it('lists what the plans and the policy need, and hides Lockkeeper’s own secrets', async () => {
  const session = testSession({}, { cwd: createRepository() });
  const { document } = await listSecrets(
    memoryStore({ 'sealing-key': 'x', 'preview/OLD': 'x', 'production/STRIPE': 'x' }),
    session.input,
    session,
  );
  expect(document['secrets']).toEqual([
    { name: 'preview/OLD', stored: true, needed: false },
    { name: 'production/READ', stored: false, needed: true },
    { name: 'production/STRIPE', stored: true, needed: true },
    { name: 'production/VERCEL_TOKEN', stored: false, needed: true },
  ]);
});

describe('the secret store', () => {
  const client = {
    send: () => Promise.reject(Object.assign(new Error('denied'), { name: 'AccessDeniedException' })),
  } as unknown as SecretsManagerClient;
  const store = createSecretStore(client, 'lockkeeper', createRedactor());

  it('does not report an unreadable secret as empty', async () => {
    await expect(store.read('github-app')).rejects.toThrow('denied');
  });

  it('refuses empty and oversized values', async () => {
    for (const value of ['', ' \n', 'é'.repeat(32_769)])
      await expect(store.update('preview/KEY', value)).rejects.toMatchObject(withoutValue);
  });
});

describe('secrets during setup', () => {
  it('asks only for missing ones, replaces none and reports those skipped', async () => {
    const secrets = { 'preview/A': 'old', 'preview/B': 'old' };
    const prompt = vi.fn().mockResolvedValueOnce('typed').mockResolvedValueOnce('');
    const needed = new Map([...'ABCD'].map((name) => [`preview/${name}`, undefined]));
    const finding = await storePlanSecrets(
      testSession({}, { prompt, needed, supplied: new Map([['preview/A', 'new']]) }),
      memoryStore(secrets),
    );
    expect(secrets).toEqual({ 'preview/A': 'old', 'preview/B': 'old', 'preview/C': 'typed' });
    expect(prompt).toHaveBeenLastCalledWith(expect.stringContaining('preview/D'), { hidden: true });
    expect(finding).toMatchObject({ ok: false, says: 'not set: preview/D' });
  });

  it.each([{ yes: true }, { skipSecrets: true }])('asks for none with %j', async (input) => {
    const session = testSession(input, { prompt: async () => 'typed', needed: new Map([['preview/A', undefined]]) });
    expect(await storePlanSecrets(session, memoryStore({}))).toMatchObject({ says: 'not set: preview/A' });
  });

  it.each(['preview/KEY=canary', 'canary', 'sealing-key=VALUE', 'github-private-key=VALUE'])(
    'refuses --secret-from %s',
    (pair) => {
      const session = testSession({}, { environment: { VALUE: 'canary' } });
      expect(() => readSuppliedSecrets({ secretFrom: [pair] }, session)).toThrow(expect.objectContaining(withoutValue));
    },
  );
});

it('knows that merge previews use a stand-in', async () => {
  const cwd = createRepository();
  const policy = 'version: 1\nenvironments: { production: { read_secrets: { "env://STRIPE": "env://STRIPE_READ" } } }';
  writeFileSync(join(cwd, 'lockkeeper.yaml'), policy);
  const session = testSession({ secretName: 'production/STRIPE_READ' }, { cwd, stdin: () => Readable.from(['value']) });
  expect((await setSecret(memoryStore({}), session.input, session)).text(screen)).toContain('next run that needs it');
});
