/** The launcher: which Node.js it finds, what it hands on, and when it builds. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { demo } from '../../infra/simulator/seed.ts';
import { localTiming } from '../../infra/timing.ts';
import { type Caller, caller } from './cli-caller.ts';
import { type CliPackage, packCli } from './cli-package.ts';

const plan = `version: 1\nproviders: { neon: { project: ${demo.neonProject} } }\nchanges:\n  - { id: db, adapter: neon, op: branch }\n`;

let cli: CliPackage;
const left: { remove(): void }[] = [];
beforeAll(async () => {
  cli = await packCli(localTiming);
});
afterEach(() => {
  for (const one of left.splice(0)) one.remove();
});

function at(launcher: string, node?: string): Caller {
  const me = caller(launcher, node);
  left.push(me);
  me.plan(plan);
  return me;
}

/** Makes a Node.js say that it is of another version. */
const pretend = (version: string): string =>
  `--import=data:text/javascript,${encodeURIComponent(`if(process.argv[1]?.endsWith('lockkeeper.mjs'))Object.defineProperty(process,'versions',{value:{...process.versions,node:'${version}'}})`)}`;

/** The package without node_modules beside or above it. */
function alone(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'lockkeeper-alone-')));
  left.push({ remove: () => rmSync(folder, { recursive: true, force: true }) });
  const from = join(dirname(cli.launcher), '..', '..');
  for (const name of ['package.json', 'functions', 'dist']) cpSync(join(from, name), join(folder, name), { recursive: true });
  return join(folder, 'functions/cli/lockkeeper.mjs');
}

/** Puts a program where npm puts the packaged Node.js. */
function packagedNode(launcher: string, script: string): void {
  const bin = join(dirname(launcher), '../../node_modules', `node-linux-${process.arch}`, 'bin');
  mkdirSync(bin, { recursive: true });
  const answersVersion = script.startsWith('exit') ? '' : '[ "$1" = --version ] && exit 0\n';
  writeFileSync(join(bin, 'node'), `#!/bin/sh\n${answersVersion}${script}\n`, { mode: 0o755 });
}

/** A Node.js of the host, which may be older than what is needed; this process's own where there is no other. */
const hostNodes = [...new Set(['/usr/local/bin/node', '/usr/bin/node', process.execPath].filter((path) => existsSync(path)))];

describe('the launcher', () => {
  it.each(hostNodes)('runs the command on %s, whatever its version, and passes streams and exit code on', async (node) => {
    const me = at(cli.launcher, node);
    expect(await me.run('validate')).toMatchObject({ exit: 0, stdout: expect.stringContaining('is valid'), stderr: '' });
    expect(await me.run('aply')).toMatchObject({ exit: 2, stdout: '', stderr: expect.stringContaining('USAGE') });
    expect(await me.json('apply', '--sim')).toMatchObject({ exit: 0, document: { ok: true, receipt: { status: 'complete' } } });
  });

  it.each(['18.20.0', '20.20.2', '22.18.0'])('on Node.js %s takes the packaged one, in whichever node_modules above it', async (version) => {
    const launcher = alone();
    packagedNode(launcher, 'echo "packaged: $*"');
    const me = at(launcher);
    me.environment['NODE_OPTIONS'] = pretend(version);
    expect((await me.run('validate', '--json')).stdout).toMatch(/^packaged: .*\/dist\/cli\/main\.mjs validate --json\n$/);
  });

  it('takes the host’s where the packaged one cannot run there', async () => {
    const launcher = alone();
    packagedNode(launcher, 'exit 127');
    const me = at(launcher);
    me.environment['NODE_OPTIONS'] = pretend('22.18.0');
    expect(await me.run('validate')).toMatchObject({ exit: 0, stdout: expect.stringContaining('is valid') });
  });

  it('without a packaged one says on an old Node.js what to install', async () => {
    const me = at(alone());
    me.environment['NODE_OPTIONS'] = pretend('20.20.2');
    expect(await me.run('validate')).toMatchObject({
      exit: 1,
      stdout: '',
      stderr: expect.stringContaining('needs Node.js 22.18 or newer, and this is 20.20.2'),
    });
  });

  it.each(['22.18.0', '24.1.0'])('without a packaged one runs on the host’s Node.js %s', async (version) => {
    const me = at(alone());
    me.environment['NODE_OPTIONS'] = pretend(version);
    expect(await me.run('validate')).toMatchObject({ exit: 0, stdout: expect.stringContaining('is valid') });
  });

  it('hands Ctrl-C on, once for each press, and ends as the command ends', async () => {
    const launcher = alone();
    packagedNode(launcher, `exec '${process.execPath}' "$@"`);
    const waitsForTwo = `let presses = 0;
      process.on('SIGINT', () => { console.error('press ' + ++presses); if (presses === 2) process.exit(130); });
      setInterval(() => {}, 60_000);
      console.error('ready');`;
    writeFileSync(join(dirname(launcher), '../../dist/cli/main.mjs'), waitsForTwo);
    const me = at(launcher);
    me.environment['NODE_OPTIONS'] = pretend('20.20.2');
    const running = me.start();
    for (const expected of [/ready/, /press 1/]) {
      await running.says(expected);
      running.child.kill('SIGINT');
    }
    expect(await running.ended).toMatchObject({ exit: 130, signal: null, stderr: 'ready\npress 1\npress 2\n' });
  });

  it('says how to reinstall a package that was not built', async () => {
    const launcher = alone();
    rmSync(join(dirname(launcher), '../../dist'), { recursive: true });
    expect(await at(launcher).run('validate')).toMatchObject({ exit: 1, stderr: expect.stringContaining('without --ignore-scripts') });
  });
});

describe('a checkout', () => {
  /** A checkout whose build leaves a command line that says how often it was built. */
  function checkout(): { launcher: string; folder: string } {
    const launcher = alone();
    const folder = join(dirname(launcher), '..', '..');
    rmSync(join(folder, 'dist'), { recursive: true });
    for (const name of ['infra', 'shared']) mkdirSync(join(folder, name));
    writeFileSync(join(folder, 'shared/one.ts'), '');
    const build = `import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
      mkdirSync('dist/cli', { recursive: true });
      appendFileSync('builds', '+');
      writeFileSync('dist/cli/main.mjs', 'console.log(' + readFileSync('builds', 'utf8').length + ')');`;
    writeFileSync(join(folder, 'infra/build.ts'), build);
    return { launcher, folder };
  }

  it('is built at first, and again when a source is changed or gone or dependencies are reinstalled, and not otherwise', async () => {
    const { launcher, folder } = checkout();
    const me = at(launcher);
    const built = async () => (await me.run('validate')).stdout.trim();
    expect([await built(), await built()]).toEqual(['1', '1']);
    writeFileSync(join(folder, 'shared/one.ts'), 'changed');
    expect([await built(), await built()]).toEqual(['2', '2']);
    rmSync(join(folder, 'shared/one.ts'));
    expect([await built(), await built()]).toEqual(['3', '3']);
    mkdirSync(join(folder, 'node_modules'));
    writeFileSync(join(folder, 'node_modules/.package-lock.json'), '{}');
    expect([await built(), await built()]).toEqual(['4', '4']);
  });

  it('that cannot be built runs nothing', async () => {
    const { launcher, folder } = checkout();
    writeFileSync(join(folder, 'infra/build.ts'), "console.error('broken'); process.exit(7);");
    expect(await at(launcher).run('validate')).toMatchObject({ exit: 1, stdout: '', stderr: expect.stringContaining('broken') });
  });
});
