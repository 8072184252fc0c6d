import { canonicalJson } from '../../../json/canonical-json.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { ProviderBlock } from '../../../model/config/plan.ts';
import type { OpCall } from '../../../model/op/call.ts';
import type { StoredRequest } from '../../../model/op/kinds.ts';
import type { Op } from '../../../model/op/op.ts';
import type { Outputs } from '../../../model/op/resource.ts';
import type { ResolvedParams, Value } from '../../../model/op/value.ts';
import { noResource } from '../../../plan/params/no-resource.ts';
import { invalid, manyValues } from '../../../plan/params/param.ts';
import { entriesAt, literalAt, numbersAt, partAt, textAt, toJsonValue } from '../../../plan/params/value-tree.ts';
import { leaves } from '../../../plan/resolve.ts';
import { createdField, literalValue } from '../../params/created-fields.ts';
import { actionAliases } from '../aliases.ts';
import { apiOf, httpOp } from '../api-block.ts';
import { sigv4Of } from '../auth.ts';
import type { SendOptions } from '../graphql.ts';
import { rootField } from '../graphql-document.ts';
import { displayPath, expandJson, expandPath, placeholdersIn, variablesOf } from '../placeholders.ts';
import { outputsFor } from '../resource/line/params.ts';
import { confirmGone, orGone, statusOf } from '../status-errors.ts';
import { bodyAt, graphqlAt, orPlainText, sendWrite } from '../write.ts';
import { actionProvider, params, pathOfUrl, validateActionParams, withImplicitApi } from './params.ts';
import { readResponse } from './response.ts';

/**
 * `http.action`: sends a request whenever its trigger changes, without reading live state. Delivery is at least once, or effectively once if
 * the API supports idempotency keys.
 */
export const action: Op<undefined> = {
  ...noResource,
  ...httpOp,
  name: 'action',
  version: 1,
  providerFor: actionProvider,
  params,
  outputsFor,
  keyParams: ['vars'],
  effectForms: { addresses: ['action:* *'] },
  valueParams: ['trigger', 'body', 'request.body'],
  defaults: (given) => withImplicitApi(validateActionParams(given)),
  action: { operation, send, undo, sendUndo },
  aliases: actionAliases,

  /** Describes the request as one change. Its hash is the trigger's hash, set once all values are known. */
  diff(given) {
    const sent = requestOf(given);
    const method = methodOf(sent);
    const { graphql } = graphqlAt(sent);
    const path = graphql ? `graphql:${rootField(graphql.query)}` : displayPath(pathOf(sent), variablesOf(given));
    const parts = {
      query: sent['query'],
      body: sent['body'],
      graphql: sent['graphql'],
      headers: sent['headers'],
      trigger: given['trigger'],
    };
    const shown = Object.entries(parts).flatMap(([name, part]) => (part === undefined ? [] : leaves({ [name]: part })));
    const request = literalValue(`${method} ${path}`);
    const fields = [{ path: 'request', value: request }, ...shown].map((leaf) => createdField(leaf.path, leaf.value));
    const isKnown = leaves(given).every(({ value }) => value.kind === 'known');
    const label = `${textAt(given, 'api')}: ${method} ${path}`;
    const hash = isKnown ? { hash: triggerOf(given, method, path) } : {};
    return [{ key: `action:${method} ${path}`, kind: 'create', label, ...hash, fields }];
  },
};

/** Both forms of a line give the same key, fields and hash, so moving keys into `request` does not send it again. */
const requestOf = (given: ResolvedParams): ResolvedParams =>
  (partAt(given, 'request') as ResolvedParams | undefined) ?? given;
const methodOf = (request: ResolvedParams): string => textAt(request, 'method') ?? 'POST';

function pathOf(request: ResolvedParams): string {
  const address = textAt(request, 'url');
  return address === undefined ? (textAt(request, 'path') ?? '') : pathOfUrl(address);
}

function triggerOf(given: ResolvedParams, method: string, path: string): string {
  const trigger = partAt(given, 'trigger');
  // A secret in a query is a credential, and rotating it must not repeat the request.
  const query = queryPairs(requestOf(given), (value) => value.kind === 'known' && !value.sensitive);
  const inputs =
    trigger === undefined
      ? {
          method,
          path,
          body: bodyOf(requestOf(given)) ?? null,
          ...graphqlAt(requestOf(given)),
          ...(query.length > 0 && { query }),
        }
      : { trigger: toJsonValue(trigger, 'trigger') };
  return sha256(canonicalJson(inputs));
}

/** For signed APIs only: 0.2.0 recorded the triggers of unsigned actions without this header. */
function operation(given: ResolvedParams, provider: ProviderBlock): string | undefined {
  const { auth, headers = {} } = apiOf(provider);
  if (!sigv4Of(auth)) return undefined;
  const request = requestOf(given);
  const own = entriesAt(request, 'headers').map(([name]) => [name, textAt(request, 'headers', name)] as const);
  return [...Object.entries(headers), ...own].findLast(([name]) => name.toLowerCase() === 'x-amz-target')?.[1];
}

/** `name=value` for each of the request's query parameters, encoded and sorted. */
const queryPairs = (request: ResolvedParams, isWanted: (value: Value) => boolean = () => true): string[] =>
  manyValues(request, 'query')
    .filter(([, value]) => isWanted(value))
    .map(([name]) => `${name}=${encodeURIComponent((textAt(request, 'query', name) ?? '').toWellFormed())}`)
    .sort();

const withQuery = (path: string, pairs: readonly string[]): string =>
  pairs.length === 0 ? path : `${path}${path.includes('?') ? '&' : '?'}${pairs.join('&')}`;

function bodyOf(request: ResolvedParams): unknown {
  const body = bodyAt(request);
  return body && toJsonValue(body, 'body');
}

function endpointOf(request: ResolvedParams, values: Readonly<Record<string, string>>): StoredRequest {
  const contentType = textAt(request, 'content_type');
  const headers = entriesAt(request, 'headers').map(([name]) => {
    const text = textAt(request, 'headers', name) ?? '';
    if (/[^\x20-\x7e]/.test(text)) throw invalid(`The header \`${name}\` must be one line of ASCII text.`);
    return [name, text];
  });
  return {
    method: methodOf(request),
    path: request['graphql'] ? '' : withQuery(expandPath(pathOf(request), values), queryPairs(request)),
    ...graphqlAt(request),
    ...(contentType === undefined ? {} : { contentType }),
    ...(headers.length === 0 ? {} : { headers: Object.fromEntries(headers) }),
  };
}

async function send(given: ResolvedParams, call: OpCall, key: string): Promise<Outputs> {
  const request = requestOf(given);
  const endpoint = { ...endpointOf(request, variablesOf(given)), ...keyHeaderOf(request) };
  const options = literalAt(request, 'graphql', 'idempotent') === true ? { idempotent: true } : {};
  try {
    return readResponse(given, await deliver(endpoint, bodyOf(request), call, key, options));
  } catch (thrown) {
    if ([...numbersAt(given, 'ok_status'), ...numbersAt(given, 'done_status')].includes(statusOf(thrown))) return {};
    throw thrown;
  }
}

/** Also returns undefined if the request needs an output that is not available. */
function undo(given: ResolvedParams, outputs: Outputs = {}): StoredRequest | undefined {
  const request = partAt(given, 'undo') as ResolvedParams | undefined;
  if (request === undefined) return undefined;
  for (const { path, value } of leaves({ undo: request })) {
    if (value.kind === 'known' && value.sensitive)
      throw invalid(`\`${path}\` cannot be sensitive, because the undo request is stored until it is sent.`);
  }
  const body = bodyOf(request);
  const used = placeholdersIn(JSON.stringify([pathOf(request), body]));
  if (used.some((name) => partAt(given, 'outputs', name) && !Object.hasOwn(outputs, name))) return undefined;
  const texts = Object.fromEntries(Object.entries(outputs).map(([name, value]) => [name, String(value)]));
  return {
    ...endpointOf(request, { ...texts, ...variablesOf(given) }),
    ...(body === undefined ? {} : { body: canonicalJson(expandJson(body, outputs)) }),
    ...keyHeaderOf(requestOf(given)),
  };
}

/** Treats 404 and 410 as already undone, unless the credential may have lost access. */
async function sendUndo(request: StoredRequest, call: OpCall, key: string): Promise<'not-found' | undefined> {
  const body: unknown = request.body === undefined ? undefined : JSON.parse(request.body);
  const isSent = await orGone(deliver(request, body, call, key).then(() => true));
  if (isSent) return undefined;
  await confirmGone({ path: request.path }, call);
  return 'not-found';
}

function keyHeaderOf(request: ResolvedParams): Pick<StoredRequest, 'keyHeader'> {
  const header = literalAt(request, 'idempotency_key');
  return header === undefined ? {} : { keyHeader: header === true ? 'Idempotency-Key' : String(header) };
}

function deliver(
  request: StoredRequest,
  body: unknown,
  call: OpCall,
  key: string,
  options: SendOptions = {},
): Promise<unknown> {
  const { headers = {}, keyHeader } = request;
  const keyed = keyHeader === undefined ? { headers } : { headers: { ...headers, [keyHeader]: key }, idempotent: true };
  // An action is a write even if its method is GET.
  return orPlainText(sendWrite(call, request, body, { ...options, ...keyed, readOnly: false }), request);
}
