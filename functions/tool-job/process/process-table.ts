/** Linux's table of processes, in /proc. Elsewhere it is empty. */
import { readdirSync, readFileSync } from 'node:fs';
import { orUndefined } from '../../../shared/errors/error.ts';

export interface ProcessStat {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** Processor time since it started. */
  readonly cpuMs: number;
}

/** The kernel counts processor time in hundredths of a second. */
const tickMs = 10;

export const listPids = (): number[] =>
  (orUndefined(() => readdirSync('/proc')) ?? []).map(Number).filter(Number.isInteger);

/** Leaves out the processes that have ended. */
export const readStats = (pids: readonly number[]): ProcessStat[] =>
  pids.flatMap((pid) => {
    const stat = orUndefined(() => readFileSync(`/proc/${pid}/stat`, 'latin1'));
    if (!stat) return [];
    // The fields after the program's name, which can contain anything.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [parent = 0, group = 0, session = 0] = fields.slice(1).map(Number);
    const [user = 0, system = 0] = fields.slice(11).map(Number);
    return { pid, parent, group, session, cpuMs: (user + system) * tickMs };
  });
