import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { inheritedVariables } from '../../../shared/iac/jobs/job-environment.ts';
import { stackResult } from '../../../shared/iac/jobs/outcome-codec.ts';
import type { StackPlan } from '../../../shared/model/iac/tool-work.ts';
import { openJobFixture } from '../job.fixture.ts';

type Texts = Record<string, string>;
const locked = { 'pnpm-lock.yaml': "lockfileVersion: '9.0'" };
/** Installs a pnpm that prints its version and arguments. */
const npm = `for word; do case $word in pnpm@*) wanted=$word ;; esac; done
echo "$1 $wanted" >> "$0.calls"; : > pnpm.tgz
mkdir -p node_modules/.bin; cd node_modules/.bin
printf '#!/bin/sh\\necho %s "$@"' "$wanted" > pnpm; chmod +x pnpm`;

/** A machine with only these scripts and a few basic programs on its `PATH`. */
function machineWith(scripts: Texts, inherited: Texts = {}) {
  const jobs = openJobFixture();
  const bin = join(jobs.folder, 'bin');
  mkdirSync(bin);
  for (const name of ['mkdir', 'mv', 'cat', 'chmod']) symlinkSync(`/bin/${name}`, join(bin, name));
  for (const [name, script] of Object.entries(scripts)) {
    mkdirSync(dirname(join(bin, name)), { recursive: true });
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}`, { mode: 0o700 });
  }
  async function run(files: Texts, text: string, more: object = {}) {
    const work = {
      format: 1,
      tool: 'command',
      do: 'run',
      root: { path: '.', stack: 'dev' },
      source: await jobs.source(files),
      variables: {},
      secretVariables: [],
      environment: {},
      // Rows from two pipes can arrive in either order.
      command: { text: `exec 2>&1; ${text}`, environment: {} },
      outputs: {},
      mask: [],
      timeoutMs: 60_000,
      ...more,
    } as const;
    const outcome = await jobs.run(work, stackResult, undefined, {
      path: `${bin}/.pyenv/shims:${bin}/.rbenv/shims:${bin}`,
      inherited,
    });
    return { ...outcome, last: outcome.toolOutput.trim().split('\n').at(-1) };
  }
  const calls = join(bin, 'npm.calls');
  return { jobs, bin, run, downloads: () => (existsSync(calls) ? readFileSync(calls, 'utf8') : '') };
}

test('the pinned manager is installed once, on first use', async () => {
  const { run, downloads } = machineWith({ npm });
  expect([(await run(locked, 'true')).did, downloads()]).toEqual(['applied', '']);
  const { last } = await run(locked, 'pnpx "a  b"', { setup: { text: ['pnpm', 'install'], environment: {} } });
  expect([last, downloads()]).toEqual(['pnpm@10.34.11 dlx a  b', 'install pnpm@10.34.11\n']);
});

test('two first calls at once both succeed', async () => {
  const { toolOutput } = await machineWith({ npm }).run(locked, 'pnpm one & pnpm two; wait');
  expect(toolOutput.match(/^pnpm@\S+ (one|two)$/gm)).toHaveLength(2);
});

test.each<Texts>([{}, { corepack: 'echo newest' }])(
  '`corepack pnpm` is pinned too, on a machine with %j',
  async (more) => {
    const { last } = await machineWith({ npm, ...more }).run(locked, 'corepack enable; corepack pnpm run x');
    expect(last).toBe('pnpm@10.34.11 run x');
  },
);

test.each([
  ['is used if it fits', { npm, pnpm: 'echo 9.15.0' }, '9.15.0'],
  ['gives way if it does not fit', { npm, pnpm: 'echo 12.0.0' }, 'pnpm@10.34.11'],
  ['is used if nothing can be installed', { pnpm: 'echo 12.0.0' }, '12.0.0'],
  ['is refused if it is too old', { pnpm: 'echo 8.0.0' }, 'Cannot install pnpm 10.34.11.'],
])('the machine’s manager %s', async (_name, scripts, expected) => {
  expect((await machineWith(scripts).run(locked, 'pnpm')).last).toBe(expected);
});

const declares = (packageManager: string): Texts => ({ 'package.json': JSON.stringify({ packageManager }) });

test.each<[string, string, Texts]>([
  ['pnpm', '9.15.0', { ...declares('pnpm@10.4.1'), ...locked }],
  ['pnpm', '8.0.0', declares('pnpm@10.4.1')],
  ['yarn', '3.8.7', { ...declares('yarn@4.1.0'), 'yarn.lock': '__metadata:\n  version: 8' }],
  ['poetry', '1.8.5', { 'poetry.lock': 'lock-version = "2.1"' }],
])('without a registry, the machine’s %s %s stands in, with one warning', async (name, version, files) => {
  const setup = { text: name, environment: {} };
  expect(await machineWith({ [name]: `echo ${version}` }).run(files, name, { setup })).toMatchObject({
    did: 'applied',
    last: version,
    warnings: [{ message: expect.stringMatching(`could not install.* used this machine's ${name} ${version}`) }],
  });
});

test.each<[string, string, Texts]>([
  ['pnpm', '8.0.0', { ...declares('pnpm@10.4.1'), ...locked }],
  ['yarn', '1.22.19', { 'yarn.lock': '__metadata:\n  version: 8' }],
])('%s %s does not, because it would ignore the lock file', async (name, version, files) => {
  const outcome = await machineWith({ [name]: `echo ${version}` }).run(files, name);
  expect(outcome).toMatchObject({ message: expect.stringContaining(`${name} ${version} would ignore the lock file`) });
  expect(outcome.warnings).toBeUndefined();
});

test('a manager that `setup` puts on the PATH is used', async () => {
  const { run, bin } = machineWith({ npm, other: 'echo mine' });
  expect((await run(locked, 'pnpm', { setup: { text: `mv ${bin}/other ${bin}/pnpm`, environment: {} } })).last).toBe(
    'mine',
  );
});

test('a manager that differs from the checksum in `packageManager` is not installed', async () => {
  const { run, downloads } = machineWith({ npm });
  const outcome = await run({ 'package.json': '{"packageManager":"pnpm@9.1.0+sha512.00"}' }, 'pnpm');
  expect(outcome).toMatchObject({ message: expect.stringMatching(/asks for pnpm 9.1.0.*commands.image/) });
  expect(outcome.toolOutput).toContain('does not match its checksum');
  expect(downloads()).toBe('pack pnpm@9.1.0\n');
});

const pulumi = '[ "$1" != version ] || { echo v3.259.0; exit; }; pnpm "$1"; exit 1';
const project = { ...locked, 'Pulumi.yaml': 'runtime: nodejs' };

test('Pulumi does not install without the lock file’s manager', async () => {
  expect(await machineWith({ pulumi }).run(project, '', { tool: 'pulumi', do: 'plan' })).toMatchObject({
    message: expect.stringMatching(/was not run. pnpm-lock.yaml asks for pnpm.*stacks.image/),
  });
});

test('an approved Pulumi apply has the manager', async () => {
  const { run, jobs } = machineWith({ pulumi, npm });
  const plan = await jobs.saved({ saved: { bytes: btoa('{}') } } as StackPlan);
  const { toolOutput } = await run(project, '', { tool: 'pulumi', do: 'apply', approved: { plan, changes: [] } });
  expect(toolOutput).toContain('pnpm@10.34.11 install');
});

test('Ruby is the newest installed patch of the named version', async () => {
  const versions = ['3.3.9', '3.3.10', '3.4.1'].map((one) => [`.rbenv/versions/${one}/bin/ruby`, `echo ${one}`]);
  const { run } = machineWith({ '.rbenv/shims/ruby': 'exit 1', ...Object.fromEntries(versions) });
  expect((await run({ '.ruby-version': 'ruby-3.3.5\n' }, 'ruby')).last).toBe('3.3.10');
});

test.each<[string, Texts]>([
  ['default', { 'requirements.txt': '' }],
  ['default', { 'pyproject.toml': 'requires-python = ">=3.8"' }],
  ['3.11.9', { 'pyproject.toml': 'python = "^3.10"' }],
  ['3.8.1', { 'pyproject.toml': 'requires-python = ">= 3.7, < 3.9"' }],
  ['3.12.2', { 'pyproject.toml': 'requires-python = "==3.12.*"' }],
  ['3.11.9', { 'runtime.txt': 'python-3.11.2\r\n' }],
  ['3.11.9', { Pipfile: 'python_version = "3.11"' }],
  ['3.12.2', { '.tool-versions': 'ruby 3.8.1\npython 3.12.0', 'runtime.txt': 'python-3.11' }],
  ['3.12.2', { '.python-version': Buffer.from('3.12', 'utf16le').toString() }],
])('where the default is 3.9, Python is %s for %j', async (expected, files) => {
  const versions = ['3.8.1', '3.11.9', '3.12.2'].map((one) => [`.pyenv/versions/${one}/bin/python3`, `echo ${one}`]);
  const pyenv = { '.pyenv/shims/python3': 'echo default', '.pyenv/version': '3.9.1', ...Object.fromEntries(versions) };
  expect((await machineWith(pyenv).run(files, 'python3')).last).toBe(expected);
});

test('a pnpm that would ignore the workspace’s settings gives way', async () => {
  const files = { ...locked, 'pnpm-workspace.yaml': 'overrides: {}' };
  expect((await machineWith({ npm, pnpm: 'echo 10.4.1' }).run(files, 'pnpm')).last).toBe('pnpm@10.34.11');
});

test('a registry token of `setup` is empty in the command [SEC-780]', async () => {
  const setup = { text: 'true', environment: { TOKEN: 'CANARY', OTHER: 'CANARY' } };
  const files = { '.npmrc': `_authToken=\${TOKEN}` };
  expect((await machineWith({}).run(files, `echo "[\${TOKEN-unset}] \${OTHER-unset}"`, { setup })).last).toBe(
    '[] unset',
  );
});

test('a local job inherits proxies and authorities, with the password masked, unless the line sets them [SEC-781]', async () => {
  const machine = {
    HTTPS_PROXY: 'http://u:CANARY-password@127.0.0.1:1',
    no_proxy: 'a',
    PIP_CERT: '/ca',
    KEY: 'CANARY',
  };
  const command = { text: 'echo $HTTPS_PROXY $no_proxy $NO_PROXY $PIP_CERT $KEY', environment: { NO_PROXY: 'b' } };
  const { last } = await machineWith({}, inheritedVariables(machine)).run(locked, '', { command });
  expect(last).toMatch(/127.0.0.1:1 (b,localhost,\S+) \1 \/ca$/);
  expect(last).not.toContain('CANARY');
});

test('a spinner leaves one frame, and the error that it overwrote', async () => {
  const { toolOutput } = await machineWith({}).run(
    { out: ['no such column', '[⣷] applying', '[⣯] applying'].join('\u001b[2K\u001b[1G') },
    'cat out',
  );
  expect(toolOutput).toBe('$ exec 2>&1; cat out\nno such column\n[⣯] applying');
});

test.each([
  ['3.12', 'python3 manage.py', [expect.stringContaining('has Python 3.9, but the repository names 3.12.')]],
  ['3.9.7', 'python3 manage.py', undefined],
  ['3.12', 'echo unrelated', undefined],
])('a line that uses another Python than %s gets a warning: %s', async (version, text, expected) => {
  const { warnings } = await machineWith({ python3: 'echo Python 3.9.1' }).run({ '.python-version': version }, text);
  expect(warnings?.map(({ message }) => message)).toEqual(expected);
});

const engines = (node: string): Texts => ({ 'package.json': JSON.stringify({ engines: { node } }) });
const selectsNode = { setup: { text: 'true', environment: { LOCKKEEPER_NODE_VERSION: 'auto' } } };

function machineWithNodes(): ReturnType<typeof machineWith> {
  const inherited: Texts = {};
  const ofN = ['18.9.0', '18.20.8', '24.1.0'].map((one) => [`../n/versions/node/${one}/bin/node`, `echo v${one}`]);
  const cached = { [`node-cache/node/20.5.0/${process.arch}/bin/node`]: 'echo v20.5.0' };
  const machine = machineWith({ node: 'echo v22.1.0', ...cached, ...Object.fromEntries(ofN) }, inherited);
  inherited['RUNNER_TOOL_CACHE'] = join(machine.bin, 'node-cache');
  return machine;
}

test.each<[string, Texts]>([
  ['v18.20.8', { '.nvmrc': '# old\r\nv18.17.0\r\n', ...engines('>=18') }],
  ['v20.5.0', { '.node-version': 'lts/iron' }],
  ['v24.1.0', { '.tool-versions': 'ruby 3.3.0\nnodejs 24.0.0' }],
  ['v22.1.0', { '.nvmrc': 'lts/*', ...engines('>= 18') }],
  ['v18.20.8', engines('^16.1 || 18.x')],
  ['v20.5.0', engines('>=18.2 <22.0.0')],
  ['v20.5.0', engines('16 - 20')],
  ['v24.1.0', engines('>22')],
])('where the default is 22, Node.js is %s for %j', async (expected, files) => {
  const { last, warnings } = await machineWithNodes().run(files, 'node', selectsNode);
  expect([last, warnings]).toEqual([expected, undefined]);
});

test('a line that does not ask for the repository’s Node.js keeps the machine’s', async () => {
  expect((await machineWithNodes().run(engines('18'), 'node')).last).toBe('v22.1.0');
});

test('without a Node.js that fits, the job warns and lets Yarn continue', async () => {
  const files = { ...engines('16'), 'yarn.lock': '#' };
  expect(await machineWithNodes().run(files, 'echo $(node) $npm_config_ignore_engines', selectsNode)).toMatchObject({
    last: 'v22.1.0 true',
    warnings: [{ message: expect.stringContaining('has Node.js 22, but package.json names 16.') }],
  });
});
