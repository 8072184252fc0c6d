/** Reads `vault://` from a real Vault in development mode on loopback, as a local run and as an installation. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { localStores } from '../../shared/platform/secrets/local-stores.ts';
import { createRedactor } from '../../shared/redact/redactor.ts';
import { parseReference, type SecretReference } from '../../shared/secrets/reference.ts';
import type { SecretSource } from '../../shared/secrets/source.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { secretStores } from '../support/ports/secret-stores.ts';

const root = 'canary-root-3e7a';
const pem = ' first\r\nsecond ü <&>\n';

describe.skipIf(!isInstalled('vault'))('a real Vault', () => {
  let server: ChildProcess;
  let home: string;
  let address: string;
  let reader: string;

  async function send(path: string, body?: object | string, method = 'POST'): Promise<string> {
    const response = await fetch(`${address}/v1/${path}`, {
      method,
      headers: { 'x-vault-token': root },
      body: typeof body === 'object' ? JSON.stringify(body) : (body ?? null),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`);
    return text;
  }

  beforeAll(async () => {
    const probe = createServer().listen(0, '127.0.0.1');
    await once(probe, 'listening');
    const listen = `127.0.0.1:${(probe.address() as AddressInfo).port}`;
    await once(probe.close(), 'close');
    address = `http://${listen}`;
    home = mkdtempSync(join(tmpdir(), 'lockkeeper-vault-'));
    const flags = ['-dev', '-dev-no-store-token', `-dev-listen-address=${listen}`, `-dev-root-token-id=${root}`];
    server = spawn('vault', ['server', ...flags], { env: { PATH: process.env['PATH'], HOME: home }, stdio: 'ignore' });
    const patience = { timeout: 120_000, interval: 100 };
    await vi.waitFor(() => send('sys/mounts/team/kv', { type: 'kv', options: { version: '2' } }), patience);
    await send('sys/mounts/old', { type: 'kv' });
    const data = `{"pem":${JSON.stringify(pem)},"id":12345678901234567890,"version":1.10,"on":true,"nested":{},"empty":""}`;
    await send('old/db', data);
    // A new version 2 engine refuses writes for a moment.
    await vi.waitFor(() => send('team/kv/data/db', `{"data":${data}}`), patience);
    for (const name of ['deleted', 'private']) await send(`team/kv/data/${name}`, { data: { pem } });
    await send('team/kv/data/deleted', undefined, 'DELETE');
    const policy = ['old/db', 'team/kv/data/db', 'team/kv/data/deleted']
      .map((path) => `path "${path}" { capabilities = ["read"] }`)
      .join('\n');
    await send('sys/policies/acl/reader', { policy });
    reader = JSON.parse(await send('auth/token/create', { policies: ['reader'] })).auth.client_token;
  }, 120_000);

  afterAll(async () => {
    if (server.kill('SIGKILL')) await once(server, 'exit');
    rmSync(home, { recursive: true });
  });

  const sources: Record<string, (token: string) => SecretSource> = {
    'a local run': (token) =>
      localStores({
        environment: { VAULT_ADDR: address, VAULT_TOKEN: token },
        redactor: createRedactor(),
        timeoutMs: 600_000,
      }).vault,
    'an installation': (token) =>
      secretStores(
        new Map(Object.entries({ 'preview/LOCKKEEPER_VAULT_ADDR': address, 'preview/LOCKKEEPER_VAULT_TOKEN': token })),
      ),
  };

  describe.each(Object.entries(sources))('%s', (_name, source) => {
    const read = (rest: string, token = reader) =>
      source(token).resolve('preview', parseReference(`vault://${rest}`) as SecretReference);

    it.each(['old/db', 'team/kv/db'])('reads %s unaltered, with a token that may read nothing else', async (path) => {
      for (const [key, value] of Object.entries({ pem, on: 'true' }))
        expect(await read(`${path}#${key}`)).toEqual({ found: true, value });
    });

    // Version 2 rounds numbers when it stores them.
    it('keeps the digits of numbers in a version 1 engine', async () => {
      expect([await read('old/db#id'), await read('old/db#version')]).toMatchObject([
        { value: '12345678901234567890' },
        { value: '1.10' },
      ]);
    });

    it.each([
      ['team/kv/db#other', 'has no key other'],
      ['team/kv/db#nested', 'not a string'],
      ['team/kv/db#empty', 'is empty'],
      ['team/kv/deleted#pem', 'latest version is deleted'],
      ['team/kv/private#pem', 'needs `read` on team/kv/data/private'],
      ['team/kv/data/db#pem', 'write vault://team/kv/db#pem'],
      ['taem/kv/db#pem', 'no engine is mounted there'],
      ['auth/token/lookup-self#id', 'not a secret in a KV engine'],
    ])('refuses %s: %s', async (rest, why) => {
      expect(await read(rest)).toEqual({ found: false, why: expect.stringContaining(why) });
    });

    it('names an invalid token without quoting it', async () => {
      expect(await read('old/db#pem', 'canary-wrong')).toEqual({
        found: false,
        why: expect.stringMatching(/^the token is invalid(?!.*canary)/),
      });
    });
  });
});
