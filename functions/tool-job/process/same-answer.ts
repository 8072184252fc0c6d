import { accessSync, constants, realpathSync, statSync } from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import { orUndefined } from '../../../shared/errors/error.ts';
import { isSuccess, type RunTool, type ToolExit } from './run-tool.ts';

/** By the program's file and arguments. Shared by the jobs of this process. */
const answers = new Map<string, Promise<ToolExit>>();

/** The tools are larger than this. A version manager's shim, which chooses a version by folder, is smaller or links to another name. */
const minToolBytes = 32 * 1024 * 1024;

/** Runs a call that `describesProgram` once per executable, instead of once per job. @param path the job's `PATH`. */
export const sharingAnswers =
  (run: RunTool, path: string): RunTool =>
  async (call) => {
    const file = call.describesProgram && identifyProgram(call.program, path);
    if (!file) return run(call);
    const key = JSON.stringify([file, call.args]);
    const pending = answers.get(key);
    const known = pending && (await pending);
    if (known && isSuccess(known)) return known;
    const own = run(call);
    answers.set(key, own);
    return own;
  };

/** A text that changes when the executable is replaced. Undefined for a shim. */
function identifyProgram(program: string, path: string): string | undefined {
  for (const folder of path.split(':')) {
    if (!isAbsolute(folder)) return undefined;
    const file = orUndefined(() => {
      accessSync(join(folder, program), constants.X_OK);
      return realpathSync.native(join(folder, program));
    });
    if (file === undefined) continue;
    const { size, ino, ctimeMs } = statSync(file);
    return basename(file) === program && size >= minToolBytes ? `${file} ${ino} ${size} ${ctimeMs}` : undefined;
  }
  return undefined;
}
