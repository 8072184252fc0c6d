import { z } from 'zod';
import { LockkeeperError } from '../../../errors/error.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import type { OpCall, ProviderRequest } from '../../../model/op/call.ts';
import type { StoredRequest } from '../../../model/op/kinds.ts';
import type { Op } from '../../../model/op/op.ts';
import type { ResourceChange } from '../../../model/op/resource.ts';
import { fieldHashes, type Resolved, type ResolvedParams, sideOf, type Value } from '../../../model/op/value.ts';
import { leaves } from '../../../plan/resolve.ts';
import { sha256 } from '../../params/digest.ts';
import { noResource } from '../../params/no-resource.ts';
import { invalid } from '../../params/param.ts';
import { literalAt, numbersAt, partAt, textAt, toJsonValue } from '../../params/value-tree.ts';
import { apiOf, connection, credentialsFor, identityOf, provider, providerFor, writesEnvironment } from '../api-block.ts';
import { keepsType } from '../keeps-type.ts';
import { displayPath, expandPath, variablesOf } from '../placeholders.ts';
import { params, validateActionParams } from './params.ts';

type Method = 'POST' | 'PUT' | 'PATCH' | 'DELETE';

/**
 * `http.action`: sends a request whenever its trigger changes, without reading live state. Delivery is at least once, or effectively once if
 * the API supports idempotency keys.
 */
export const action: Op<undefined> = {
  ...noResource,
  adapter: 'http',
  name: 'action',
  version: 1,
  credentialsFor,
  connection,
  provider,
  providerFor,
  params,
  keyParams: ['vars'],
  keepsType,
  defaults: validateActionParams,
  writesEnvironment: (_params, block) => writesEnvironment(block),
  identity: async (call) => identityOf(call.provider),
  diff,
  action: { send, undo, sendUndo },
};

const methodOf = (given: ResolvedParams, ...at: readonly string[]): Method => (textAt(given, ...at, 'method') ?? 'POST') as Method;

/** Describes the request as one change. Its hash is the trigger's hash, set once all values are known. */
function diff(given: ResolvedParams): readonly ResourceChange[] {
  const method = methodOf(given);
  const path = displayPath(textAt(given, 'path') ?? '', variablesOf(given));
  const shown = ['body', 'trigger'].flatMap((name) => {
    const part = partAt(given, name);
    return part === undefined ? [] : leaves({ [name]: part });
  });
  const request: Value = { kind: 'known', value: `${method} ${path}`, sensitive: false };
  const fields = [{ path: 'request', value: request }, ...shown].map(({ path: at, value }) => ({
    path: at,
    before: { state: 'absent' } as const,
    after: sideOf(value),
    ...fieldHashes(undefined, value),
  }));
  const isKnown = leaves(given).every(({ value }) => value.kind === 'known');
  const key = `action:${method} ${path}`;
  return [{ key, kind: 'create', label: `${textAt(given, 'api')}: ${method} ${path}`, ...(isKnown ? { hash: triggerOf(given, method, path) } : {}), fields }];
}

function triggerOf(given: ResolvedParams, method: Method, path: string): string {
  const trigger = partAt(given, 'trigger');
  const inputs = trigger === undefined ? { method, path, body: bodyOf(given) ?? null } : { trigger: toJsonValue(trigger, 'trigger') };
  return sha256(canonicalJson(inputs));
}

const bodyOf = (given: ResolvedParams, ...at: readonly string[]): unknown => {
  const body: Resolved | undefined = partAt(given, ...at, 'body');
  return body === undefined ? undefined : toJsonValue(body, [...at, 'body'].join('.'));
};

async function send(given: ResolvedParams, call: OpCall, key: string): Promise<void> {
  const type = textAt(given, 'content_type');
  const request = { method: methodOf(given), path: expandPath(textAt(given, 'path') ?? '', variablesOf(given)), body: bodyOf(given) };
  const done = numbersAt(given, 'done_status');
  await deliver({ ...request, ...(type === undefined ? {} : { contentType: type }) }, call, key, keyHeader(given), done);
}

function undo(given: ResolvedParams): StoredRequest | undefined {
  const part = partAt(given, 'undo');
  if (part === undefined) return undefined;
  for (const { path, value } of leaves({ undo: part })) {
    if (value.kind === 'known' && value.sensitive) throw invalid(`\`${path}\` cannot be sensitive, because the undo request is stored until it is sent.`);
  }
  const body = bodyOf(given, 'undo');
  const header = keyHeader(given);
  return {
    method: methodOf(given, 'undo'),
    path: expandPath(textAt(given, 'undo', 'path') ?? '', variablesOf(given)),
    ...(body === undefined ? {} : { body: canonicalJson(body) }),
    ...(header === undefined ? {} : { keyHeader: header }),
  };
}

/** Treats 404 and 410 as already undone. */
async function sendUndo({ method, path, body, keyHeader: header }: StoredRequest, call: OpCall, key: string): Promise<void> {
  await deliver({ method: method as Method, path, body: body === undefined ? undefined : (JSON.parse(body) as unknown) }, call, key, header, [404, 410]);
}

function keyHeader(given: ResolvedParams): string | undefined {
  const header = literalAt(given, 'idempotency_key');
  if (header === undefined) return undefined;
  return header === true ? 'Idempotency-Key' : String(header);
}

async function deliver(
  { method, path, body, contentType }: Pick<ProviderRequest<unknown>, 'path' | 'body' | 'contentType'> & { readonly method: Method },
  call: OpCall,
  key: string,
  header: string | undefined,
  done: readonly number[],
): Promise<void> {
  const once = header === undefined ? {} : { headers: { [header]: key }, idempotent: true };
  const typed = contentType === undefined ? {} : { contentType };
  const encoding = apiOf(call.provider).encoding ?? 'json';
  try {
    await call.http.send({ method, path, ...(body === undefined ? {} : { body }), encoding, ...typed, ...once, answer: z.unknown() });
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError)) throw thrown;
    const status = Number(thrown.problem.details?.['status']);
    // The response body is unused, so a 2xx status is a success even if the body cannot be parsed.
    if ((status >= 200 && status <= 299) || done.includes(status)) return;
    throw thrown;
  }
}
