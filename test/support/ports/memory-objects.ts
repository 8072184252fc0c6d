import { createHash } from 'node:crypto';
import type { Clock } from '../../../shared/ports/clock.ts';
import type { Objects, PutResult, StoredObject } from '../../../shared/ports/objects.ts';
import { createFaults, type Faults, unanswered } from '../faults/store-faults.ts';
import { assertEncoded } from '../invariants/stored-names.ts';
import { keepLogs } from './keep-logs.ts';

type ObjectsCall = { readonly op: 'get' | 'put' | 'versions'; readonly key: string };

export interface MemoryObjects {
  readonly objects: Objects;
  /** Keys that exist, sorted. */
  keys(): string[];
  /** Bodies of one key, oldest first. */
  bodies(key: string): string[];
  /** Stores a body without preconditions, to simulate corruption. */
  plant(key: string, body: string): void;
  readonly calls: ObjectsCall[];
  /** Takes a snapshot and returns a reusable restore function. */
  keep(): () => void;
  readonly faults: Faults<ObjectsCall>;
}

/** Small, so that every listing takes several pages. */
const pageSize = 3;

/** The versioned bucket in memory. */
export function memoryObjects(clock: Pick<Clock, 'now'> = { now: () => 0 }): MemoryObjects {
  const stored = new Map<string, (StoredObject & { readonly at: number })[]>();
  const calls: ObjectsCall[] = [];
  const { faults, through } = createFaults<ObjectsCall>(unanswered);
  let count = 0;

  const latest = (key: string) => stored.get(key)?.at(-1);

  function store(key: string, body: string): PutResult {
    const etag = `"${createHash('md5').update(body).digest('hex')}"`;
    const version = `v${++count}`;
    stored.set(key, [...(stored.get(key) ?? []), { body, etag, version, at: clock.now() }]);
    return { stored: true, etag, version };
  }

  function call<T>(op: ObjectsCall['op'], key: string, effect: () => T): Promise<T> {
    calls.push({ op, key });
    return through({ op, key }, effect);
  }

  const objects: Objects = {
    get: (key, version) =>
      call('get', key, () => {
        const found = version === undefined ? latest(key) : stored.get(key)?.find((one) => one.version === version);
        return found && { body: found.body, etag: found.etag, version: found.version };
      }),
    put: (key, body, when) =>
      call('put', key, () => {
        assertEncoded(body, key);
        const holds = 'ifAbsent' in when ? latest(key) === undefined : latest(key)?.etag === when.ifMatch;
        return holds ? store(key, body) : { stored: false };
      }),
    versions: (key) =>
      call('versions', key, () => (stored.get(key) ?? []).map(({ version, at }) => ({ version, at })).reverse()),
    list: (prefix, after) =>
      call('versions', prefix, () => {
        const all = [...stored.keys()]
          .filter((key) => key.startsWith(prefix))
          .sort()
          .flatMap((key) => (stored.get(key) ?? []).map(({ version, at }) => ({ key, version, at })).reverse());
        const start = all.findIndex(({ version }) => version === after?.version) + 1;
        const versions = all.slice(start, start + pageSize);
        const next = versions[pageSize - 1];
        return { versions, ...(next && { next }) };
      }),
  };

  return {
    objects,
    keys: () => [...stored.keys()].sort(),
    bodies: (key) => (stored.get(key) ?? []).map((one) => one.body),
    plant: (key, body) => void store(key, body),
    calls,
    keep() {
      const kept = [...stored];
      const [logs, versions] = [keepLogs(calls), count];
      return () => {
        stored.clear();
        for (const [key, bodies] of kept) stored.set(key, bodies);
        logs();
        count = versions;
      };
    },
    faults,
  };
}
