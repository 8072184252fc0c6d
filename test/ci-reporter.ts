/** A Vitest reporter for `.ci/run`, which prints the slowest files and the skipped and failed tests of all its steps. */
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter } from 'vitest/node';

/** Appends to the files `times`, `skipped` and `failed` in the folder that LOCKKEEPER_TEST_RECORDS names. Does nothing without it. */
export function ciReporter(folder: string | undefined = process.env['LOCKKEEPER_TEST_RECORDS']): Reporter {
  if (!folder) return {};
  return {
    onTestModuleEnd(module): void {
      const { collectDuration, duration } = module.diagnostic();
      const file = module.relativeModuleId;
      appendFileSync(join(folder, 'times'), `${((collectDuration + duration) / 1000).toFixed(1)} ${file}\n`);
      for (const { fullName } of module.children.allTests('skipped'))
        appendFileSync(join(folder, 'skipped'), `${file} > ${fullName}\n`);
      for (const test of module.children.allTests('failed')) {
        const reason = test.result().errors?.[0]?.message.replace(/\s+/g, ' ').slice(0, 600);
        appendFileSync(join(folder, 'failed'), `${file} > ${test.fullName}: ${reason}\n`);
      }
    },
  };
}
