import { randomBytes } from 'node:crypto';
import { lstatSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { openCheckout, packCheckout } from '../../../shared/iac/checkout/checkout.ts';
import { attributesIn } from '../../../shared/platform/checkout/attributes.ts';
import { gitCodeHost } from '../../../shared/platform/git/code-host.ts';
import { githubCodeHost } from '../../../shared/platform/github/code-host.ts';
import { manualClock } from '../../../test/support/ports/manual-clock.ts';
import { githubOver } from '../../../test/support/tools/git/github.ts';
import { cloneOf, commitFiles, git, gitBytes, scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { unpackSource } from './source.ts';

const host = mkdtempSync(join(tmpdir(), 'lockkeeper-host-'));
const origin = join(host, 'acme/shop');
const repository = { id: '1', owner: 'acme', name: 'shop', defaultBranch: 'main' };
const long = `${'long folder/'.repeat(24)}${'é'.repeat(100)}`;
let commit: string;
let expected: Record<string, string>;

beforeAll(() => {
  commitFiles(join(host, 'other/inner'), { 'inner.tf': 'inner', '.gitattributes': 'inner.tf export-ignore' });
  commitFiles(join(host, 'acme/lib'), {
    'shared.tf': 'shared',
    'lf.bat': 'a\n',
    nested: { submodule: '../../other/inner' },
  });
  commit = commitFiles(origin, {
    '.gitattributes':
      '.git* export-ignore\n/hidden export-ignore\n*.subst export-subst\n*.bat text eol=crlf\n*.auto text=auto eol=crlf\n*.id ident\n*.wide working-tree-encoding=UTF-16LE\n',
    'vendor/my lib': { submodule: '../lib' },
    'root/shared.tf': { link: '../vendor/my lib/shared.tf' },
    'root/dangling': { link: 'built/later' },
    'root/loop': { link: 'loop' },
    'root/far': { link: `../${long}` },
    'root/run': '#!/bin/sh\n',
    'root/empty': '',
    'root/a.subst': '$Format:%H$\n',
    'root/a.bat': 'a\nb\n',
    'root/a.id': '$Id$\n',
    'root/a.wide': Buffer.from('wide\n', 'utf16le'),
    'hidden/main.tf': 'ignored by export',
    'hidden/run': '#!/bin/sh\n',
    'hidden/link': { link: 'run' },
    'hidden/a.bat': 'a\nb\n',
    'hidden/a.id': '$Id$\n',
    'hidden/text.auto': 'a\n',
    'hidden/binary.auto': 'a\0\n',
    ...Object.fromEntries(
      [long, 'back\\slash', 'new\nline', '-dash', '@at', 'c:colon', '...', 'e\u0301 "q"\t*'].map((name) => [
        name,
        name,
      ]),
    ),
  });
  expected = contentsOf(cloneOf(origin, join(host, 'reference')));
});
afterAll(() => rmSync(host, { recursive: true, force: true }));

function contentsOf(folder: string, below = ''): Record<string, string> {
  const found: Record<string, string> = {};
  for (const name of readdirSync(join(folder, below)).filter((one) => one !== '.git')) {
    const [path, at] = [join(below, name), join(folder, below, name)];
    const stats = lstatSync(at);
    if (stats.isDirectory()) Object.assign(found, contentsOf(folder, path));
    else
      found[path] = stats.isSymbolicLink()
        ? `-> ${readlinkSync(at)}`
        : `${stats.mode & 0o100} ${readFileSync(at, 'latin1')}`;
  }
  return found;
}

function unpacked(packed: Uint8Array): Record<string, string> {
  const folder = scratchFolder();
  expect([...unpackSource(packed, folder).gaps.values()]).toEqual([]);
  return contentsOf(folder);
}

const gapsOf = (packed: Uint8Array): Record<string, string> =>
  Object.fromEntries(openCheckout(packed).gaps.map(({ path, reason }) => [path, reason]));
const local = (folder: string, sha = commit): Promise<Uint8Array> => gitCodeHost(folder).archive(repository, sha);
const fromGithub = (name: string, sha: string, fetch = githubOver(host)): Promise<Uint8Array> =>
  githubCodeHost({
    baseUrl: 'https://api.github.test',
    clock: manualClock(0),
    credentials: { token: 't' },
    fetch,
  }).archive({ ...repository, name }, sha);

describe("a job's files equal `git clone --recurse-submodules`", () => {
  it('from GitHub', async () => expect(unpacked(await fromGithub('shop', commit))).toEqual(expected));

  it('from GitHub when it truncates the tree', async () =>
    expect(unpacked(await fromGithub('shop', commit, githubOver(host, 30)))).toEqual(expected));

  it('from a working tree, also a sparse one with deinitialised submodules', async () => {
    const clone = cloneOf(origin, scratchFolder());
    expect(unpacked(await local(clone))).toEqual(expected);
    git(clone, 'submodule', 'deinit', '--all');
    git(clone, 'sparse-checkout', 'set', 'root');
    expect(unpacked(await local(clone))).toEqual(expected);
  });

  it('from a working tree without links and modes', async () => {
    const clone = scratchFolder();
    git(origin, 'clone', '--recurse-submodules', '--config=core.symlinks=false', origin, clone);
    git(clone, 'config', 'core.fileMode', 'false');
    rmSync(join(clone, 'root/run'));
    writeFileSync(join(clone, 'root/run'), '#!/bin/sh\n');
    expect(unpacked(await local(clone))).toEqual(expected);
  });

  it('from an earlier commit whose submodule was since removed, without touching the working tree', async () => {
    const clone = cloneOf(origin, scratchFolder());
    git(clone, 'rm', '-r', 'vendor', 'root', '.gitattributes');
    commitFiles(clone, {});
    expect(unpacked(await local(clone))).toEqual(expected);
    expect(git(clone, 'status', '--porcelain', '--', 'root', 'vendor', '.gitattributes')).toBe('');
  });
});

describe('unavailable paths are recorded as gaps', () => {
  it('a submodule that was never cloned, or is at another commit', async () => {
    const clone = scratchFolder();
    git(origin, 'clone', origin, clone);
    expect(gapsOf(await local(clone))).toEqual({ 'vendor/my lib': expect.stringContaining('not on this machine') });
    git(clone, 'submodule', 'update', '--init');
    expect(Object.keys(gapsOf(await local(clone)))).toEqual(['vendor/my lib/nested']);
    git(join(clone, 'vendor/my lib'), 'commit', '--allow-empty', '--message=moved');
    expect(gapsOf(await local(clone))).toEqual({
      'vendor/my lib': expect.stringContaining('while the repository records'),
    });
  });

  it('submodules that GitHub does not serve, without their URLs', async () => {
    const folder = join(host, 'acme/urls');
    const urls = {
      https: 'https://github.test/other/inner.git',
      scp: 'git@github.test:other/inner.git',
      ssh: 'ssh://git@ssh.github.test:443/other/inner/',
      denied: 'https://user:CANARY@github.test/acme/private',
      elsewhere: 'https://user:CANARY@gitlab.test/other/inner',
    };
    commitFiles(folder, {
      '.gitmodules': Object.entries(urls)
        .map(([path, url]) => `[submodule "${path}"]\r\n path = ${path} # note\r\n url = "${url}"\r\n`)
        .join(''),
    });
    const inner = git(join(host, 'other/inner'), 'rev-parse', 'HEAD');
    git(
      folder,
      'update-index',
      '--add',
      ...[...Object.keys(urls), 'undeclared'].flatMap((path) => ['--cacheinfo', `160000,${inner},${path}`]),
    );
    git(folder, 'commit', '--message=submodules');
    const gaps = gapsOf(await fromGithub('urls', git(folder, 'rev-parse', 'HEAD')));
    expect(gaps).toEqual({
      denied: expect.stringContaining('access to acme/private'),
      elsewhere: expect.stringContaining('not hosted on this GitHub'),
      undeclared: expect.stringContaining('without a URL'),
    });
    expect(JSON.stringify(gaps)).not.toContain('CANARY');
  });

  it('the files of a filter that fails, or that GitHub does not run', async () => {
    const folder = join(host, 'acme/filters');
    const sha = commitFiles(folder, { '.gitattributes': 'a filter=broken\nb filter=upper\n', a: 'a', b: 'b', c: 'c' });
    expect(Object.keys(gapsOf(await fromGithub('filters', sha)))).toEqual(['a', 'b']);
    commitFiles(folder, {});
    for (const [key, value] of Object.entries({
      'broken.smudge': 'false',
      'broken.required': 'true',
      'upper.smudge': 'tr a-z A-Z',
    }))
      git(folder, 'config', `filter.${key}`, value);
    const { files, gaps } = openCheckout(await local(folder, sha));
    expect(gaps).toEqual([{ path: 'a', reason: expect.stringContaining('filter broken') }]);
    expect(files.map(({ body }) => Buffer.from(body).toString())).toEqual(expect.arrayContaining(['B', 'c']));
  });

  it('export-ignored files beyond the request budget, unrelated ones first', async () => {
    const tests = Object.fromEntries(Array.from({ length: 51 }, (_, index) => [`tests/${10 + index}`, '']));
    const sha = commitFiles(join(host, 'acme/many'), {
      '.gitattributes': 'tests export-ignore\nz export-ignore\n',
      ...tests,
      'z/main.tf': '',
      'z/data': '',
    });
    expect(gapsOf(await fromGithub('many', sha))).toEqual({ 'tests/60': expect.stringContaining('export-ignore') });
  });

  it.runIf(process.platform === 'linux')('a name that is not UTF-8', async () => {
    const folder = join(host, 'acme/latin');
    commitFiles(folder, { 'main.tf': '' });
    writeFileSync(Buffer.from(`${folder}/caf\xe9.tf`, 'latin1'), '');
    const [earlier, head] = [commitFiles(folder, {}), commitFiles(folder, {})];
    for (const packed of [await local(folder, head), await local(folder, earlier), await fromGithub('latin', head)])
      expect(gapsOf(packed)).toEqual({ 'caf\uFFFD.tf': expect.stringContaining('not UTF-8') });
  });

  it('the largest files of a repository above the size limit', () => {
    const files = Object.entries({ 'main.tf': 100, 'video.mp4': 20_000 }).map(([path, size]) => ({
      path,
      body: randomBytes(size),
    }));
    expect(Object.keys(gapsOf(packCheckout({ files, gaps: [] }, 10_000)))).toEqual(['video.mp4']);
  });

  it('the empty submodule of a plain archive, as earlier versions stored them', () => {
    const packed = gitBytes(join(host, 'acme/lib'), 'archive', '--format=tar.gz', '--prefix=source/', 'HEAD');
    expect(openCheckout(packed).files.map(({ path }) => path)).toContain('shared.tf');
    expect(gapsOf(packed)).toEqual({ nested: expect.stringContaining('earlier version') });
  });
});

it('reads attributes as `git check-attr` does', () => {
  const rules = {
    '.gitattributes':
      '[attr]secret filter=crypt\n*.key secret\ndir filter=folder\n/top filter=top\none/* filter=one\nall/** filter=all\n"a b" filter=quoted\n[xy].txt filter=class\n',
    'sub/.gitattributes': 'open.key !filter\nplain.key -secret\n',
  };
  const paths = [
    'a.key',
    'A.KEY',
    'sub/a.key',
    'sub/open.key',
    'sub/plain.key',
    'dir/a',
    'sub/dir',
    'top',
    'sub/top',
    'one/a',
    'one/a/b',
    'all/a/b',
    'a b',
    'sub/x.txt',
  ];
  const folder = scratchFolder();
  commitFiles(folder, rules);
  const attributesOf = attributesIn(Object.entries(rules).map(([path, text]) => ({ path, body: Buffer.from(text) })));
  const ours = paths.map((path) => `${path}: filter: ${attributesOf(path)['filter'] ?? 'unspecified'}`);
  expect(ours).toEqual(git(folder, '-c', 'core.ignoreCase=false', 'check-attr', 'filter', '--', ...paths).split('\n'));
});
