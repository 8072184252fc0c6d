import { z } from 'zod';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { ProviderHttp, ProviderRequest } from '../../../shared/http/request.ts';
import type { Clock } from '../../../shared/ports/clock.ts';
import { createFaults, type Faults } from '../faults/store-faults.ts';
import { copyOf } from './copy.ts';
import { keepLogs } from './keep-logs.ts';

/** A resource at the example provider. `busy`: polls remaining until it is ready. */
export const thing = z.object({
  id: z.string(),
  place: z.string(),
  name: z.string(),
  value: z.string(),
  createdAt: z.number(),
  busy: z.number(),
});
export type Thing = z.infer<typeof thing>;

export const deployment = z.object({ state: z.enum(['none', 'success', 'failure']), url: z.string() });

/** A build of a commit, with the values at that time. */
export const build = z.object({ sha: z.string(), values: z.record(z.string(), z.string()) });
export type Build = z.infer<typeof build>;

interface ProviderCall {
  readonly method: ProviderRequest<unknown>['method'];
  /** `things`, `things/<id>`, `deployments/<sha>` or `builds`. */
  readonly path: string;
  /** Name of the thing a write is about. */
  readonly name?: string;
}

/** An in-memory provider with named values and one deployment per commit. */
export interface ExampleProvider {
  readonly http: ProviderHttp;
  /** Sorted `name=value` pairs, prefixed with `place/` unless the place is `here`. */
  names(): string[];
  /** Copies of all resources. */
  things(): Thing[];
  find(name: string, place?: string): Thing | undefined;
  /** Creates or changes a resource by hand, bypassing faults. */
  edit(name: string, value: string, place?: string): Thing;
  /** Renames a resource by hand, keeping its id. */
  rename(name: string, to: string): void;
  remove(name: string, place?: string): void;
  deploy(sha: string, state: 'success' | 'failure'): void;
  readonly builds: readonly Build[];
  /** Every write request that arrived. */
  readonly writes: ProviderCall[];
  readonly calls: ProviderCall[];
  /** Takes a snapshot and returns a reusable restore function. */
  keep(): () => void;
  readonly faults: Faults<ProviderCall>;
}

export const unansweredRequest = (): Error =>
  new LockkeeperError({ code: 'PROVIDER_TIMEOUT', message: 'the test lost this answer' });

export function exampleProvider(
  clock: Pick<Clock, 'now'>,
  idOf: (count: number) => string = (count) => `id-${count}`,
): ExampleProvider {
  const things = new Map<string, Thing>();
  const deployments = new Map<string, 'success' | 'failure'>();
  const builds: Build[] = [];
  const writes: ProviderCall[] = [];
  const calls: ProviderCall[] = [];
  const { faults, through } = createFaults<ProviderCall>(unansweredRequest);
  let count = 0;

  const find = (name: string, place = 'here') =>
    [...things.values()].find((one) => one.name === name && one.place === place);

  function make(name: string, value: string, place: string, busy = 0): Thing {
    const made = { id: idOf(++count), place, name, value, createdAt: clock.now(), busy };
    things.set(made.id, made);
    return made;
  }

  function create({ place, name, value, busy }: { place: string; name: string; value: string; busy: number }): Thing {
    if (find(name, place))
      throw new LockkeeperError({ code: 'PROVIDER_CONFLICT', message: `${name} exists`, details: { exists: true } });
    return make(name, value, place, busy);
  }

  function start({ sha }: Pick<Build, 'sha'>): Build {
    const made = { sha, values: Object.fromEntries([...things.values()].map(({ name, value }) => [name, value])) };
    builds.push(made);
    return made;
  }

  /** Each read advances provisioning. */
  function look(found: Thing): Thing {
    const seen = { ...found };
    if (found.busy > 0) things.set(found.id, { ...found, busy: found.busy - 1 });
    return seen;
  }

  function answer({ method, path, body, query }: ProviderRequest<unknown>): unknown {
    const [kind, id] = path.split('/') as [string, string | undefined];
    if (kind === 'deployments')
      return { state: deployments.get(id ?? '') ?? 'none', url: `https://${id?.slice(0, 7)}.example.test` };
    if (kind === 'builds') return method === 'POST' ? start(body as Build) : builds;
    if (method === 'POST') return create(body as Thing);
    if (id === undefined) return [...things.values()].filter((one) => one.place === query?.['place']).map(look);
    const found = things.get(id);
    if (method === 'DELETE') return things.delete(id);
    if (!found) throw new LockkeeperError({ code: 'PROVIDER_NOT_FOUND', message: `there is no ${id}` });
    if (method === 'PATCH') things.set(id, { ...found, value: (body as Thing).value });
    return { ...things.get(id) };
  }

  function send<T>(request: ProviderRequest<T>): Promise<T> {
    const { method, path } = request;
    const name = (request.body as Thing | undefined)?.name ?? things.get(path.split('/')[1] ?? '')?.name;
    const call: ProviderCall = name === undefined ? { method, path } : { method, path, name };
    calls.push(call);
    return through(call, () => {
      if (method !== 'GET') writes.push(call);
      return request.answer.parse(copyOf(answer(request)));
    });
  }

  return {
    http: { send },
    names: () =>
      [...things.values()]
        .map((one) => `${one.place === 'here' ? '' : `${one.place}/`}${one.name}=${one.value}`)
        .sort(),
    things: () => [...things.values()].map((one) => ({ ...one })),
    find,
    edit(name, value, place = 'here') {
      const found = find(name, place);
      if (!found) return make(name, value, place);
      const edited = { ...found, value };
      things.set(found.id, edited);
      return edited;
    },
    rename(name, to) {
      const found = find(name);
      if (found) things.set(found.id, { ...found, name: to });
    },
    remove: (name, place) => void things.delete(find(name, place)?.id ?? ''),
    deploy: (sha, state) => void deployments.set(sha, state),
    builds,
    writes,
    calls,
    keep() {
      const kept = { things: [...things], deployments: [...deployments], count };
      const logs = keepLogs(builds, writes, calls);
      return () => {
        things.clear();
        deployments.clear();
        for (const [id, one] of kept.things) things.set(id, one);
        for (const [sha, state] of kept.deployments) deployments.set(sha, state);
        logs();
        count = kept.count;
      };
    },
    faults,
  };
}
