/** Which command runs which test file. `vitest.config.ts` builds its projects from this. */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { type AreaName, areaOwning, isMatched } from './night/areas.ts';

const root = join(import.meta.dirname, '..');

/** `npm test`, `npm run test:full` and `npm run test:night`. The first two run before a merge. */
export type Suite = 'quick' | 'full' | 'night';

/** Exhaustive or slow files. A new one needs no entry here: name it `*.full.test.ts`. */
export const slowPatterns: readonly string[] = [
  // Fault sweeps.
  'test/simulation/crash/{crash,fair-queue,liveness,pairs,seeds}.test.ts',
  '{functions/cli/state-copy/copy-state,shared/store/sides/ownership}.test.ts',
  'shared/{engine/inspect/values/once-outputs,workflows/recover/recover,workflows/approval/tests/freeze-race}.test.ts',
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
  'functions/cli/checkout/{pull-requests/{absorb-branch,named-commit},git/pushed}.test.ts',
  'functions/cli/{backends/check-target,backends/local/backend,drift/tool/read-stack}.test.ts',
  'functions/cli/{backends/find-pull-request,clean-up/review-scope,init/create-workflow}.test.ts',
  'functions/cli/{plugins/load,plugins/protection,commands/setup/state-copy}.test.ts',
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

/** Slow files that run before a merge, although an area of the night has their folder. */
export const storyPatterns: readonly string[] = [
  // Real Terraform, PostgreSQL and Chromium.
  'functions/tool-job/terraform/real.full.test.ts',
  'test/e2e/{postgres/story,ui/console}.full.test.ts',
  // The emulated installation, with its IAM roles.
  'test/e2e/{security,ui/access.full,webhooks}.test.ts',
  // The bundled CLI.
  'test/e2e/{cli-gate,upgrade-folder}.test.ts',
];

/** The files that match, relative to the repository root and with forward slashes. */
export const filesMatching = (patterns: readonly string[]): string[] =>
  globSync([...patterns], { cwd: root }).map((file) => file.replaceAll('\\', '/'));

export const testFiles: readonly string[] = filesMatching(['{events,functions,infra,shared,test}/**/*.test.ts']);

const isSlow = (file: string): boolean => file.endsWith('.full.test.ts') || isMatched(file, slowPatterns);

/** The area of the night that runs a test file. Undefined if the file runs before a merge. */
export const nightAreaOf = (file: string): AreaName | undefined =>
  isSlow(file) && !isMatched(file, storyPatterns) ? areaOwning(file) : undefined;

export function suiteOf(file: string): Suite {
  if (!isSlow(file)) return 'quick';
  return nightAreaOf(file) === undefined ? 'full' : 'night';
}
