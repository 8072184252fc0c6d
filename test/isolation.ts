/** How test files use processes. Loading the product and warming it up costs seconds, so most files reuse a process. */

/**
 * - `isolated`: changes something that the next file would see, or starts very many programs, so it gets a new process.
 * - `emulators`: starts emulators or commands. These files reuse processes of their own, which `restore-process.ts` resets.
 * - `shared`: changes nothing in its process.
 * - `mocked`: like `isolated`, but loaded by Vite, which replaces modules. All others are loaded by Node.js, which is faster.
 * - `cluster`: like `emulators`, for the files that use Kubernetes.
 */
export type Isolation = 'isolated' | 'emulators' | 'shared' | 'mocked' | 'cluster';

const usesCluster = /\bhasCluster\(\)/;

const replacesModules = new RegExp(
  [
    String.raw`vi\.(mock|doMock|hoisted|resetModules)`,
    // A spy on a module's export.
    String.raw`^import \* as (?<module>\w+) [^]*spyOn\(\k<module>,`,
    // Modules that need Vite to resolve `lockkeeper/adapter`.
    "from '(lockkeeper/|[^']*/adapter-testing/(kit|memory/))",
  ].join('|'),
  'm',
);

const processState = new RegExp(
  [
    String.raw`vi\.(stub\w+|use\w+Timers|setSystemTime)|spyOn\((process|console|Date|Math|globalThis)\b`,
    String.raw`process\.env\[[^\]]+\] (\?\?)?= |(delete |assign\()process\.env|process\.(chdir|on|emit)\(`,
    String.raw`globalThis\.\w+ = `,
    // Adds a stack tool to the registry.
    String.raw`/tables/add-description\.ts`,
  ].join('|'),
);

/** These start emulators, which replace `process.env` and `Date`. */
const folders = /^(infra\/local|test\/(contract|e2e|ministack))\//;

/** Those among them that talk only to the provider simulator. */
const simulatorOnly =
  /^test\/contract\/((http|published|recipes)\/|(database-ops|missing-parents|ops|provider-traffic)\.)/;

const emulatorHarness =
  /from '[^']*\/(e2e\/|demo\/harness\/harness|local\/(emulator|process\/clock)\.ts|contract\/(endpoints|buckets|dynalite))/;

/** These start a tool hundreds of times. Each start copies the parent's page tables, which grow in a reused process. */
const startsManyPrograms = /^functions\/tool-job\/terraform\/\w+\.full/;

/** Loading a plugin installs a module hook, which later test files in the process would inherit. */
const loadsPlugins = /^functions\/cli\/plugins\/(load|protection)|^test\/e2e\/runners\/plugins/;

export function isolationOf(file: string, source: string): Isolation {
  if (replacesModules.test(source)) return 'mocked';
  if (usesCluster.test(source)) return 'cluster';
  if (processState.test(source) || startsManyPrograms.test(file) || loadsPlugins.test(file)) return 'isolated';
  return (folders.test(file) && !simulatorOnly.test(file)) || emulatorHarness.test(source) ? 'emulators' : 'shared';
}
