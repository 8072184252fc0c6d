/** The release workflow's steps for npm, with the real gh and the npm that the workflow installs. */
import { hash } from 'node:crypto';
import { existsSync, globSync, mkdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createSync } from 'tar';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { root, textOf } from '../../test/repository/docs/fences.ts';
import { pinnedGh } from '../../test/support/github-settings.ts';
import { isInstalled } from '../../test/support/installed-tools.ts';
import { scratchFolder, writeFiles } from '../../test/support/tools/git/repository.ts';
import { secrets, startNpmServices } from './npm-services.fixture.ts';
import { openShell, pinnedNpm } from './npm-shell.fixture.ts';

const { build, npm: job } = parse(textOf('.github/workflows/release.yml')).jobs;
const scriptsOf = ({ steps }: { steps: { run?: string }[] }): string[] => steps.flatMap(({ run }) => run ?? []);
const nameRepository = scriptsOf(build).find((run) => run.startsWith('npm pkg set'));

it('is off by default, follows the GitHub release, and installs no package but npm', () => {
  expect(job).toMatchObject({ needs: 'publish', if: "vars.NPM_PUBLISH != ''" });
  expect(job.permissions).toEqual({ contents: 'read', 'id-token': 'write' });
  expect(scriptsOf(job)).toEqual([expect.stringMatching(/^\.ci\/npm .* 12\n/), expect.stringMatching(/^node /)]);
  expect(textOf('infra/release/publish-npm.ts')).not.toMatch(/ from '(?!node:)/);
  expect(scriptsOf(build).slice(-2)).toEqual([nameRepository, expect.stringContaining('npm run release')]);
});

async function startRelease(version = '1.2.3') {
  const services = await startNpmServices();
  const shell = openShell(12, services.url, {
    ...services.variables,
    GITHUB_ACTIONS: 'true',
    GITHUB_SERVER_URL: 'https://github.test',
    GITHUB_REPOSITORY: 'acme/lockkeeper',
    GITHUB_WORKFLOW_REF: `acme/lockkeeper/.github/workflows/release.yml@refs/tags/v${version}`,
    GITHUB_REF_NAME: `v${version}`,
    GH_REPO: 'acme/lockkeeper',
  });
  const cwd = scratchFolder();
  const mark = join(cwd, 'script-ran');
  const events = ['prepublishOnly', 'prepack', 'prepare', 'postpack', 'publish', 'postpublish'];
  const scripts = Object.fromEntries(events.map((event) => [event, `touch ${mark}`]));
  writeFiles(cwd, { 'package/package.json': JSON.stringify({ name: 'lockkeeper', version, scripts }) });
  await shell.run(String(nameRepository), join(cwd, 'package'));
  const file = join(cwd, `dist.release/lockkeeper-${version}.tgz`);
  mkdirSync(join(cwd, 'dist.release'));
  createSync({ file, cwd, gzip: true }, ['package']);
  services.released = readFileSync(file);
  symlinkSync(join(root, 'infra'), join(cwd, 'infra'));

  /** Returns the job's log, with the exit code first. GitHub passes a missing secret as an empty text. */
  async function publish(NPM_PUBLISH: string, NPM_TOKEN = ''): Promise<string> {
    const script = `log=$(${scriptsOf(job).at(-1)} 2>&1) || status=$?; echo "\${status:-0}: $log"`;
    const log = await shell.run(script, cwd, { NPM_PUBLISH, NPM_TOKEN });
    const kept = globSync(['**', '.npm/**'], { cwd: shell.home, exclude: ['bin'] }).map((one) => join(shell.home, one));
    const texts = kept.filter((path) => statSync(path).isFile()).map((path) => readFileSync(path, 'utf8'));
    expect([log, ...texts].join()).not.toContain('canary');
    expect(existsSync(mark)).toBe(false);
    return log;
  }
  return { services, publish };
}

describe.runIf([pinnedGh, pinnedNpm(12)].every(isInstalled))('publishing to npm', () => {
  it('uploads the released tarball with its provenance, without a token, and then changes nothing', async () => {
    const { services, publish } = await startRelease();
    services.earlier = { latest: '1.2.2' };
    expect(await publish('direct')).toMatch(/^0: .*Published lockkeeper@1\.2\.3\.$/ms);
    expect(await publish('direct')).toMatch(/^0: .*already on npm/s);
    const subject = [{ name: 'pkg:npm/lockkeeper@1.2.3', digest: { sha512: hash('sha512', services.released) } }];
    expect(services.uploads).toMatchObject([
      { tag: 'latest', isStaged: false, tarball: services.released, statement: { subject } },
    ]);
    expect(services.logged).toBe(1);
  });

  it('stages the first version with a token, which cannot publish directly', async () => {
    const { services, publish } = await startRelease();
    services.hasTrustedPublisher = false;
    expect(await publish('stage')).toMatch(/^1: .*ENEEDAUTH.*"Publish to npm"/s);
    expect(await publish('direct', secrets.stageOnly)).toMatch(/^1: .*E_STAGE_REQUIRED/s);
    const log = await publish('stage', secrets.stageOnly);
    expect(log).toMatch(new RegExp(`^0: .*::notice::Staged .*${hash('sha1', services.released)}`, 's'));
    expect(services.uploads).toMatchObject([{ tag: 'latest', isStaged: true, tarball: services.released }]);
  });

  it.each([
    ['1.10.0', { latest: '1.9.0' }, 'latest'],
    ['1.0.0', { latest: '1.0.0-rc.1', next: '1.0.0-rc.1' }, 'latest'],
    ['1.9.1', { latest: '1.10.0' }, 'latest-1.9'],
    ['2.0.0-rc.10', { latest: '1.9.0', next: '2.0.0-rc.9' }, 'next'],
    ['1.9.1-rc.1', { latest: '1.9.0', next: '2.0.0-rc.1' }, 'next-1.9'],
    ['1.9.1-rc.1', { latest: '2.0.0' }, 'next-1.9'],
  ])('gives %s after %j the tag %s', async (version, earlier, tag) => {
    const { services, publish } = await startRelease(version);
    services.earlier = earlier;
    expect(await publish('direct')).toMatch(/^0: /);
    expect(services.uploads).toMatchObject([{ version, tag }]);
  });

  it('succeeds if the answer to the upload is lost', async () => {
    const { services, publish } = await startRelease();
    services.fault = 'lost';
    expect(await publish('direct')).toMatch(/^0: .*Published/s);
    expect(services.uploads).toHaveLength(1);
  });

  it('finishes in a second run if the first ends right after the upload', async () => {
    const { services, publish } = await startRelease('2.0.0-rc.1');
    services.fault = 'outage';
    expect(await publish('direct')).toMatch(/^1: .*could not be read/s);
    services.fault = undefined;
    expect(await publish('direct')).toMatch(/^0: .*already on npm/s);
    expect(services.uploads).toHaveLength(1);
  });

  it('asks for the approval of a staged version whose answer was lost', async () => {
    const { services, publish } = await startRelease();
    services.fault = 'lost';
    expect(await publish('stage')).toMatch(/^1: /);
    services.fault = undefined;
    expect(await publish('stage')).toMatch(/^0: .*::warning::npm already holds .*Approve it/s);
    expect(await publish('direct')).toMatch(/^1: .*npm already holds/s);
    for (const upload of services.uploads) upload.isStaged = false;
    expect(await publish('stage')).toMatch(/^0: .*already on npm/s);
    expect(services.uploads).toHaveLength(1);
  });

  it.each([
    ['an unknown mode', 'true', {}, 'Set it to stage or direct'],
    ['a private repository', 'stage', { isPrivate: true }, 'no provenance for a private repository'],
    ['another build than the released one', 'stage', { released: Buffer.from('other') }, 'This build differs'],
    ['a version with other contents', 'stage', { earlier: { latest: '1.2.3' } }, 'with other contents'],
    ['a registry that cannot be read', 'stage', { fault: 'unreadable' }, 'could not be read'],
  ])('refuses %s before it signs anything', async (_, mode, situation, reason) => {
    const { services, publish } = await startRelease();
    Object.assign(services, situation);
    expect(await publish(mode)).toMatch(new RegExp(`^1: .*${reason}`, 's'));
    expect(services).toMatchObject({ uploads: [], logged: 0 });
  });
});
