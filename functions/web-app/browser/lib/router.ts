import { useLayoutEffect, useState } from 'preact/hooks';
import type { ScopeView } from '../../model/views.ts';

/** The address after `#`: `/<page>/<id>?<query>`. */
export interface Route {
  readonly page: string;
  readonly id: string;
  readonly query: URLSearchParams;
}

export function currentRoute(): Route {
  const [path = '', query] = location.hash.split('?');
  const [, page = '', id = ''] = path.split('/');
  return { page, id, query: new URLSearchParams(query) };
}

export function useRoute(): Route {
  const [route, setRoute] = useState(currentRoute);
  useLayoutEffect(() => {
    const update = (): void => setRoute(currentRoute());
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return route;
}

/** The current address with one parameter set, or removed if `value` is empty. */
export function withParam(name: string, value: string): string {
  const { query } = currentRoute();
  if (value === '') query.delete(name);
  else query.set(name, value);
  return `${location.hash.split('?')[0] || '#/'}${query.size > 0 ? `?${query}` : ''}`;
}

/** State that is kept in the address, so that links reproduce it. Changes add no history entry. */
export function useParam(name: string): [string, (value: string) => void] {
  const set = (value: string): void => {
    history.replaceState(null, '', withParam(name, value));
    dispatchEvent(new Event('hashchange'));
  };
  return [useRoute().query.get(name) ?? '', set];
}

export const receiptsLink = ({ plan, environment, scope }: Omit<ScopeView, 'title'>): string =>
  `#/receipts?${new URLSearchParams({ plan, environment, scope })}`;
