import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { createConsole } from '../../output/console.ts';
import { type Clone, cloned } from '../clone.fixture.ts';
import { pushAbsorbBranch } from './absorb-branch.ts';

const quiet = { write: () => true, isTTY: false };
const console = createConsole({ stdout: quiet, stderr: quiet, redactor: createRedactor(), colour: false });
const absorbed = [{ label: 'branch feat', path: 'parent', from: 'main', to: 'release' }];
const clones: Clone[] = [];
const path = process.env['PATH'];

/** Installs a fake `gh` that records its arguments and runs `script`. */
function installFakeGh(made: Clone, script: string): string {
  const bin = join(made.folder, '..', 'bin');
  mkdirSync(bin, { recursive: true });
  const request = join(bin, 'asked');
  writeFileSync(join(bin, 'gh'), `#!/bin/sh\nprintf '%s\\n' "$*" >> '${request}'\n${script}\n`, { mode: 0o755 });
  process.env['PATH'] = `${bin}:${path}`;
  return request;
}

function clone(): Clone {
  const made = cloned({ 'release.plan.yaml': 'parent: main\n', 'other.txt': 'kept\n' });
  made.git('config', 'user.name', 'Kim');
  made.git('config', 'user.email', 'kim@acme.example');
  clones.push(made);
  installFakeGh(made, 'exit 4');
  return made;
}
const absorb = (made: Clone, text: string, more = {}) =>
  pushAbsorbBranch(
    {
      line: 'db/1',
      path: 'release.plan.yaml',
      source: 'production, scope main',
      body: Buffer.from(text),
      absorbed,
      ...more,
    },
    { cwd: made.folder, reporter: console },
  );

afterEach(() => {
  process.env['PATH'] = path;
  for (const one of clones.splice(0)) one.remove();
});

test('pushes one commit as the user, leaving the working tree and index untouched', async () => {
  const made = clone();
  const pushed = await absorb(made, 'parent: release\n');
  expect(pushed).toEqual({
    branch: 'lockkeeper/absorb-db-1-0f5cc9',
    remote: 'origin',
    url: 'https://github.com/acme/storefront/pull/new/lockkeeper/absorb-db-1-0f5cc9',
    opened: false,
  });
  made.git('fetch', '--quiet', 'origin');
  expect(made.git('show', 'origin/lockkeeper/absorb-db-1-0f5cc9:release.plan.yaml')).toBe('parent: release');
  expect(made.git('diff', '--name-only', 'HEAD', 'origin/lockkeeper/absorb-db-1-0f5cc9')).toBe('release.plan.yaml');
  expect(made.git('log', '-1', '--format=%an|%s', 'origin/lockkeeper/absorb-db-1-0f5cc9')).toBe(
    'Kim|Absorb live changes into line db/1',
  );
  expect(made.git('status', '--porcelain')).toBe('');
  expect(readFileSync(join(made.folder, 'release.plan.yaml'), 'utf8')).toBe('parent: main\n');
});

test('updates the same branch on a second absorb', async () => {
  const made = clone();
  await absorb(made, 'parent: release\n');
  await absorb(made, 'parent: hotfix\n');
  made.git('fetch', '--quiet', 'origin');
  expect(made.git('show', 'origin/lockkeeper/absorb-db-1-0f5cc9:release.plan.yaml')).toBe('parent: hotfix');
  expect(made.git('rev-list', '--count', 'main..origin/lockkeeper/absorb-db-1-0f5cc9')).toBe('1');
});

test.each([{ path: 'api.yaml' }, { source: 'staging, scope main' }])(
  'keeps the branch when absorbing from %j',
  async (other) => {
    const made = clone();
    const first = await absorb(made, 'parent: release\n');
    const second = await absorb(made, 'parent: draft\n', other);
    expect((await absorb(made, 'parent: hotfix\n', other)).branch).toBe(second.branch);
    made.git('fetch', '--quiet', 'origin');
    expect(made.git('show', `origin/${first.branch}:release.plan.yaml`)).toBe('parent: release');
    expect(made.git('show', `origin/${second.branch}:${other.path ?? 'release.plan.yaml'}`)).toBe('parent: hotfix');
  },
);

test('reports git’s error if the push is refused', async () => {
  const made = clone();
  made.git('remote', 'set-url', '--push', 'origin', '/nowhere/acme/storefront.git');
  await expect(absorb(made, 'parent: release\n')).rejects.toMatchObject({ code: 'GIT_FAILED' });
});

test('opens a pull request with `gh`, or finds the existing one', async () => {
  const made = clone();
  const request = installFakeGh(made, 'echo https://github.com/acme/storefront/pull/7');
  expect(await absorb(made, 'parent: release\n')).toMatchObject({
    url: 'https://github.com/acme/storefront/pull/7',
    opened: true,
  });
  expect(readFileSync(request, 'utf8')).toContain(
    'pr create --repo acme/storefront --head lockkeeper/absorb-db-1-0f5cc9 --title Absorb live changes into line db/1',
  );
  installFakeGh(made, '[ "$2" = view ] && echo https://github.com/acme/storefront/pull/7');
  expect(await absorb(made, 'parent: hotfix\n')).toMatchObject({
    url: 'https://github.com/acme/storefront/pull/7',
    opened: true,
  });
});

test('does not overwrite a branch with a user’s commit', async () => {
  const made = clone();
  await absorb(made, 'parent: release\n');
  made.git('fetch', '--quiet', 'origin');
  made.git('checkout', '--quiet', '-B', 'theirs', 'origin/lockkeeper/absorb-db-1-0f5cc9');
  made.commit({ 'other.txt': 'theirs' });
  made.git('push', '--quiet', 'origin', 'HEAD:refs/heads/lockkeeper/absorb-db-1-0f5cc9');
  made.git('checkout', '--quiet', 'main');
  await expect(absorb(made, 'parent: hotfix\n')).rejects.toMatchObject({
    code: 'USAGE',
    message: expect.stringContaining('that absorb did not create'),
  });
  made.git('fetch', '--quiet', 'origin');
  expect(made.git('show', 'origin/lockkeeper/absorb-db-1-0f5cc9:other.txt')).toBe('theirs');
});

test.each([
  [
    'a commit with absorb’s message',
    (made: Clone) => made.git('commit', '--quiet', '--allow-empty', '--message', 'Absorb live changes into line db/1'),
  ],
  [
    'its commit amended, words and all',
    (made: Clone) => {
      made.write({ 'other.txt': 'reviewed' });
      made.git('commit', '--quiet', '--amend', '--no-edit', '--all');
    },
  ],
  [
    'its commit with another message',
    (made: Clone) => made.git('commit', '--quiet', '--amend', '--message', 'Absorb live changes, as agreed with Robin'),
  ],
  ['absorb’s commit somewhere else', (made: Clone) => made.git('rebase', '--quiet', 'elsewhere')],
])('does not overwrite a branch with %s from a reviewer', async (_, review) => {
  const made = clone();
  await absorb(made, 'parent: release\n');
  made.git('checkout', '--quiet', '-b', 'elsewhere');
  made.commit({ 'more.txt': 'elsewhere' });
  made.git('fetch', '--quiet', 'origin');
  made.git('checkout', '--quiet', '-B', 'theirs', 'origin/lockkeeper/absorb-db-1-0f5cc9');
  review(made);
  const theirs = made.git('rev-parse', 'HEAD');
  made.git('push', '--quiet', '--force', 'origin', 'HEAD:refs/heads/lockkeeper/absorb-db-1-0f5cc9');
  made.git('checkout', '--quiet', '--force', 'main');
  await expect(absorb(made, 'parent: hotfix\n')).rejects.toMatchObject({
    code: 'USAGE',
    problem: { hint: 'Merge or close its pull request, delete the branch, and run the command again.' },
  });
  expect(made.git('ls-remote', 'origin', 'refs/heads/lockkeeper/absorb-db-1-0f5cc9')).toContain(theirs);
});
