/** What a hook in the command's runtime tells the job. The commit's code can write it too. */
import { lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { sqlstatePattern } from '../../../../shared/model/schema/postgres-error.ts';

/**
 * Written beside the hook by a process that fails. It has no `error` if PostgreSQL did not end that process, and then
 * does not replace a child's report. A process that starts later deletes it, because the command has gone on.
 */
export const reportFile = 'report.json';

const maxBytes = 32 * 1024 * 1024;
const text = z.string().nullish();

const seenError = z.object({
  sqlstate: z.string().regex(sqlstatePattern),
  message: text,
  detail: text,
  hint: text,
  table: text,
  column: text,
  constraint: text,
  statement: text,
  /** The files of the calls that led to it, outermost first. */
  frames: z.array(z.string()).optional(),
  /** The server refused the connection. */
  atLogin: z.boolean().optional(),
  /** The process ended by throwing or printing it. Otherwise it was only the last thing that the server said. */
  isRaised: z.boolean(),
});

export type SeenError = z.infer<typeof seenError>;

const report = z.object({
  status: z.number().optional(),
  error: seenError.optional(),
  /** Without `error`: the files of the calls that led to another exception. */
  frames: z.array(z.string()).optional(),
});

export type Report = z.infer<typeof report>;

/** Undefined if no hook saw how the command failed. */
export function readReport(folder: string): Report | undefined {
  const file = join(folder, reportFile);
  return orUndefined(() => {
    const stats = lstatSync(file);
    return stats.isFile() && stats.size <= maxBytes ? report.parse(JSON.parse(readFileSync(file, 'utf8'))) : undefined;
  });
}
