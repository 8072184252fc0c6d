/** Which command runs which test file. `vitest.config.ts` builds its projects from this. */
import { globSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');

/** `quick` is `npm test`; `full` is `npm run test:full`. */
export type Suite = 'quick' | 'full';

/** Exhaustive or slow files. A new one needs no entry here: name it `*.full.test.ts`. */
export const fullPatterns: readonly string[] = [
  // Fault sweeps.
  'test/simulation/crash/{crash,fair-queue,liveness,pairs,seeds}.test.ts',
  '{functions/cli/state-copy/copy-state,shared/store/sides/ownership}.test.ts',
  'shared/{engine/inspect/once-outputs,workflows/recover/recover,workflows/approval/tests/freeze-race}.test.ts',
  // Days of simulated time.
  'shared/{runtime/wait-limits,intake/schedule/clean-up}.test.ts',
  // Each op through many releases. The op contract and the scenarios of `npm test` cover each once.
  'test/scenarios/{value-ops/{lifecycle,netlify,url-query,early-build},parents/gone-or-hidden}.test.ts',
  'test/repository/docs/{plans,workflow-examples}.test.ts',
  // Long suites of one feature, which the scenarios of `npm test` also cover.
  'shared/{engine/tests/{stack,cluster-identity},iac/jobs/tool-job}.test.ts',
  // Models and generated inputs.
  'test/simulation/model/{model,variants,review-once}.test.ts',
  '{test/simulation/history/{gates,history,purposes},shared/intake/tests/order}.test.ts',
  'test/simulation/{property,interleaving}/**/*.test.ts',
  // Large plans and bursts.
  'test/{aws/throttling,scenarios/busy/previews}.test.ts',
  'test/performance/load/**/*.test.ts',
  // Mutants.
  'test/mutation/**/!(points|mutate).test.ts',
  'test/performance/bench/dearer.test.ts',
  // Real processes and emulators. `npm test` covers the same features in memory, and one release end to end.
  'test/e2e/!(cli).test.ts',
  'test/contract/iam/people.test.ts',
  // Real git repositories and local workers.
  'functions/cli/checkout/{absorb-branch,named-commit,pushed}.test.ts',
  'functions/cli/{backends/check-target,backends/local/backend,drift/tool/read-stack}.test.ts',
  'functions/cli/{backends/find-pull-request,clean-up/review-scope,init/create-workflow}.test.ts',
  'functions/cli/{plugins/load,plugins/protection,commands/state-copy}.test.ts',
  'functions/cli/{first-use,checkout/release,init/starter,backends/local/{draft-rules,lock/lock-file}}.test.ts',
  'functions/tool-job/checkout/same-as-git.test.ts',
  'shared/platform/git/code-host.test.ts',
  // The emulators' own tests.
  'infra/local/**/*.test.ts',
  'test/support/postgres/neon.test.ts',
  // Checks of the project's own tooling.
  'test/repository/tooling/{ci,dependency-rules,suites}.test.ts',
  'test/ministack/endpoint.test.ts',
];

/** Short files that run for minutes. Without recorded times Vitest starts small files last, leaving a core idle. */
export const longPatterns: readonly string[] = [
  'test/scenarios/{quick/!(list),others.full,canaries.full}.test.ts',
  'test/e2e/{cli,stories/*.full,workflows/story.full,runners/moving-tip.full}.test.ts',
  'test/simulation/{property/{preview,protected},crash/crash,interleaving/interleave,model/promotion.full}.test.ts',
  'test/{aws/small-account.full,contract/workload.full,e2e/install.full,e2e/mutants,mutation/gate-mutants}.test.ts',
  'test/e2e/kubernetes/{differential,example,hook-rules}.full.test.ts',
];

/** The files that match, relative to the repository root and with forward slashes. */
export const filesMatching = (patterns: readonly string[]): string[] =>
  globSync([...patterns], { cwd: root }).map((file) => file.replaceAll('\\', '/'));

export const testFiles: readonly string[] = filesMatching(['{events,functions,infra,shared,test}/**/*.test.ts']);

const listed = new Set(filesMatching(fullPatterns));

export const suiteOf = (file: string): Suite => (file.endsWith('.full.test.ts') || listed.has(file) ? 'full' : 'quick');
