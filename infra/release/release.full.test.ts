/** publish.sh runs against a bare repository and a fake `gh`. test/e2e runs the prebuilt Action's other commands. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { sharedBuild } from '../../test/e2e/action/prebuilt.ts';
import { commitFiles, git, scratchFolder, writeFiles } from '../../test/support/tools/git/repository.ts';
import { packAction } from './build.ts';
import { smokeTestAction } from './smoke-test.ts';
import { taggedCheckout } from './tagged-checkout.fixture.ts';

describe('the build', () => {
  it('refuses a tag that is not the version in package.json', () => {
    const args = [join(import.meta.dirname, 'build.ts'), 'v0.0.1'];
    expect(spawnSync(process.execPath, args, { encoding: 'utf8' })).toMatchObject({
      status: 1,
      stderr: expect.stringContaining(`The tag is v0.0.1, but package.json has the version ${manifest.version}.`),
    });
  });

  it('packs an Action that loads a plugin with nothing installed', async () => {
    const scratch = scratchFolder();
    const archive = join(scratch, 'action.tar.gz');
    packAction(await sharedBuild(), archive);
    smokeTestAction(archive, scratch);

    const installed = JSON.parse(readFileSync(join(scratch, 'action/package.json'), 'utf8'));
    expect(installed).toMatchObject({ version: manifest.version, bin: manifest.bin });
    expect(installed).not.toHaveProperty('scripts');
  });
});

describe('publishing', () => {
  it('tags the Action on a commit of its own, and names that commit in the release', () => {
    const { origin, clone, names, source, read, publish } = taggedCheckout();
    expect(publish()).toEqual({ status: 0, stderr: '', calls: 'list create' });

    expect(git(origin, 'ls-tree', '-r', '--name-only', 'action-v1.2.3')).toBe('action.yml\ndist/cli/action.mjs');
    expect(git(origin, 'log', '--format=%b', 'action-v1.2.3')).toBe(`Source: ${source}`);
    expect(git(origin, 'rev-parse', 'v1.2.3^{commit}')).toBe(source);
    expect(git(clone, 'status', '--porcelain')).toBe('');
    expect(read('assets').split('\n')).toEqual([...names, 'SHA256SUMS']);
    expect(read('settings')).toContain(`--ci-source acme/lockkeeper@${git(origin, 'rev-parse', 'action-v1.2.3')}`);
    expect(read('settings')).not.toContain('--prerelease');
  });

  it('finishes an interrupted prerelease, and then changes nothing', () => {
    const { build, read, publish, tags } = taggedCheckout('2.0.0-rc.1');
    expect(publish('list')).toMatchObject({ status: 1, calls: 'list' });
    expect(publish('create')).toMatchObject({ status: 1, calls: 'list create' });
    const pushed = tags();
    expect(publish('upload')).toMatchObject({ status: 1, calls: 'list upload' });
    expect(publish()).toMatchObject({ status: 0, calls: 'list upload edit' });
    expect(read('settings')).toMatch(/--prerelease --draft=false$/);

    build('second');
    expect(publish()).toMatchObject({ status: 0, calls: 'list view' });
    expect(tags()).toBe(pushed);
  });

  it('does not move the Action’s tag to another build', () => {
    const { build, publish, tags } = taggedCheckout();
    publish('create');
    const pushed = tags();
    build('second');
    expect(publish()).toEqual({ status: 1, stderr: expect.stringContaining('release a new version'), calls: 'list' });
    expect(tags()).toBe(pushed);
  });

  it('refuses an empty published release, another commit, a changed file and an untested build', () => {
    const { top, clone, files, publish, tags } = taggedCheckout();
    const refusal = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) });
    writeFiles(top, { 'is-draft': 'false' });
    expect(publish()).toMatchObject(refusal('published without its files'));
    commitFiles(clone, {});
    expect(publish()).toMatchObject(refusal('Push the tag, and build that commit'));
    appendFileSync(join(files, 'lockkeeper-1.2.3.tgz'), '!');
    expect(publish()).toMatchObject(refusal('did NOT match'));
    rmSync(join(files, 'SHA256SUMS'));
    expect(publish()).toMatchObject(refusal('SHA256SUMS is missing'));
    expect(tags()).not.toContain('action-');
  });
});
