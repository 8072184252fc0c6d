import { z } from 'zod';
import { type ProviderHttpOptions, providerHttp } from '../../../shared/http/client.ts';
import type { ProviderHttp } from '../../../shared/http/request.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import type { Redactor } from '../../../shared/redact/redactor.ts';

/** A client for GitLab's REST API. Registers the token in `authorize` for masking. */
export function gitlabApi(
  options: Pick<ProviderHttpOptions, 'baseUrl' | 'authorize' | 'guard'>,
  redactor: Redactor,
): ProviderHttp {
  for (const token of Object.values(options.authorize)) redactor.register(token);
  return providerHttp({ ...options, adapter: 'GitLab', redact: (text) => redactor.mask(text), clock: systemClock });
}

/** Follows `x-next-page`. A short page may not be the last: GitLab removes hidden notes after it has cut the page. */
export async function readEveryPage<T>(
  http: ProviderHttp,
  path: string,
  item: z.ZodType<T>,
  filter?: Readonly<Record<string, string>>,
): Promise<T[]> {
  const found: T[] = [];
  for (let page: string | null = '1'; page;) {
    const onHeaders = (headers: Pick<Headers, 'get'>): void => {
      page = headers.get('x-next-page');
    };
    const query = { ...filter, per_page: 100, page };
    found.push(...(await http.send({ method: 'GET', path, query, onHeaders, answer: z.array(item) })));
  }
  return found;
}
