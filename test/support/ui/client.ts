import type { Actions, Queries } from '../../../functions/web-app/model/views.ts';

/** Calls the console as its page does. A failure rejects with the problem. */
export interface UiClient {
  readonly origin: string;
  readonly authorization: string;
  get<Name extends keyof Queries>(name: Name, params?: Record<string, string>): Promise<Queries[Name]>;
  post<Name extends keyof Actions>(
    name: Name,
    params: Record<string, string>,
    body?: string | Buffer,
  ): Promise<Actions[Name]>;
}

export function uiClient(url: string): UiClient {
  const { origin } = new URL(url);
  const authorization = `Bearer ${url.split('?t=')[1]}`;
  async function call<T>(name: string, params: Record<string, string> = {}, init: RequestInit = {}): Promise<T> {
    const response = await fetch(`${origin}/api/${name}?${new URLSearchParams(params)}`, {
      ...init,
      headers: { origin, authorization },
    });
    return response.ok ? ((await response.json()) as T) : Promise.reject(await response.json());
  }
  return {
    origin,
    authorization,
    get: call,
    post: (name, params, body = '') => call(name, params, { method: 'POST', body }),
  };
}
