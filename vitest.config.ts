import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { delimiter, join } from 'node:path';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { ciReporter } from './test/ci-reporter.ts';
import { type Isolation, isolationOf, isolations } from './test/isolation.ts';
import { QuietReporter } from './test/quiet-reporter.ts';
import { filesMatching, longPatterns, type Suite, suiteOf, testFiles } from './test/suites.ts';
import { largeYoungGeneration } from './test/support/young-generation.ts';

const coverage = process.argv.includes('--coverage');
const once = process.argv.includes('run');
const quick = process.argv.includes('--project=quick:*');
const slow = process.argv.includes('--project=full:*');

// Child processes share a compile cache to start faster. It is off for coverage, which cached code makes less precise.
if (!coverage) process.env['NODE_COMPILE_CACHE'] ??= join(import.meta.dirname, 'node_modules', '.cache', 'node');

// esbuild is written in Go, and builds a quarter faster with less garbage collection.
process.env['GOGC'] ??= '400';

// Each start of a program copies the parent's page tables. With glibc's heap in huge pages, they are small.
process.env['GLIBC_TUNABLES'] ??= 'glibc.malloc.hugetlb=1:glibc.malloc.arena_max=1:glibc.malloc.top_pad=16777216';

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
  setupFiles: [...(once && !coverage ? ['test/resolve-sources.ts'] : []), 'test/support/cheap-processes.ts'],
};

const reused = { ...native, isolate: false, execArgv: [...largeYoungGeneration] };

const restored = { ...reused, setupFiles: [...native.setupFiles, 'test/restore-process.ts'] };

const settings: Readonly<Record<Isolation, TestProjectInlineConfiguration['test']>> = {
  shared: reused,
  emulators: restored,
  isolated: native,
  mocked: {},
  cluster: { ...restored, execArgv: [] },
  spare: { ...native, globalSetup: once ? ['test/support/spare-time/start.ts'] : [] },
  background: { ...native, globalSetup: ['test/e2e/long-apply/background.ts'] },
};

const projectsOf = (suite: Suite): TestProjectInlineConfiguration[] =>
  [...filesByIsolation].map(([isolation, files]) => ({
    extends: true,
    test: {
      name: `${suite}:${isolation}`,
      include: files.filter((file) => suiteOf(file) === suite),
      ...settings[isolation],
    },
  }));

const long = new Set(filesMatching(longPatterns).map((file) => join(import.meta.dirname, file)));

/** Runs the projects in the order of `isolations`, and starts each with its long files. */
class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isLong = ({ moduleId }: TestSpecification): number => Number(long.has(join(moduleId)));
    const projects = Map.groupBy(await super.sort(files), ({ project }) => project.name);
    return isolations
      .flatMap((isolation) => [`quick:${isolation}`, `full:${isolation}`])
      .flatMap((name) => projects.get(name)?.sort((a, b) => isLong(b) - isLong(a)) ?? []);
  }
}

export default defineConfig({
  resolve: { alias: published },
  test: {
    environment: 'node',
    pool: 'forks',
    sequence: { sequencer: LongFirst },
    // Each worker has to load and warm up the product, and end-to-end tests start processes of their own.
    // Those often wait, so on two cores the slow suite gets a third worker.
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
    projects: [...projectsOf('quick'), ...projectsOf('full')],
  },
});
