import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { areaNames } from '../../night/areas.ts';

const root = join(import.meta.dirname, '../../..');
const readme = '# x\n\n```\nnpm ci && npm start\n```\n\n```\nnpm ci && npm test\n```\n';
const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-ci-'));
  folders.push(folder);
  return folder;
}

/**
 * Runs `.ci/run` with a fake npm that records its calls, prints `summary` for tests and fails the step `failing`.
 * `tests` is a command that it runs as `npm test`. `began` is the run's age in seconds when it starts.
 */
function ci({
  failing = 'nothing',
  summary = ' Tests  56 passed (56)',
  text = readme,
  part = '',
  tests = '',
  began = 0,
} = {}) {
  const folder = scratch();
  for (const name of ['.ci/pulumi', 'bin', 'dist', 'test/ministack'])
    mkdirSync(join(folder, name), { recursive: true });
  copyFileSync(join(root, '.ci/run'), join(folder, '.ci/run'));
  writeFileSync(join(folder, 'README.md'), text);
  writeFileSync(join(folder, 'asked'), '');
  const script = (path: string, body: string): void =>
    writeFileSync(join(folder, path), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  const quick = tests || `echo ' Test Files  9 passed (9)'; echo '${summary}'`;
  const summaries = `case "$*" in test) ${quick};; *:full | *:night) echo ' Tests  100 passed (100)';; esac`;
  script(
    'bin/npm',
    `echo "$*\${LOCKKEEPER_NIGHT_AREA:+ in $LOCKKEEPER_NIGHT_AREA} CI=$CI" >>"${folder}/asked"\n${summaries}\n[ "$*" != "${failing}" ]`,
  );
  script('.ci/tools', 'npm tools');
  script('.ci/pulumi/install', 'npm install-pulumi');
  script('test/ministack/ministack.sh', '"$@" on MiniStack');
  const { status, stdout, stderr } = spawnSync(join(folder, '.ci/run'), part ? part.split(' ') : [], {
    cwd: tmpdir(),
    encoding: 'utf8',
    env: { HOME: folder, PATH: `${folder}/bin:${process.env['PATH']}`, SECONDS: String(began) },
  });
  const calls = readFileSync(join(folder, 'asked'), 'utf8').replace(/^pack .* (?=CI=)/m, 'pack ');
  return { status, stdout, stderr, asked: calls.split('\n').slice(0, -1), last: stdout.trimEnd().split('\n').at(-1) };
}

/** Like {@link ci}, with the real Vitest and our reporter on one file of tests. */
function ciWithVitest(source: string) {
  const project = scratch();
  writeFileSync(
    join(project, 'vitest.config.mjs'),
    `import { ciReporter } from '${join(root, 'test/ci-reporter.ts')}';
    export default { test: { globals: true, reporters: ['minimal', ciReporter()] } };`,
  );
  writeFileSync(join(project, 'some.test.mjs'), source);
  const vitest = `'${process.execPath}' '${join(root, 'node_modules/vitest/vitest.mjs')}'`;
  return ci({ tests: `${vitest} run --root '${project}'` });
}

/** What a part runs, apart from installing and packing. */
function checksOf(part: string): string[] {
  const { status, asked } = ci({ part });
  expect({ status, installs: asked.includes('ci CI=true') }).toEqual({ status: 0, installs: true });
  return asked.map((call) => call.replace(' CI=true', '')).filter((call) => !['ci', 'tools', 'pack'].includes(call));
}

describe('.ci/run', () => {
  it("runs the README's two commands and every other check, from any folder, and counts tests and steps", () => {
    const { status, asked, last, stdout } = ci();
    const stages = [
      ['ci', 'tools'],
      ['run knip', 'run lint', 'run types -- --checkers 1', 'start', 'test'],
      ['pack'],
      ['run test:full'],
      ['run synth'],
    ];
    expect([...stages.map(({ length }) => asked.splice(0, length).sort()), ...asked]).toEqual(
      stages.map((commands) => commands.map((command) => `${command} CI=true`)),
    );
    expect({ status, last }).toEqual({ status: 0, last: '168 passed, 0 failed' });
    expect(stdout).not.toContain('Warning');
  });

  it.each(['run test:full', 'run lint', 'run synth'])(
    'goes on after a failure of %s and ends with a failing status',
    (failing) => {
      const { status, last } = ci({ failing });
      expect({ status, last }).toEqual({ status: 1, last: '167 passed, 1 failed' });
    },
  );

  it('counts failing tests and their step', () => {
    const { status, last } = ci({ failing: 'test', summary: ' Tests  2 failed | 54 passed (56)' });
    expect({ status, last }).toEqual({ status: 1, last: '165 passed, 3 failed' });
  });

  it('fails when a suite fails before it counts anything', () => {
    const { status, last } = ci({ failing: 'test', summary: 'no such file' });
    expect({ status, last }).toEqual({ status: 1, last: '111 passed, 1 failed' });
  });

  it('fails when the README no longer names a command as it is run here', () => {
    expect(ci({ text: '# x\n\n`npm install && npm start`\n' }).last).toBe('167 passed, 1 failed');
  });

  it('fails for each way in which Vitest skips a test, names those tests, and lists the file with its time', () => {
    const { status, last, stdout } = ciWithVitest(
      `it('runs', () => {});
      describe.skipIf(true)('without a tool', () => { it('one', () => {}); });
      it('two', ({ skip }) => skip());
      it.todo('three');`,
    );
    expect({ status, last }).toEqual({ status: 1, last: '113 passed, 3 failed' });
    expect(stdout).toContain(
      'Skipped tests count as failed: 3\nsome.test.mjs > without a tool > one\nsome.test.mjs > two\nsome.test.mjs > three\n',
    );
    expect(stdout).toMatch(/The slowest test files\n +\d+ s {2}some\.test\.mjs\n/);
  });

  it('names each failed test in the summary, with its reason on one line', () => {
    const { stdout } = ciWithVitest(
      `it('runs', () => {}); it('breaks', () => { throw new Error('step 2:\\n  wrong'); });`,
    );
    expect(stdout.split('\nSummary after')[1]).toContain('\nFailed tests\nsome.test.mjs > breaks: step 2: wrong\n');
  });

  it('prints the fifteen slowest files, slowest first', () => {
    const { stdout } = ci({ tests: 'for n in $(seq 20); do echo "$n.5 f$n" >>"$LOCKKEEPER_TEST_RECORDS/times"; done' });
    expect(stdout.match(/\d+ s {2}f\d+/g)).toEqual(Array.from({ length: 15 }, (_, at) => `${20 - at} s  f${20 - at}`));
  });

  it('warns after 21 minutes, and still passes', () => {
    const { status, last, stdout } = ci({ began: 1261 });
    expect(stdout).toContain('Warning: this run took over 21 minutes.');
    expect({ status, last }).toEqual({ status: 0, last: '168 passed, 0 failed' });
  });

  it.each([
    ['nightly', 'There is no part nightly.'],
    ['night helm', 'There is no area helm.'],
    ['stacks quick', 'There is no area quick.'],
    ['quick stacks', 'Pass one part at most.'],
  ])('refuses `%s` before it installs anything, and lists the parts and areas', (part, reason) => {
    const { status, asked, stderr } = ci({ part });
    expect({ status, asked }).toEqual({ status: 2, asked: [] });
    expect(stderr.split('\n').slice(0, 2)).toEqual([reason, 'Usage: .ci/run [PART]']);
    expect(stderr).toContain(`\nAreas: ${areaNames.join(' ')}\n`);
  });
});

describe('.ci/run night', () => {
  it('runs every area, with MiniStack, the live fakes and the budgets', () => {
    const others = ['install-pulumi', 'run test:ministack', 'run test:live on MiniStack', 'run bench -- --check'];
    expect(checksOf('night').sort()).toEqual(
      [...areaNames.map((area) => `run test:night in ${area}`), ...others].sort(),
    );
  });

  it.each(['night stacks cli', 'stacks cli'])('runs only the areas of `%s`', (part) => {
    expect(checksOf(part)).toEqual(['run test:night in stacks', 'run test:night in cli']);
  });

  it('goes on after an area has failed, and ends with a failing status', () => {
    const { status, last } = ci({ part: 'night stacks cli', failing: 'run test:night' });
    expect({ status, last }).toEqual({ status: 1, last: '204 passed, 2 failed' });
  });
});

describe('the GitHub workflows', () => {
  const workflow = (name: string) => parse(readFileSync(join(root, '.github/workflows', name), 'utf8'));
  const partsOf = (name: string): string[] => {
    const { strategy, steps } = workflow(name).jobs.part;
    expect(steps.at(-1)).toEqual({ run: '.ci/run ${{ matrix.part }}' });
    return strategy.matrix.part;
  };

  it('run each check of a whole run once', () => {
    expect(partsOf('ci.yml').flatMap(checksOf).sort()).toEqual(checksOf('').sort());
  });

  it('run every area of the night on a schedule, with the released commits', () => {
    const { on, jobs } = workflow('night.yml');
    expect(on).toEqual({ schedule: [expect.anything()], workflow_dispatch: null });
    expect(jobs.area.strategy.matrix.area).toEqual(areaNames);
    expect(jobs.area.steps[0].with['fetch-depth']).toBe(0);
    expect(jobs.area.steps.at(-1)).toEqual({ run: '.ci/run night ${{ matrix.area }}' });
  });

  it('build and publish a release only after the check for a passing night', () => {
    const { night, build, publish } = workflow('release.yml').jobs;
    expect(night.steps.at(-1).run).toBe('infra/release/require-night.sh "$GITHUB_REF_NAME"');
    expect(night.permissions.actions).toBe('read');
    expect([build.needs, publish.needs]).toEqual(['night', 'build']);
    expect([night.if, build.if, publish.if]).toEqual([undefined, undefined, undefined]);
  });

  it('run the long commands on a schedule', () => {
    const long = ['test:crash', 'test:history', 'test:load', 'test:searches'];
    expect(workflow('long.yml').on.schedule).toHaveLength(1);
    const focused = ['gates', 'checks', 'rollbacks', 'drift'].map((on) => `test:history -- --on ${on} --count 300`);
    const calls = long.flatMap((script) => (script === 'test:history' ? [script, ...focused] : script));
    calls.push('test:history -- --on cluster --count 30');
    expect(partsOf('long.yml').flatMap(checksOf)).toEqual(calls.map((call) => `run ${call}`));
    const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
    expect(Object.keys(scripts)).toEqual(expect.arrayContaining(long));
  });

  it('install the tools that the long searches use', () => {
    expect(ci({ part: 'searches' }).asked).toContain('tools CI=true');
    expect(JSON.stringify(workflow('long.yml').jobs.part.steps)).toContain('setup-micromamba');
  });
});
