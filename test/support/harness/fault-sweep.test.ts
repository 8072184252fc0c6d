import { afterEach, expect, test, vi } from 'vitest';
import { isInjected } from './fault-sweep.ts';

afterEach(() => vi.unstubAllEnvs());

const names = ['table.get', 'table.write', 'queues.lines', 'objects.put', 'provider.send', 'table.write', 'table.get'];
const calls = names.map((name) => ({ name, life: 0 }));

/** The faults that test each write, which are calls 1 to 5. */
function faultsAtWrites(search: string): string[][] {
  vi.stubEnv('LOCKKEEPER_SEARCH', search);
  return [1, 2, 3, 4, 5].map((at) => [
    ...(isInjected(calls, at, 'lost') ? ['lost'] : []),
    ...(isInjected(calls, at, 'unsent') ? ['unsent'] : []),
    ...(isInjected(calls, at + 1, 'before') ? ['crash'] : []),
  ]);
}

const all = ['lost', 'unsent', 'crash'];

test('a long sweep injects every fault at every write', () => {
  expect(faultsAtWrites('long')).toEqual([all, all, all, all, all]);
});

test('a short sweep injects every fault at a provider, and one at each write to a store', () => {
  expect(faultsAtWrites('')).toEqual([['unsent'], ['crash'], ['lost'], all, ['crash']]);
});
