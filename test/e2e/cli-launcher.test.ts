/** The launcher's choice of Node.js, signal forwarding and rebuilds. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { localTiming } from '../../infra/constructs/timing.ts';
import { demo } from '../../infra/simulator/seed.ts';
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

/** Fakes the Node.js version. */
const pretend = (version: string): string =>
  `--import=data:text/javascript,${encodeURIComponent(`if(process.argv[1]?.endsWith('lockkeeper.mjs'))Object.defineProperty(process,'versions',{value:{...process.versions,node:'${version}'}})`)}`;

/** The package without node_modules beside or above it. */
function alone(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'lockkeeper-alone-')));
  left.push({ remove: () => rmSync(folder, { recursive: true, force: true }) });
  const from = join(dirname(cli.launcher), '..', '..');
  for (const name of ['package.json', 'functions', 'dist'])
    cpSync(join(from, name), join(folder, name), { recursive: true });
  return join(folder, 'functions/cli/lockkeeper.mjs');
}

/** Puts a program where npm puts the packaged Node.js. */
function packagedNode(launcher: string, script: string): void {
  const bin = join(dirname(launcher), '../../node_modules', `node-linux-${process.arch}`, 'bin');
  mkdirSync(bin, { recursive: true });
  const answersVersion = script.startsWith('exit') ? '' : '[ "$1" = --version ] && exit 0\n';
  writeFileSync(join(bin, 'node'), `#!/bin/sh\n${answersVersion}${script}\n`, { mode: 0o755 });
}

/** The installed Node.js binaries, which may be too old, and this process's own. */
const hostNodes = [
  ...new Set(['/usr/local/bin/node', '/usr/bin/node', process.execPath].filter((path) => existsSync(path))),
];

describe('the launcher', () => {
  it.each(hostNodes)('runs on %s and forwards streams and the exit code', async (node) => {
    const me = at(cli.launcher, node);
    expect(await me.run('validate')).toMatchObject({
      exit: 0,
      stdout: expect.stringContaining('is valid'),
      stderr: '',
    });
    expect(await me.run('aply')).toMatchObject({ exit: 2, stdout: '', stderr: expect.stringContaining('USAGE') });
    expect(await me.json('apply', '--sim')).toMatchObject({
      exit: 0,
      document: { ok: true, receipt: { status: 'complete' } },
    });
  });

  it.each(['18.20.0', '20.20.2', '22.18.0'])(
    'on Node.js %s uses the packaged one from any parent node_modules',
    async (version) => {
      const launcher = alone();
      packagedNode(launcher, 'echo "packaged: $*"');
      const me = at(launcher);
      me.environment['NODE_OPTIONS'] = pretend(version);
      expect((await me.run('validate', '--json')).stdout).toMatch(
        /^packaged: .*\/dist\/cli\/main\.mjs validate --json\n$/,
      );
    },
  );

  it('uses the installed Node.js if the packaged one cannot run', async () => {
    const launcher = alone();
    packagedNode(launcher, 'exit 127');
    const me = at(launcher);
    me.environment['NODE_OPTIONS'] = pretend('22.18.0');
    expect(await me.run('validate')).toMatchObject({ exit: 0, stdout: expect.stringContaining('is valid') });
  });

  it('asks for an upgrade on an old Node.js without a packaged one', async () => {
    const me = at(alone());
    me.environment['NODE_OPTIONS'] = pretend('20.20.2');
    expect(await me.run('validate')).toMatchObject({
      exit: 1,
      stdout: '',
      stderr: expect.stringContaining('needs Node.js 22.18 or newer, and this is 20.20.2'),
    });
  });

  it.each(['22.18.0', '24.1.0'])('runs on the installed Node.js %s without a packaged one', async (version) => {
    const me = at(alone());
    me.environment['NODE_OPTIONS'] = pretend(version);
    expect(await me.run('validate')).toMatchObject({ exit: 0, stdout: expect.stringContaining('is valid') });
  });

  it('forwards each Ctrl-C once, and exits with the command’s code', async () => {
    const launcher = alone();
    packagedNode(launcher, `exec '${process.execPath}' "$@"`);
    const waitsForTwo = `let presses = 0;
      process.on('SIGINT', () => { console.error('press ' + ++presses); if (presses === 2) process.exit(130); });
      setInterval(() => {});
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
    expect(await at(launcher).run('validate')).toMatchObject({
      exit: 1,
      stderr: expect.stringContaining('without --ignore-scripts'),
    });
  });
});

describe('a checkout', () => {
  /** A checkout whose built CLI prints the number of builds. */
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

  it('is rebuilt only when sources or dependencies change', async () => {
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

  it('runs nothing if the build fails', async () => {
    const { launcher, folder } = checkout();
    writeFileSync(join(folder, 'infra/build.ts'), "console.error('broken'); process.exit(7);");
    expect(await at(launcher).run('validate')).toMatchObject({
      exit: 1,
      stdout: '',
      stderr: expect.stringContaining('broken'),
    });
  });
});
