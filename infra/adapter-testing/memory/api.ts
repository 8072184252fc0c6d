/** An in-memory REST provider for adapter tests. */
import { LockkeeperError, type ProviderHttp, type ProviderRequest } from 'lockkeeper/adapter';

type Json = Readonly<Record<string, unknown>>;

/**
 * A path ending in `s` is a collection: GET returns a page and POST creates an object. Any other path is an object that supports GET, PATCH
 * (merge) and DELETE.
 */
export interface MemoryApi extends ProviderHttp {
  /** Objects by path. Tests may seed this map. */
  readonly objects: Map<string, Json>;
  /** Method and path of every request so far. */
  readonly asked: readonly string[];
  /** Loses or corrupts the next write's response. The write still takes effect. */
  fault: 'lost' | 'nonsense' | undefined;
}

/** @param unique a field that must be unique within a collection. Duplicates are rejected. */
export function memoryApi({
  unique,
  pageSize = 2,
}: {
  readonly unique?: string;
  readonly pageSize?: number;
} = {}): MemoryApi {
  const objects = new Map<string, Json>();
  const asked: string[] = [];
  let made = 0;

  const inList = (list: string) =>
    [...objects].filter(([path]) => path.slice(0, path.lastIndexOf('/')) === list).map(([, object]) => object);

  function perform({ method, path, query, body }: ProviderRequest<unknown>): unknown {
    const object = objects.get(path);
    if (/s$/.test(path))
      return method === 'POST' ? create(path, body as Json) : page(path, Number(query?.['cursor'] ?? 0));
    if (!object) throw refused('PROVIDER_NOT_FOUND', `${path} was not found`);
    if (method === 'DELETE') objects.delete(path);
    if (method === 'PATCH' || method === 'PUT')
      objects.set(path, { ...(method === 'PATCH' ? object : {}), ...(body as Json), id: object['id'] });
    return objects.get(path) ?? {};
  }

  function create(list: string, body: Json): Json {
    if (unique !== undefined && inList(list).some((one) => one[unique] === body[unique]))
      throw refused('PROVIDER_CONFLICT', `that ${unique} is taken`);
    made += 1;
    const object = { ...body, id: `id-${made}` };
    objects.set(`${list}/${object.id}`, object);
    return object;
  }

  function page(list: string, start: number): Json {
    const all = inList(list);
    const end = start + pageSize;
    return { items: all.slice(start, end), next: end < all.length ? String(end) : null };
  }

  const api: MemoryApi = {
    objects,
    asked,
    fault: undefined,
    send: async (request) => {
      asked.push(`${request.method} ${request.path}`);
      const answer = perform(request);
      const { fault } = api;
      if (request.method !== 'GET' && fault !== undefined) {
        api.fault = undefined;
        throw refused(
          fault === 'lost' ? 'PROVIDER_TRANSIENT' : 'PROVIDER_RESPONSE',
          `simulated response fault: ${fault}`,
        );
      }
      const judged = request.answer.safeParse(answer);
      if (!judged.success)
        throw refused('PROVIDER_RESPONSE', `${request.method} ${request.path}: ${judged.error.message}`);
      return judged.data;
    },
  };
  return api;
}

const refused = (
  code: 'PROVIDER_NOT_FOUND' | 'PROVIDER_CONFLICT' | 'PROVIDER_TRANSIENT' | 'PROVIDER_RESPONSE',
  message: string,
): LockkeeperError => new LockkeeperError({ code, message });
