/** A state that is deleted with the job must be refused: every apply would recreate all resources, and a destroy would find none. */
import { dirname, isAbsolute, relative } from 'node:path';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { StackContext } from './driver.ts';

export const stateNotKept = ({ work }: Pick<StackContext, 'work'>, why: string): ToolFailed =>
  new ToolFailed({
    cause: 'no-backend',
    message: `The state of ${work.root.path} would be lost when the job ends: ${why}.`,
  });

/** Whether a path is outside the job's own folders. */
export const isDurablePath = ({ source }: Pick<StackContext, 'source'>, path: unknown): boolean =>
  typeof path === 'string' && isAbsolute(path) && relative(dirname(source), path).startsWith('..');
