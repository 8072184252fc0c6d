/** Measures a process and its descendants: from /proc on Linux, and with `ps` elsewhere. */
import { execFile } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import { promisify } from 'node:util';
import { orUndefined } from '../../../shared/errors/error.ts';
import { listPids, type ProcessStat, readStats } from '../process/process-table.ts';
import { figureIn, readSystemFile } from './free-memory.ts';

export interface ProcessUse extends Pick<ProcessStat, 'pid' | 'parent' | 'cpuMs'> {
  readonly bytes: number;
}

/** Never throws. The list is empty if nothing can be measured. */
export type ListProcesses = () => Promise<readonly ProcessUse[]>;

export const processLister = (root: number): ListProcesses =>
  existsSync(`/proc/${root}/stat`) ? procLister(root) : psLister(root);

/** The processes with these ids, and their descendants. */
export function treeOf<T extends Pick<ProcessUse, 'pid' | 'parent'>>(
  all: readonly T[],
  roots: ReadonlySet<number>,
): T[] {
  const children = Map.groupBy(all, ({ parent }) => parent);
  const tree = new Set(all.filter(({ pid }) => roots.has(pid)));
  for (const { pid } of tree) for (const child of children.get(pid) ?? []) tree.add(child);
  return [...tree];
}

function procLister(root: number): ListProcesses {
  // A process cannot move into the tree, so the machine's others are read only once.
  let foreign = new Set<number>();
  return async () => {
    const pids = listPids();
    const tree = treeOf(readStats(pids.filter((pid) => !foreign.has(pid))), new Set([root]));
    foreign = new Set(pids);
    for (const { pid } of tree) foreign.delete(pid);
    return withBytes(tree);
  };
}

/**
 * Processes that run the same file share its mapped pages, a third of a gigabyte for the AWS provider. The kernel's own
 * figure for that, in `smaps_rollup`, costs a walk through every page.
 */
function withBytes(tree: readonly ProcessStat[]): ProcessUse[] {
  const measured = tree.map((use) => {
    const status = readSystemFile(`/proc/${use.pid}/status`);
    const [resident = 0, mapped = 0, swapped = 0] = ['VmRSS', 'RssFile', 'VmSwap'].map((name) =>
      figureIn(status, name),
    );
    const file = orUndefined(() => statSync(`/proc/${use.pid}/exe`));
    return { use, own: resident - mapped + swapped, mapped, program: file ? `${file.dev} ${file.ino}` : use.pid };
  });
  return [...Map.groupBy(measured, ({ program }) => program).values()].flatMap((sharing) => {
    const share = Math.max(...sharing.map(({ mapped }) => mapped)) / sharing.length;
    return sharing.map(({ use, own }) => ({ ...use, bytes: own + share }));
  });
}

/** `ps` counts shared pages once for each process, which errs on the safe side. */
export const psLister =
  (root: number): ListProcesses =>
  async () => {
    const { stdout } = await promisify(execFile)('/bin/ps', ['-A', '-o', 'pid=,ppid=,rss=,time='], {
      timeout: 5000,
    }).catch(() => ({ stdout: '' }));
    return treeOf(parsePs(stdout), new Set([root]));
  };

export function parsePs(output: string): ProcessUse[] {
  // The time is `[[days-]hours:]minutes:seconds`.
  const rows = output.matchAll(/^\s*(\d+)\s+(\d+)\s+(\d+)\s+(?:(\d+)-)?([\d:.]+)\s*$/gm);
  return [...rows].map(([, pid, parent, kibibytes, days = '0', time = '']) => {
    const seconds = time.split(':').reduce((sum, part) => sum * 60 + Number(part), 0) + Number(days) * 86_400;
    return { pid: Number(pid), parent: Number(parent), bytes: Number(kibibytes) * 1024, cpuMs: seconds * 1000 };
  });
}
