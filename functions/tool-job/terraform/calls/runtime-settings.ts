/**
 * Go collects garbage whenever its heap has doubled. While the tool and its providers start, that is a quarter of their processor time, so
 * they get a larger heap where memory allows. The policy's own `GOGC` or `GOMEMLIMIT` turns this off.
 */

import { memoryVariable } from '../../../../shared/iac/jobs/job-environment.ts';
import { parseMemory } from '../../../../shared/input/memory-size.ts';
import type { ToolWarning } from '../../../../shared/model/iac/tool-work.ts';

type Variables = Readonly<Record<string, string>>;

/** The commands of this process that run providers right now. */
let running = 0;

/** Near this size Go collects as often as it must, so a very large root does not grow fivefold. */
const roomGiB = 2;

/** For a command that ran out of time under that limit. */
export const memoryLimitWarning: ToolWarning = {
  code: 'TOOL_WARNING',
  message: `Unlike 0.2.0, the job set GOMEMLIMIT=${roomGiB}GiB, which slows down a root that needs more memory. To lift that limit, set \`GOGC: "100"\` in the policy’s \`stacks.env\`.`,
};

/** @param own the job's variables. */
export async function withRuntimeSettings<T>(
  [command = '']: readonly string[],
  own: Variables,
  run: (settings: Variables) => Promise<T>,
): Promise<T> {
  const isOwn = own['GOGC'] !== undefined || own['GOMEMLIMIT'] !== undefined;
  // Without providers and their schemas, the heap stays small.
  if (!['plan', 'show', 'apply'].includes(command)) return run(isOwn ? {} : { GOGC: '400' });
  running += 1;
  const room = roomGiB * 1024 ** 3;
  // The memory gate counts the larger heaps against a budget, which only has to hold one of them with as much to spare.
  const budget = parseMemory(process.env[memoryVariable] ?? '') ?? Number.POSITIVE_INFINITY;
  const hasRoom = process.availableMemory() >= (running + 1) * room && budget >= 2 * room;
  try {
    return await run(hasRoom && !isOwn ? { GOGC: '400', GOMEMLIMIT: `${roomGiB}GiB` } : {});
  } finally {
    running -= 1;
  }
}
