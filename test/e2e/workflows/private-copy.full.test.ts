/** The generated install steps with the real git and npm, against a GitLab on loopback. */
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { installLockkeeper } from '../../../functions/cli/init/ci/gitlab-install.ts';
import { commitFiles, git, scratchFolder } from '../../support/tools/git/repository.ts';
import { type Ended, runProgram } from './project.ts';

const jobToken = 'canary-job-token-41c7';

/** Serves a copy of Lockkeeper. @param token the only one that may read it, if it is private. */
async function serveCopy(token?: string): Promise<{ url: string; source: string; credentials: string[] }> {
  const top = scratchFolder();
  const manifest = { name: 'lockkeeper', version: '1.0.0', bin: { lockkeeper: 'main.sh' } };
  const commit = commitFiles(top, {
    'package.json': JSON.stringify(manifest),
    'main.sh': '#!/bin/sh\necho the copy\n',
  });
  git(top, 'update-server-info');
  const credentials: string[] = [];
  const server = createServer(({ url = '', headers }, response) => {
    const given = headers.authorization && atob(headers.authorization.replace('Basic ', ''));
    if (given) credentials.push(given);
    const file = join(top, '.git', url.replace('/garden/tools/lockkeeper.git', '').replace(/\?.*/, ''));
    if (token && given !== `gitlab-ci-token:${token}`) response.writeHead(401, { 'www-authenticate': 'Basic' }).end();
    else if (existsSync(file)) response.end(readFileSync(file));
    else response.writeHead(404).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, source: `git+${url}/garden/tools/lockkeeper.git#${commit}`, credentials };
}

function runJob(server: string, source: string): Promise<Ended> {
  const home = scratchFolder();
  const script = [...installLockkeeper, 'lockkeeper', '! grep -r "$CI_JOB_TOKEN" "$HOME"'].join('\n');
  return runProgram('bash', ['-eo', 'pipefail', '-c', script], home, {
    ...{ PATH: process.env['PATH'], HOME: home, TMPDIR: home, GIT_CONFIG_NOSYSTEM: '1', GIT_TERMINAL_PROMPT: '0' },
    ...{ npm_config_registry: server, npm_config_update_notifier: 'false', npm_config_fetch_retries: '0' },
    ...{ CI_SERVER_URL: server, CI_PROJECT_PATH: 'garden/shop', CI_JOB_TOKEN: jobToken, LOCKKEEPER_PACKAGE: source },
  });
}

test.for([
  ['private', jobToken],
  ['public', undefined],
])('a job installs a %s copy from its own GitLab, and keeps no token', { timeout: 180_000 }, async ([, token]) => {
  const { url, source, credentials } = await serveCopy(token);

  const { exit, log } = await runJob(url, source);

  expect({ exit, log }).toEqual({ exit: 0, log: expect.stringContaining('the copy') });
  expect(log).not.toContain(jobToken);
  expect(credentials.length > 0).toBe(token !== undefined);
});

test('a job that may not read the copy names the setting', async () => {
  const { url, source } = await serveCopy('another token');

  const { exit, log } = await runJob(url, source);

  expect(exit).toBe(1);
  expect(log).toContain('add garden/shop under its Settings > CI/CD > Job token permissions');
  expect(log).not.toContain(jobToken);
});

test('another host does not get the job’s token', { timeout: 180_000 }, async () => {
  const [own, other] = await Promise.all([serveCopy(), serveCopy(jobToken)]);

  const { exit } = await runJob(own.url, other.source);

  expect(exit).not.toBe(0);
  expect(other.credentials.join()).not.toContain(jobToken);
});
