/** An edit of `find`, a method or `base_url` changes a line's key but not its object. The request that removes the object still names it. */

import { canonicalJson } from '../../json/canonical-json.ts';
import type { StoredRequest } from '../../model/op/kinds.ts';
import type { Aliases, Op } from '../../model/op/op.ts';
import { rootField } from './graphql-document.ts';

export type AliasesOf = NonNullable<Op['aliases']>;
type Account = Parameters<AliasesOf>[0]['account'];

interface Removal extends Pick<StoredRequest, 'method' | 'path'> {
  readonly body?: unknown;
  readonly graphql?: { readonly query: string } | undefined;
}

const exactName = ({ method, path, body = null, graphql }: Removal): string =>
  canonicalJson(graphql ? [graphql.query.replace(/\s+/g, ' ').trim(), body] : [method, path, body]);

/** Leaves out what can change for the same object: the method, the API's version, and `account`. */
function likelyName({ base_url: base = '' }: Account, { path, body = null, graphql }: Removal): string {
  const url = `${base}${path}`.replace(/\/v\d+(?=\/|$)/g, '');
  return canonicalJson([url, graphql ? rootField(graphql.query) : '', body]);
}

export const aliasesOf = (account: Account, removals: readonly Removal[], ids: readonly string[]): Aliases => ({
  exact: removals.map(exactName),
  likely: removals.map((removal) => likelyName(account, removal)),
  ids,
});

export const itemAliases: AliasesOf = ({ key, account }) => {
  const [parent = '', item] = key.split(/#(.*)/s);
  const path = parent.replace(/\?.*/s, '');
  return { exact: [], likely: [likelyName(account, { method: 'DELETE', path, body: item })], ids: [] };
};

export const actionAliases: AliasesOf = ({ key, account }, undo) => {
  if (undo) {
    const removal = { ...undo, body: undo.body === undefined ? undefined : JSON.parse(undo.body) };
    const id = undo.method === 'DELETE' ? /[^/?]+(?=\/?(\?|$))/.exec(undo.path)?.[0] : undefined;
    return aliasesOf(account, [removal], id === undefined ? [] : [id]);
  }
  const [, method, path] = /^action:(PUT|PATCH) (.*)/s.exec(key) ?? [];
  return { exact: [], likely: method && path ? [likelyName(account, { method, path })] : [], ids: [] };
};
