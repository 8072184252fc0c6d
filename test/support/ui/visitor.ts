import type { HostedActions, HostedQueries } from '../../../functions/web-app/model/hosted.ts';
import type { Actions, ProblemView, Queries } from '../../../functions/web-app/model/views.ts';

type AllQueries = Queries & HostedQueries;
type Params = Record<string, string>;

export interface Answer<T> {
  readonly status: number;
  readonly body: T & ProblemView;
}

/** Calls an installation's console as its page does, with a browser's cookies. */
export function visitor(url: string, repository: string | number) {
  const cookies = new Map<string, string>();
  /** Every response's headers and body. */
  const received: string[] = [];
  let csrf = '';

  async function send(address: string, init: RequestInit = {}): Promise<Response> {
    const cookie = [...cookies].map((pair) => pair.join('=')).join('; ');
    const response = await fetch(new URL(address, url), {
      redirect: 'manual',
      ...init,
      headers: { cookie, ...init.headers },
    });
    for (const header of response.headers.getSetCookie()) {
      const [, name = '', value] = /^([^=]+)=([^;]*)/.exec(header) ?? [];
      if (value) cookies.set(name, value);
      else cookies.delete(name);
    }
    received.push(JSON.stringify([...response.headers]), await response.clone().text());
    return response;
  }

  async function call<T>(
    name: string,
    params: Params,
    at: typeof repository | null,
    init?: RequestInit,
  ): Promise<Answer<T>> {
    const response = await send(`${at === null ? '' : `r/${at}/`}api/${name}?${new URLSearchParams(params)}`, init);
    return { status: response.status, body: (await response.json()) as Answer<T>['body'] };
  }

  /** Returns the address to which GitHub sends the browser back. */
  async function authorize(login: string, to = ''): Promise<string> {
    const atGitHub = (await send(`auth/sign-in?${new URLSearchParams({ to })}`)).headers.get('location') ?? '';
    const answer = await fetch(atGitHub, { method: 'POST', body: new URLSearchParams({ login }), redirect: 'manual' });
    return answer.headers.get('location') ?? '';
  }

  const get = <Name extends keyof AllQueries>(
    name: Name,
    params: Params = {},
    at: typeof repository | null = repository,
  ) => call<AllQueries[Name]>(name, params, at);

  return {
    cookies,
    received,
    send,
    authorize,
    get,
    /** Returns where the console sends the browser afterwards. */
    async signIn(login: string, to = ''): Promise<string | null> {
      const location = (await send(await authorize(login, to))).headers.get('location');
      csrf = (await get('session')).body.user?.csrf ?? '';
      return location;
    },
    post: <Name extends keyof (Actions & HostedActions)>(
      name: Name,
      params: Params = {},
      body = '',
      headers: Params = {},
    ) =>
      call<(Actions & HostedActions)[Name]>(name, { click: crypto.randomUUID(), ...params }, repository, {
        method: 'POST',
        body,
        headers: { origin: new URL(url).origin, 'x-csrf-token': csrf, ...headers },
      }),
  };
}

export type Visitor = ReturnType<typeof visitor>;
