import { fileURLToPath } from 'node:url';
import { siblingScript } from '../../../../../infra/local/program.ts';
import type { LocalStackOptions } from '../../../../../infra/local/stack.ts';

/** The programs that emulated CodeBuild projects run as child processes, from source or from the bundle. */
export const programs: NonNullable<LocalStackOptions['programs']> = {
  'tool-job': { file: fileURLToPath(siblingScript(import.meta.url, '../../../../tool-job/main.ts', 'tool-job.mjs')) },
};
