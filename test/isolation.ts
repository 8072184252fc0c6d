/** Which test files need a process of their own. All others share one, so that the product and the CDK load once per worker. */

/** These start emulators, which replace `process.env` and `Date`. */
const folders = /^(infra\/local|test\/(contract|e2e|ministack))\//;

/** Those among them that talk only to the provider simulator. */
const simulatorOnly =
  /^test\/contract\/((http|published|recipes)\/|(database-ops|missing-parents|ops|provider-traffic)\.)/;

const processState = new RegExp(
  [
    String.raw`vi\.(mock|doMock|hoisted|stub\w+|use\w+Timers|setSystemTime|resetModules)|spyOn\((process|console|Date|Math|globalThis)\b`,
    String.raw`process\.env\[[^\]]+\] (\?\?)?= |(delete |assign\()process\.env|process\.(chdir|on|emit)\(`,
    String.raw`globalThis\.\w+ = `,
    // Harnesses that do one of the above, and modules that need Vite to resolve `lockkeeper/adapter`.
    String.raw`from '(lockkeeper/|[^']*/(e2e/|demo/harness/harness|local/(emulator|process/clock)\.ts|contract/(endpoints|buckets|dynalite)|adapter-testing/(kit|memory/)))`,
  ].join('|'),
);

/** Whether a test file changes something that the next file in the same process would see. */
export const needsOwnProcess = (file: string, source: string): boolean =>
  (folders.test(file) && !simulatorOnly.test(file)) || processState.test(source);
