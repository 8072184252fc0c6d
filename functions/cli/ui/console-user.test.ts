import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { listenOnLoopback } from '../../../shared/platform/loopback.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import type { Target } from '../model/input.ts';
import { consoleUser } from './console-user.ts';

const arn = 'arn:aws:sts::123456789012:assumed-role/robin/laptop';
const identity = `<GetCallerIdentityResponse><GetCallerIdentityResult><Arn>${arn}</Arn></GetCallerIdentityResult></GetCallerIdentityResponse>`;
const denial = '<ErrorResponse><Error><Code>AccessDenied</Code><Message>Denied</Message></Error></ErrorResponse>';
const repository = { id: '1', owner: 'acme', name: 'shop', defaultBranch: 'main' };

test('without STS, pages have no user and a press fails; the user appears once STS answers', async () => {
  let isDenied = true;
  const { url, close } = await listenOnLoopback(
    createServer((_request, response) => response.writeHead(isDenied ? 403 : 200).end(isDenied ? denial : identity)),
  );
  const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-console-user-'));
  vi.stubEnv('AWS_ENDPOINT_URL', url);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    rmSync(cwd, { recursive: true });
    await close();
  });
  const environment = { AWS_REGION: 'us-east-1', AWS_ACCESS_KEY_ID: 'robin', AWS_SECRET_ACCESS_KEY: 'secret' };
  const user = consoleUser({ installation: 'Lockkeeper' } as Target, { cwd, environment, redactor: createRedactor() });

  expect(await user(repository)).toBeUndefined();
  await expect(user(repository, true)).rejects.toMatchObject({ name: 'AccessDenied' });

  isDenied = false;
  await expect
    .poll(async () => (await user(repository))?.person)
    .toEqual({ name: arn, through: 'aws', principal: arn });
});
