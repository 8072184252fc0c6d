/** Runs every install command that Lockkeeper prints, with the real gh, git, npm 10 and npm 12, and then what it installed. */
import { appendFileSync, cpSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { initCi, shopPlan } from '../../../functions/cli/init/create-workflow.fixture.ts';
import manifest from '../../../package.json' with { type: 'json' };
import { root, textOf } from '../../../test/repository/docs/fences.ts';
import { pinnedGh } from '../../../test/support/github-settings.ts';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { tarballIn } from '../../../test/support/package.ts';
import { cloneOf, commitFiles, scratchFolder, writeFiles } from '../../../test/support/tools/git/repository.ts';
import { demo } from '../../simulator/seed.ts';
import { type NpmMajor, openShell, pinnedNpm, type Shell } from '../npm-shell.fixture.ts';
import { taggedCheckout } from '../tagged-checkout.fixture.ts';
import { type Hosts, startHosts, tarballName } from './hosts.fixture.ts';
import { commandsIn, printedCommands } from './printed-commands.fixture.ts';

const printed = printedCommands();
const downloads = printed.filter(({ command }) => command.startsWith('gh '));
const checks = printed.filter(({ command }) => command.startsWith('sha'));
const installs = printed.filter((one) => !downloads.includes(one) && !checks.includes(one));

it('finds commands in fences, tables and messages', () => {
  const text = '```sh\n  npm ci && npm test   # once\n```\n| A | `npm i -g x`, or `git pull && npm link` |';
  expect(commandsIn(text)).toEqual(['npm ci', 'npm i -g x', 'npm link']);
  expect([downloads, checks].map(({ length }) => length > 0)).toEqual([true, true]);
  for (const file of ['README.md', 'docs/guides/install.md', 'infra/prepare.mjs', 'infra/cdk/function-code.ts'])
    expect(installs.map(({ files }) => files).join()).toContain(file);
});

describe.runIf([pinnedGh, pinnedNpm(10), pinnedNpm(12)].every(isInstalled))('on loopback', () => {
  let scratch: string;
  let hosts: Hosts;
  beforeAll(async () => {
    scratch = mkdtempSync(join(tmpdir(), 'lockkeeper-hosts-'));
    hosts = await startHosts(scratch);
  });
  afterAll(() => {
    hosts?.close();
    rmSync(scratch, { recursive: true, force: true });
  });

  const shellOf = (major: NpmMajor): Shell => openShell(major, hosts.registry, hosts.variables);
  const gitUrl = (commit = hosts.sourceCommit): string => `git+${hosts.github}/acme/lockkeeper.git#${commit}`;
  const tarballUrl = (): string =>
    `${hosts.github}/acme/lockkeeper/releases/download/v${manifest.version}/${tarballName}`;
  const checkout = (): string => cloneOf(hosts.source, join(scratchFolder(), 'lockkeeper'));

  function project(): string {
    const cwd = scratchFolder();
    const changes = [{ id: 'db', adapter: 'neon', op: 'branch' }];
    const plan = { version: 1, providers: { neon: { project: demo.neonProject } }, changes };
    commitFiles(cwd, { 'package.json': '{"private":true}', 'release.plan.yaml': JSON.stringify(plan) });
    return cwd;
  }

  function fillIn(command: string): string {
    const filled = command
      .replaceAll('https://github.com', hosts.github)
      .replaceAll('OWNER/', 'acme/')
      .replaceAll('<version>', manifest.version)
      .replaceAll('<git URL>', gitUrl());
    expect(filled, 'This test cannot fill in a placeholder').not.toMatch(/<[\w ]+>/);
    return filled;
  }

  /** @param lockkeeper a script that ends in the command. */
  async function expectToWork(shell: Shell, lockkeeper: string, variables?: NodeJS.ProcessEnv): Promise<void> {
    const output = await shell.run(`${lockkeeper} apply --sim --branch feature --json`, project(), variables);
    const document = JSON.parse(output.slice(output.indexOf('{')));
    expect(document).toMatchObject({ ok: true, receipt: { status: 'complete', managed: 1 } });
  }

  /** A command without a package is for a checkout. Any other runs in a project that has the release's tarball. */
  async function expectToInstall(major: NpmMajor, command: string): Promise<void> {
    const shell = shellOf(major);
    const script = fillIn(command);
    const [, verb, ...rest] = String(script.split(' && ').at(-1)).split(' ');
    const spec = rest.find((word) => !word.startsWith('-'));
    const isGlobal = verb === 'link' || rest.includes('-g') || rest.includes('--global');
    const cwd = spec ? project() : checkout();
    if (spec?.startsWith('./')) cpSync(join(hosts.release, tarballName), join(cwd, tarballName));
    if (!spec && /^npm (link|pack)/.test(script)) await shell.run('npm ci', cwd);
    await shell.run(script, cwd);

    if (verb === 'pack') await shell.run(`npm install --global ${tarballIn(cwd)}`, cwd);
    if (verb === 'pack' || isGlobal) return expectToWork(shell, 'lockkeeper');
    if (!spec) return expectToWork(shell, join(cwd, manifest.bin.lockkeeper));
    if (!spec.includes('lockkeeper'))
      return expect(await shell.run(`node -p 'typeof require("${spec}")'`, cwd)).toBe('object\n');
    // A colleague's install, from the committed files.
    await shell.run('npm ci', cwd, { npm_config_cache: join(shell.home, 'other-cache') });
    await expectToWork(shell, join(cwd, 'node_modules/.bin/lockkeeper'));
  }

  it.each(downloads)('gh downloads files that pass each printed check', async ({ command }) => {
    const [shell, cwd] = [shellOf(12), scratchFolder()];
    await shell.run(fillIn(command), cwd);
    expect(readdirSync(cwd)).toEqual(readdirSync(hosts.release));
    for (const check of checks) expect(await shell.run(check.command, cwd)).toContain(`${tarballName}: OK`);
    appendFileSync(join(cwd, tarballName), '!');
    for (const check of checks) await expect(shell.run(check.command, cwd)).rejects.toThrow('did NOT match');
  });

  it('npm 12 refuses both kinds of URL without an option', async () => {
    const shell = shellOf(12);
    await expect(shell.run(`npm install ${tarballUrl()}`, project())).rejects.toThrow('EALLOWREMOTE');
    await expect(shell.run(`npm install ${gitUrl()}`, project())).rejects.toThrow('EALLOWGIT');
  });

  it('npm 10 cannot build a git URL in a global install, and says what to run instead', async () => {
    const installing = shellOf(10).run(`npm install --global ${gitUrl()}`, project());
    await expect(installing).rejects.toThrow('npm pack --allow-git=all <git URL>');
  });

  it('npm 12 builds a git URL in a global install', () =>
    expectToInstall(12, 'npm install -g --allow-git=root <git URL>'));

  describe.each([10, 12] as const)('npm %i', (major) => {
    it.each(installs.map(({ command, files }) => [command, files]))('runs %s, from %s', async (command) => {
      await expectToInstall(major, command);
    });

    it('runs the commands of the release notes', async () => {
      const { publish, read } = taggedCheckout(manifest.version);
      publish();
      const commands = commandsIn(read('settings')).filter((one) => !checks.some(({ command }) => command === one));
      expect(commands).not.toEqual([]);
      for (const command of commands) await expectToInstall(major, command);
    });

    it.each([
      ['a tarball', tarballUrl],
      ['the prebuilt Action’s commit', () => gitUrl(hosts.actionCommit)],
      ['a commit of the source', () => gitUrl()],
    ])('installs %s in a generated GitLab job', async (_, sourceOf) => {
      const { read } = await initCi('gitlab', { 'release.plan.yaml': shopPlan }, ['--ci-source', sourceOf()]);
      const job = parse(read('.gitlab/lockkeeper.yml'), { logLevel: 'error' })['.lockkeeper'];
      expect(job.variables.LOCKKEEPER_PACKAGE).toBe(sourceOf());
      const script = [...job.before_script, 'unset LOCKKEEPER_STATE', 'lockkeeper'].join('\n');
      await expectToWork(shellOf(major), script, { ...job.variables, LOCKKEEPER_STATE: 'made-up' });
    });

    it('installs only the run-time packages for an Action that is not prebuilt', async () => {
      const [shell, cwd] = [shellOf(major), checkout()];
      // Keeps the Action from finding the npm beside this Node.js.
      const script = `process.execPath = '${join(shell.home, 'bin/node')}';
        const { installDependencies } = require('${join(root, 'functions/cli/action/install.ts')}');
        console.log(installDependencies('.') ?? 'installed')`;
      expect(await shell.run('node -e "$SCRIPT"', cwd, { SCRIPT: script })).toMatch(/^installed$/m);
      const has = (name: string): boolean => existsSync(join(cwd, 'node_modules', name));
      expect(['zod', 'yaml', 'marked'].map(has)).toEqual([true, true, false]);
    });

    it('accepts the real lock file', async () => {
      const cwd = scratchFolder();
      writeFiles(cwd, Object.fromEntries(['package.json', 'package-lock.json'].map((file) => [file, textOf(file)])));
      expect(await shellOf(major).run('npm ci --dry-run --ignore-scripts', cwd)).toMatch(/^added \d+ packages/m);
    });

    it('installs at most 50 MB beside Node.js, and both native packages work', async () => {
      const [shell, cwd] = [shellOf(major), project()];
      await shell.run(`npm install ${join(hosts.release, tarballName)}`, cwd);
      const open = 'new (require("classic-level").ClassicLevel)("level").open().then(() => console.log("open"))';
      const node = `node_modules/node-linux-${process.arch}/bin/node`;
      expect(await shell.run(`${node} -e '${open}'`, cwd)).toBe('open\n');
      for (const measure of ['', '--apparent-size']) {
        const bytes = await shell.run(`du -sB1 ${measure} --exclude='node-linux-*' node_modules`, cwd);
        expect(Number.parseInt(bytes, 10)).toBeLessThanOrEqual(50e6);
      }
    });
  });
});
