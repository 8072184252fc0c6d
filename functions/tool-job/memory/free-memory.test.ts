import { expect, test } from 'vitest';
import { freeMemory } from './free-memory.ts';

const freeWith = (files: Record<string, string | number>): number | undefined => {
  const all: typeof files = { '/proc/meminfo': 'MemFree:  1 kB\nMemAvailable:    100 kB', ...files };
  return freeMemory((path) => (path in all ? `${all[path]}\n` : undefined));
};

const [v1, v2] = ['/sys/fs/cgroup/memory', '/sys/fs/cgroup'];

test('without a limit, what the machine has available is free', () => {
  const unlimited = { '/proc/self/cgroup': '0::/', [`${v2}/memory.max`]: 'max', [`${v2}/memory.current`]: 7 };
  expect([freeWith({}), freeWith(unlimited), freeMemory(() => undefined)]).toEqual([102_400, 102_400, undefined]);
});

test.each(['memory.max', 'memory.high'])('a parent group’s %s counts, and its page cache is free', (limit) => {
  expect(
    freeWith({
      '/proc/self/cgroup': '0::/pod/job',
      [`${v2}/pod/job/memory.max`]: 'max',
      [`${v2}/pod/job/memory.current`]: 10,
      [`${v2}/pod/${limit}`]: 4000,
      [`${v2}/pod/memory.current`]: 3900,
      [`${v2}/pod/memory.stat`]: 'file 3500\nshmem 500\ninactive_file 2000\nactive_file 1000',
    }),
  ).toBe(3100);
});

test.each([
  [4000, 9_223_372_036_854_771_712n],
  [9_223_372_036_854_771_712n, 4000],
])('version 1 is read where the container’s group is the root (limits %s and %s)', (own, above) => {
  expect(
    freeWith({
      '/proc/self/cgroup': '5:cpu,cpuacct:/docker/abc\n4:memory:/docker/abc\n0::/',
      [`${v1}/memory.limit_in_bytes`]: String(own),
      [`${v1}/memory.usage_in_bytes`]: 3000,
      [`${v1}/memory.stat`]: `inactive_file 1\nhierarchical_memory_limit ${above}\ntotal_inactive_file 500\ntotal_active_file 100`,
    }),
  ).toBe(1600);
});
