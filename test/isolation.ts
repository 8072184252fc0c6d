/** How test files use processes. Loading the product and warming it up costs seconds, so most files reuse a process. */

/**
 * - `shared`: changes nothing in its process.
 * - `emulators`: starts emulators or commands. These files reuse processes of their own, which `restore-process.ts` resets.
 * - `isolated`: changes something that the next file would see, so it gets a new process.
 * - `mocked`: the same, loaded by Vite, which replaces modules. All others are loaded by Node.js, which is faster.
 */
export type Isolation = 'shared' | 'emulators' | 'isolated' | 'mocked';

/** Module mocks, and modules that need Vite to resolve `lockkeeper/adapter`. */
const replacesModules =
  /vi\.(mock|doMock|hoisted|resetModules)|from '(lockkeeper\/|[^']*\/adapter-testing\/(kit|memory\/))/;

const processState = new RegExp(
  [
    String.raw`vi\.(stub\w+|use\w+Timers|setSystemTime)|spyOn\((process|console|Date|Math|globalThis)\b`,
    String.raw`process\.env\[[^\]]+\] (\?\?)?= |(delete |assign\()process\.env|process\.(chdir|on|emit)\(`,
    String.raw`globalThis\.\w+ = `,
  ].join('|'),
);

/** These start emulators, which replace `process.env` and `Date`. */
const folders = /^(infra\/local|test\/(contract|e2e|ministack))\//;

/** Those among them that talk only to the provider simulator. */
const simulatorOnly =
  /^test\/contract\/((http|published|recipes)\/|(database-ops|missing-parents|ops|provider-traffic)\.)/;

const emulatorHarness =
  /from '[^']*\/(e2e\/|demo\/harness\/harness|local\/(emulator|process\/clock)\.ts|contract\/(endpoints|buckets|dynalite))/;

export function isolationOf(file: string, source: string): Isolation {
  if (replacesModules.test(source)) return 'mocked';
  if (processState.test(source)) return 'isolated';
  return (folders.test(file) && !simulatorOnly.test(file)) || emulatorHarness.test(source) ? 'emulators' : 'shared';
}
