import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listenOnLoopback } from '../../../shared/platform/loopback.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { cloned } from '../checkout/clone.fixture.ts';
import { gitWith } from '../checkout/git/git.ts';
import { gitAccess } from './git-access.ts';

it('sends the job’s token only to its repository on GitHub, once, and stores it nowhere [SEC-435]', async () => {
  const sent: unknown[] = [];
  const server = await listenOnLoopback(
    createServer((request, response) => {
      sent.push(request.headersDistinct['authorization']);
      response.writeHead(404).end();
    }),
  );
  const clone = cloned({ 'README.md': '' });
  onTestFinished(() => server.close().then(clone.remove));
  const redactor = createRedactor();
  const environment = { GITHUB_SERVER_URL: `${server.url}/github`, 'INPUT_GITHUB-TOKEN': 'canary-token' };
  async function fetchWith(origin: string, from = 'origin'): Promise<unknown> {
    clone.git('remote', 'set-url', 'origin', `${server.url}/${origin}`);
    const variables = await gitAccess({ environment, cwd: clone.folder, redactor });
    await gitWith(variables)(clone.folder, 'fetch', from);
    return sent.splice(0)[0];
  }
  const credential = Buffer.from('x-access-token:canary-token').toString('base64');
  expect(await fetchWith('github/acme/shop')).toEqual([`Basic ${credential}`]);
  expect(redactor.contains(credential)).toBe(true);
  expect(await fetchWith('github/acme/shop', `${server.url}/github/acme/other`)).toBeUndefined();
  expect(await fetchWith('github-mirror/acme/shop')).toBeUndefined();
  expect(readFileSync(join(clone.folder, '.git', 'config'), 'utf8')).not.toContain(credential);
  clone.git('config', `http.${server.url}/.extraheader`, 'AUTHORIZATION: basic kept');
  expect(await fetchWith('github/acme/shop')).toEqual(['basic kept']);
});
