import { useEffect, useRef, useState } from 'preact/hooks';
import type { HostedActions, HostedQueries } from '../../model/hosted.ts';
import type { Actions as LocalActions, Queries as LocalQueries, ProblemView, SessionView } from '../../model/views.ts';
import { currentRoute, withParam } from './router.ts';

type Queries = LocalQueries & HostedQueries;
type Actions = LocalActions & HostedActions;
type Params = Record<string, string>;

/** Neither field is set while loading. Both are set if a refresh failed. */
export interface Result<T> {
  readonly data?: T | undefined;
  readonly problem?: ProblemView;
}

/** Moves the launch token, if any, from the address to this origin's storage. Copied links then work in other tabs without containing it. */
export function storeToken(): boolean {
  const token = currentRoute().query.get('t');
  if (token === null) return false;
  localStorage.setItem('token', token);
  history.replaceState(null, '', withParam('t', ''));
  return true;
}

/** The user whom the page shows, in an installation's console. */
let user: SessionView['user'];

export function storeUser(shown: SessionView['user']): void {
  user = shown;
}

async function request<T>(path: string, init: RequestInit = {}): Promise<Result<T>> {
  const token = localStorage.getItem('token');
  const headers = {
    ...(token && { authorization: `Bearer ${token}` }),
    ...(user && { 'x-csrf-token': user.csrf }),
  };
  try {
    const response = await fetch(path, { ...init, headers });
    const body = await response.json();
    if (response.ok) return { data: body };
    // API Gateway's own answers have no code.
    if (body.code !== undefined) return { problem: body };
    if (response.status === 429)
      return { problem: { code: '', message: 'The console is busy.', hint: 'Try again shortly.' } };
  } catch {
    // Reported below.
  }
  const remedy = token
    ? 'If it has stopped, run the `ui` command again and open the new address.'
    : 'Check your connection.';
  const hint = init.method === 'POST' ? `Your request may have taken effect. ${remedy}` : remedy;
  return { problem: { code: '', message: 'The console is not responding.', hint } };
}

/** Relative, because each repository of an installation has its own path. */
const pathOf = (name: string, params: Params): string => `api/${name}?${new URLSearchParams(params)}`;

export async function post<Name extends keyof Actions>(
  name: Name,
  params: Params,
  body: Blob | null = null,
): Promise<Result<Actions[Name]>> {
  // Another tab may have renewed the session. If it is another person's now, the old token gets the action refused.
  const current = user && (await request<SessionView>(pathOf('session', {}))).data?.user;
  if (current && current.login === user?.login) user = current;
  return request(pathOf(name, { ...params, click: crypto.randomUUID() }), { method: 'POST', body });
}

export const reloadQueries = (): void => void dispatchEvent(new Event('reload-queries'));

/** Loads a query. `refreshMs` gives the delay until the next load, or undefined to stop. A hidden tab sends no refreshes. */
export function useQuery<Name extends keyof Queries>(
  name: Name,
  params: Params = {},
  refreshMs?: (data: Queries[Name]) => number | undefined,
): Result<Queries[Name]> {
  const path = pathOf(name, params);
  const [result, setResult] = useState<Result<Queries[Name]> & { path?: string }>({});
  useEffect(() => {
    let latest = 0;
    let timer: number | undefined;
    let data: Queries[Name] | undefined;
    function schedule(): void {
      const delay = data === undefined ? undefined : refreshMs?.(data);
      if (delay !== undefined) timer = setTimeout(() => (document.hidden ? schedule() : load()), delay);
    }
    async function load(): Promise<void> {
      clearTimeout(timer);
      const attempt = ++latest;
      const response = await request<Queries[Name]>(path);
      if (attempt !== latest) return;
      // What the user may no longer read leaves the page.
      data = response.data ?? (response.problem?.isRefusal ? undefined : data);
      setResult({ ...response, data, path });
      schedule();
    }
    void load();
    addEventListener('reload-queries', load);
    return () => {
      latest++;
      clearTimeout(timer);
      removeEventListener('reload-queries', load);
    };
  }, [path]);
  return result.path === path ? result : {};
}

/** Keeps the previous data on screen while a query loads again with other parameters. A refusal removes it. */
export function useLastData<T>(result: Result<T>): Result<T> {
  const last = useRef(result.data);
  last.current = result.data ?? (result.problem?.isRefusal ? undefined : last.current);
  return { ...result, data: last.current };
}
