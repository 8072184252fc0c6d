import { mapLeaves } from '../../../../iac/definition/stack-params.ts';
import { canonicalJson } from '../../../../json/canonical-json.ts';
import type { Scalar } from '../../../../model/config/plan.ts';
import type { Resolved, ResolvedParams, Value } from '../../../../model/op/value.ts';
import { manyValues } from '../../../../plan/params/param.ts';
import { entriesAt, literalAt, numbersAt, partAt, textAt, toJsonValue } from '../../../../plan/params/value-tree.ts';
import { literalValue } from '../../../params/created-fields.ts';
import { inlineArguments, rootField } from '../../graphql-document.ts';
import { displayPath, expandPath, identityValue, variablesOf } from '../../placeholders.ts';
import { setsOf } from '../../sets.ts';
import { settingsAt, type UnmanagedSettings } from '../../unmanaged/settings.ts';
import { bodyAt, type Endpoint, graphqlAt } from '../../write.ts';
import { paging } from './paging.ts';
import type { ResourceRecall } from './recall.ts';
import { queryField, type UrlQuery } from './url-query.ts';

/** A managed field and its desired value, which may be `keep`. */
export interface DesiredField {
  readonly field: string;
  readonly tree: Resolved;
}

/** A create or update request. Without `sendsFields`, `body` is a template for the whole body or the GraphQL variables. */
export interface WriteSpec extends Endpoint {
  readonly body: Resolved | undefined;
  readonly sendsFields: boolean;
  readonly idempotent: boolean;
}

/** An `http.resource` line with its paths expanded, except for `{id}`. */
export interface ResourceSpec {
  readonly key: string;
  readonly label: string;
  readonly recall: ResourceRecall;
  readonly match: readonly { readonly field: string; readonly value: Scalar }[];
  readonly fields: readonly DesiredField[];
  readonly create: WriteSpec & {
    readonly itemPath: string;
    /** Name of the idempotency key header. */
    readonly idempotency: string | undefined;
    readonly locate: boolean;
  };
  readonly update: WriteSpec | undefined;
  readonly unmanaged: UnmanagedSettings;
  readonly outputs: readonly {
    readonly name: string;
    readonly path: string;
    readonly once: boolean;
    readonly domain: string | undefined;
  }[];
  readonly exists: readonly number[];
  readonly taken: readonly number[];
  readonly ready: ReadinessCheck | undefined;
  /** Body members whose changes are not tracked. */
  readonly ignored: readonly string[];
  readonly permanent: boolean;
}

export interface ReadinessCheck {
  readonly path: string | undefined;
  readonly match: readonly [string, Scalar][];
  readonly failed: readonly [string, Scalar][];
}

/**
 * @param former query parameters that the line wrote earlier. Those that it no longer lists are removed.
 * @throws LockkeeperError PARAM_INVALID for an invalid path; SECRET_IN_IDENTITY if an identifying value is secret.
 */
export function resourceSpec(params: ResolvedParams, former?: UrlQuery): ResourceSpec {
  const vars = variablesOf(params);
  const at: PathAt = (...names) => {
    const text = textAt(params, ...names);
    return text === undefined ? undefined : expandPath(text, vars);
  };
  const match = entriesAt(params, 'find', 'match').map(([field, value]) => ({
    field,
    value: identityValue(value as Value, `find.match.${field}`),
  }));
  const query = urlQueryOf(params, former);
  const fields = [...entriesAt(params, 'fields').map(([field, tree]) => ({ field, tree })), ...query.fields];
  const read = at('read', 'path');
  const key = keyOf(params, vars, match);
  const writeOf = (name: 'create' | 'update', defaultMethod: string): WriteSpec => {
    const { graphql } = graphqlAt(params, name);
    const method = textAt(params, name, 'method') ?? defaultMethod;
    return {
      method,
      path: graphql ? '' : (at(name, 'path') ?? read ?? ''),
      graphql,
      body: bodyAt(params, name),
      contentType: textAt(params, name, 'content_type'),
      sendsFields: !graphql && literalAt(params, name, 'send_fields') !== false,
      idempotent: Boolean(literalAt(params, name, 'graphql', 'idempotent') ?? (name === 'update' && method !== 'POST')),
    };
  };
  const create = writeOf('create', 'POST');
  const createdAt = textAt(params, 'create', 'graphql', 'data_path') ?? textAt(params, 'create', 'item_path');
  const idempotency = literalAt(params, 'create', 'idempotency_key');
  return {
    key,
    label: `${textAt(params, 'api') ?? 'http'} ${key}`,
    recall: { ...recallFrom(params, at, { match, fields }), ...query.recall },
    match,
    fields,
    create: {
      ...create,
      itemPath: createdAt ?? textAt(params, 'item_path') ?? '',
      idempotency:
        idempotency === true ? 'idempotency-key' : idempotency === undefined ? undefined : String(idempotency),
      locate:
        literalAt(params, 'create', 'locate') === true || (create.graphql !== undefined && createdAt === undefined),
    },
    update: partAt(params, 'update') && writeOf('update', 'PATCH'),
    unmanaged: settingsAt(params, 'update'),
    outputs: entriesAt(params, 'outputs').map(([name]) => ({
      name,
      path: textAt(params, 'outputs', name) ?? textAt(params, 'outputs', name, 'path') ?? '',
      once: literalAt(params, 'outputs', name, 'once') === true,
      domain: textAt(params, 'outputs', name, 'domain'),
    })),
    exists: numbersAt(params, 'exists_status'),
    taken: numbersAt(params, 'taken_status'),
    ready: readyOf(params, at),
    ignored: toJsonValue(partAt(params, 'ignore_changes') ?? [], 'ignore_changes') as string[],
    permanent: literalAt(params, 'permanent') === true,
  };
}

function urlQueryOf(
  params: ResolvedParams,
  former: UrlQuery | undefined,
): { fields: DesiredField[]; recall: Pick<ResourceRecall, 'url_query'> } {
  const planned = new Map(manyValues(params, 'url_query'));
  const field = planned.size === 0 && former ? former.field : (textAt(params, 'url_field') ?? 'url');
  const names = [...new Set([...planned.keys(), ...(former?.field === field ? former.names : [])])].sort();
  const fields = names.map((name): DesiredField => {
    const value = planned.get(name) ?? literalValue('');
    return {
      field: queryField(field, name),
      tree: value.kind === 'known' ? { ...value, value: String(value.value) } : value,
    };
  });
  return { fields, recall: names.length === 0 ? {} : { url_query: { field, names } } };
}

/** The key is `<find.path>[f="v",…]` with sorted fields, or `read.path` if there is no `find`. */
function keyOf(params: ResolvedParams, vars: Readonly<Record<string, string>>, match: ResourceSpec['match']): string {
  const source = (name: QueryName): string =>
    queryKey(params, name) ?? displayPath(textAt(params, name, 'path') ?? '', vars);
  if (partAt(params, 'find') === undefined) return source('read');
  const conditions = [...match]
    .sort((a, b) => (a.field < b.field ? -1 : 1))
    .map(({ field, value }) => `${field}=${JSON.stringify(value)}`);
  return `${source('find')}[${conditions.join(',')}]`;
}

type QueryName = 'find' | 'read';
/** Returns the expanded path in a parameter. */
type PathAt = (...names: readonly string[]) => string | undefined;

const resultPath = (params: ResolvedParams, name: QueryName): string =>
  textAt(params, name, 'graphql', 'data_path') ??
  (name === 'find' ? textAt(params, 'find', 'list_path') : textAt(params, 'item_path')) ??
  '';

/** `graphql:<root field>(<arguments>)<data path>`. Reformatting a query or selecting more fields does not change it. */
function queryKey(params: ResolvedParams, name: QueryName): string | undefined {
  const stored = storedQuery(params, name);
  return (
    stored &&
    `graphql:${rootField(stored.query)}(${[stored.variables, ...inlineArguments(stored.query)].join(',')})${resultPath(params, name)}`
  );
}

function storedQuery(params: ResolvedParams, name: QueryName): ResourceRecall['read_graphql'] {
  const { graphql } = graphqlAt(params, name);
  return graphql && { ...graphql, variables: storedBody(params, name) ?? '{}' };
}

/** Returns a request's body or variables as JSON for the ledger, refusing secrets. Values are pending only in a plan, which stores nothing. */
function storedBody(params: ResolvedParams, name: QueryName | 'delete'): string | undefined {
  const tree = bodyAt(params, name);
  const stored = (leaf: Value) => (leaf.kind === 'pending' && !leaf.sensitive ? null : identityValue(leaf, name));
  return tree && canonicalJson(mapLeaves(tree, stored));
}

function recallFrom(params: ResolvedParams, at: PathAt, spec: Pick<ResourceSpec, 'match' | 'fields'>): ResourceRecall {
  const { match, fields } = spec;
  const read = at('read', 'path');
  const find = at('find', 'path') ?? queryKey(params, 'find');
  const pages = Object.fromEntries(Object.keys(paging.shape).map((name) => [name, literalAt(params, 'find', name)]));
  const idPath = textAt(params, 'id_path');
  // For GraphQL, the stored method only says whether the mutation may be retried.
  const deleteMethod = literalAt(params, 'delete', 'graphql', 'idempotent') === false ? 'POST' : 'DELETE';
  const removed = {
    method: (textAt(params, 'delete', 'method') ?? deleteMethod) as 'DELETE',
    path: at('delete', 'path') ?? read ?? '',
    body: storedBody(params, 'delete'),
    contentType: textAt(params, 'delete', 'content_type'),
    ...graphqlAt(params, 'delete'),
  };
  return {
    ...(find !== undefined && {
      find: {
        path: find,
        graphql: storedQuery(params, 'find'),
        list_path: resultPath(params, 'find'),
        match: Object.fromEntries(match.map(({ field, value }) => [field, value])),
        ...pages,
        cursor_param: textAt(params, 'find', 'cursor_param') ?? 'cursor',
      },
    }),
    read: read ?? queryKey(params, 'read'),
    read_graphql: storedQuery(params, 'read'),
    if_match: literalAt(params, 'if_match') === true || undefined,
    item_path: resultPath(params, 'read'),
    ...(idPath === undefined ? {} : { id_path: idPath }),
    fields: fields.filter(({ tree }) => !isKept(tree)).map(({ field }) => field),
    ...(textAt(params, 'destroy') === 'keep' ? {} : { remove: removed }),
    ...setsOf(params),
    gone: [...numbersAt(params, 'gone_status')],
    exclusive: exclusiveOf(params, at),
  };
}

function exclusiveOf(params: ResolvedParams, at: PathAt): ResourceRecall['exclusive'] {
  const field = textAt(params, 'exclusive', 'field');
  if (field === undefined) return undefined;
  const stored = (leaf: Resolved | undefined): Scalar => identityValue(leaf as Value, 'exclusive');
  const match = entriesAt(params, 'exclusive', 'heirs', 'match').map(([name, leaf]) => [name, stored(leaf)]);
  return {
    field,
    value: stored(partAt(params, 'exclusive', 'value')),
    holder: at('exclusive', 'holder', 'path') ?? '',
    heirs: { path: at('exclusive', 'heirs', 'path') ?? '', match: Object.fromEntries(match) },
    transfer: {
      method: textAt(params, 'update', 'method') ?? 'PATCH',
      path: at('exclusive', 'transfer', 'path') ?? '',
      body: canonicalJson(mapLeaves(bodyAt(params, 'exclusive', 'transfer') ?? {}, stored)),
    },
  };
}

function readyOf(params: ResolvedParams, at: PathAt): ReadinessCheck | undefined {
  if (partAt(params, 'ready') === undefined) return undefined;
  const states = (name: string): [string, Scalar][] =>
    entriesAt(params, 'ready', name).map(([field]) => [field, literalAt(params, 'ready', name, field) ?? '']);
  return { path: at('ready', 'path'), match: states('match'), failed: states('failed') };
}

export const isKept = (tree: Resolved): boolean => (tree as { kind?: unknown }).kind === 'keep';
