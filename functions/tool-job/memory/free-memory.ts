/**
 * How much memory the machine and its container can still give. Node's `process.availableMemory()` does not tell: in a
 * container it counts the page cache as used, although the kernel takes that back, and it misses a parent group's limit.
 */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { orUndefined } from '../../../shared/errors/error.ts';

/** Undefined if the file cannot be read. */
export type ReadFile = (path: string) => string | undefined;

export const readSystemFile: ReadFile = (path) => orUndefined(() => readFileSync(path, 'latin1'));

/** The number after `name` in a file such as `memory.stat` or `/proc/meminfo`, in bytes if it has a unit. */
export function figureIn(text: string | undefined, name: string): number | undefined {
  const [, figure, unit] = new RegExp(`^${name}:?\\s+(\\d+)( kB)?$`, 'm').exec(text ?? '') ?? [];
  return figure === undefined ? undefined : Number(figure) * (unit ? 1024 : 1);
}

/** https://docs.kernel.org/admin-guide/cgroup-v2.html#memory and https://docs.kernel.org/admin-guide/cgroup-v1/memory.html */
const cgroupVersions = [
  {
    membership: /^0::(.*)$/m,
    mount: '/sys/fs/cgroup',
    limits: ['memory.max', 'memory.high'],
    usage: 'memory.current',
    cache: ['active_file', 'inactive_file'],
  },
  {
    membership: /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m,
    mount: '/sys/fs/cgroup/memory',
    limits: ['memory.limit_in_bytes'],
    usage: 'memory.usage_in_bytes',
    cache: ['total_active_file', 'total_inactive_file'],
  },
] as const;

type CgroupVersion = (typeof cgroupVersions)[number];

/** In bytes. Undefined without Linux's /proc. */
export function freeMemory(read: ReadFile = readSystemFile): number | undefined {
  const machine = figureIn(read('/proc/meminfo'), 'MemAvailable');
  if (machine === undefined) return undefined;
  const memberships = read('/proc/self/cgroup') ?? '';
  const groups = cgroupVersions.flatMap((version) => {
    const own = version.membership.exec(memberships)?.[1];
    return own === undefined ? [] : withParents(own).map((group) => freeInGroup(read, version, group));
  });
  return Math.min(machine, ...groups);
}

/** A container may see its own group as the root, under a path that it cannot open. */
const withParents = (group: string): string[] =>
  group === posix.dirname(group) ? [group] : [group, ...withParents(posix.dirname(group))];

function freeInGroup(read: ReadFile, { mount, limits, usage, cache }: CgroupVersion, group: string): number {
  const file = (name: string): string | undefined => read(posix.join(mount, group, name));
  const used = Number(file(usage));
  if (Number.isNaN(used)) return Number.POSITIVE_INFINITY;
  const stat = file('memory.stat');
  // `max` is no number. Version 1 also tells the limits of parents that the container cannot see.
  const given = [
    ...limits.map((name) => Number(file(name))),
    figureIn(stat, 'hierarchical_memory_limit') ?? Number.NaN,
  ];
  const reclaimable = cache.reduce((sum, name) => sum + (figureIn(stat, name) ?? 0), 0);
  return Math.min(...given.filter(Number.isFinite)) - used + reclaimable;
}
