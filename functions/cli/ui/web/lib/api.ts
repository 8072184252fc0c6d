import { useEffect, useState } from 'preact/hooks';
import type { Actions, ProblemView, Queries } from '../../model/views.ts';
import { currentRoute, withParam } from './router.ts';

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

async function request<T>(path: string, init: RequestInit = {}): Promise<Result<T>> {
  try {
    const authorization = `Bearer ${localStorage.getItem('token')}`;
    const response = await fetch(path, { ...init, headers: { authorization } });
    return response.ok ? { data: await response.json() } : { problem: await response.json() };
  } catch {
    const hint = 'If it has stopped, run `lockkeeper ui` and open the new address.';
    return { problem: { code: '', message: 'The console is not responding.', hint } };
  }
}

const pathOf = (name: string, params: Params): string => `/api/${name}?${new URLSearchParams(params)}`;

export const post = <Name extends keyof Actions>(
  name: Name,
  params: Params,
  body: Blob | null = null,
): Promise<Result<Actions[Name]>> => request(pathOf(name, params), { method: 'POST', body });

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
      data = response.data ?? data;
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
