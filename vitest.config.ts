import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { delimiter, join } from 'node:path';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { ciReporter } from './test/ci-reporter.ts';
import { type Isolation, isolationOf } from './test/isolation.ts';
import { QuietReporter } from './test/quiet-reporter.ts';
import { nightAreaOf, type Suite, suiteOf, testFiles } from './test/suites.ts';

const coverage = process.argv.includes('--coverage');
const once = process.argv.includes('run');
const quick = process.argv.includes('--project=quick:*');
const slow = process.argv.some((arg) => /^--project=(full|night):/.test(arg));
/** Limits the night to one area. */
const area = process.env['LOCKKEEPER_NIGHT_AREA'];

// Child processes share a compile cache to start faster. It is off for coverage, which cached code makes less precise.
if (!coverage) process.env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, 'node_modules', '.cache', 'node');

// Local commands ask `gh` for their pull request. No test may reach the developer's own.
process.env['PATH'] = [join(import.meta.dirname, 'test/support/signed-out'), process.env['PATH']].join(delimiter);

// The workers of one run share a Kubernetes cluster, which ends with this process.
process.env['TEST_RUN'] = `${process.pid}-${Date.now()}`;

/** Maps the package's exports to their source files. */
const published = [
  { find: /^lockkeeper\/adapter$/, replacement: join(import.meta.dirname, 'shared/adapters/kit.ts') },
  { find: /^lockkeeper\/adapter\/contract$/, replacement: join(import.meta.dirname, 'infra/adapter-testing/kit.ts') },
  {
    find: /^lockkeeper\/adapter\/example$/,
    replacement: join(import.meta.dirname, 'infra/adapter-testing/memory/note.ts'),
  },
];

/** Ends a test that hangs. It must never be reached by a passing test, even on a slow, loaded machine. */
const hangGuardMs = 1_200_000;

const filesByIsolation = Map.groupBy(testFiles, (file) =>
  isolationOf(file, readFileSync(join(import.meta.dirname, file), 'utf8')),
);

/** Node.js loads and runs the sources faster than Vite does, but coverage needs Vite. */
const native = {
  experimental: { viteModuleRunner: coverage, nodeLoader: false },
  setupFiles: once && !coverage ? ['test/resolve-sources.ts'] : [],
};

const reused = { ...native, isolate: false };

const restored = { ...reused, setupFiles: [...native.setupFiles, 'test/restore-process.ts'] };

const settings: Readonly<Record<Isolation, TestProjectInlineConfiguration['test']>> = {
  shared: reused,
  emulators: restored,
  isolated: native,
  mocked: {},
  cluster: restored,
};

const isIn = (suite: Suite, file: string): boolean =>
  suiteOf(file) === suite && (suite !== 'night' || !area || nightAreaOf(file) === area);

const projectsOf = (suite: Suite): TestProjectInlineConfiguration[] =>
  [...filesByIsolation].map(([isolation, files]) => ({
    extends: true,
    test: {
      name: `${suite}:${isolation}`,
      include: files.filter((file) => isIn(suite, file)),
      ...settings[isolation],
    },
  }));

export default defineConfig({
  resolve: { alias: published },
  test: {
    environment: 'node',
    pool: 'forks',
    // Each worker has to load and warm up the product, and end-to-end tests start processes of their own.
    // Those often wait, so on two cores the slow suites get a third worker.
    maxWorkers: Math.max(slow ? 3 : 2, availableParallelism() - 1),
    globalSetup: ['test/e2e/built.ts'],
    reporters: [quick ? new QuietReporter() : 'default', ciReporter()],
    silent: quick && 'passed-only',
    testTimeout: hangGuardMs,
    hookTimeout: hangGuardMs,
    expect: { poll: { timeout: hangGuardMs / 2, interval: 20 } },
    coverage: {
      include: ['{functions,infra,shared,events}/**/*.ts'],
      exclude: ['**/*.{test,fixture,d}.ts'],
      reporter: ['text-summary', 'html'],
      reportOnFailure: true,
    },
    projects: [...projectsOf('quick'), ...projectsOf('full'), ...projectsOf('night')],
  },
});
