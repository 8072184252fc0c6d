import { z } from 'zod';
import { badResponse, LockkeeperError } from '../../../../errors/error.ts';
import { canonicalJson } from '../../../../json/canonical-json.ts';
import { isPlainMap } from '../../../../json/json-value.ts';
import { deepMerge, valueAt, withValueAt } from '../../../../json/pointer.ts';
import { sha256 } from '../../../../json/sha256.ts';
import type { OpCall } from '../../../../model/op/call.ts';
import type { LiveResource } from '../../../../model/op/resource.ts';
import { sameJson, toJsonValue } from '../../../../plan/params/value-tree.ts';
import { get } from '../../../http/requests.ts';
import { serverProfiles } from '../../../servers/profiles.ts';
import { apiOf } from '../../api-block.ts';
import { changedSinceRead, maxWrites, writeIfMatch } from '../../conditional.ts';
import type { SendOptions } from '../../graphql.ts';
import { orExists, orGone } from '../../status-errors.ts';
import { orPlainText, sendWrite } from '../../write.ts';
import { fillTemplate } from '../diff/body-template.ts';
import { itemInData, jsonWith, type LiveObject, locate, pathWith, relocate, toLiveObject } from '../find/locate.ts';
import { hashOfItem, isMatch, type ResourceRecall, recallOf, sourcePath } from '../line/recall.ts';
import { isKept, type ReadinessCheck, type ResourceSpec, type WriteSpec } from '../line/spec.ts';
import { joinQuery } from '../line/url-query.ts';
import { handOver } from './exclusive.ts';
import { deleteByPatch } from './patch-delete.ts';
import { type ObjectWrite, sendUpdate } from './update.ts';
import { notFoundAfter } from './write-advice.ts';

/**
 * Creates the object and returns the API's response. Never overwrites an existing one.
 * @throws LockkeeperError PROVIDER_CONFLICT with `details.exists` if the object already exists.
 */
export async function create(spec: ResourceSpec, call: OpCall): Promise<unknown> {
  const { idempotency, idempotent, sendsFields } = spec.create;
  const body = sendsFields
    ? joinQuery(
        spec.recall.url_query,
        deepMerge(stateOf(spec, undefined), toJsonValue(spec.create.body ?? {}, 'create.body')),
      )
    : templateBody(spec, spec.create);
  const options =
    idempotency === undefined
      ? { idempotent }
      : { headers: { [idempotency]: idempotencyKey(spec, call, body) }, idempotent: true };
  return orExists(orPlainText(sendWrite(call, spec.create, body, options), spec.create), spec.exists);
}

/** Returns the new object, from the response to its create or by locating it. */
export async function createdObject(spec: ResourceSpec, answer: unknown, call: OpCall): Promise<LiveObject> {
  const item = spec.create.locate ? undefined : objectInResponse(spec, answer);
  const found = item === undefined ? await locate(spec.recall, afterCreate(call)) : toLiveObject(spec.recall, item);
  if (found) return found;
  throw notFoundAfter(spec, 'created');
}

/** Undefined if the response is empty, or only an acknowledgement such as `{ "ok": true }`. */
function objectInResponse(
  { create: { graphql, itemPath }, recall, match, fields, outputs }: ResourceSpec,
  answer: unknown,
): unknown {
  if (graphql) return itemInData(answer, itemPath);
  const item = valueAt(answer, itemPath);
  const has = (field: string): boolean => valueAt(item, field) !== undefined;
  if (has(recall.id_path ?? '/id') || outputs.some(({ once, path }) => once && has(path))) return item;
  return recall.id_path === undefined && isPlainMap(item) && [...match, ...fields].some(({ field }) => has(field))
    ? item
    : undefined;
}

/** A new object can take a moment to become readable, and until then some APIs answer 404 or 401. The last response counts. */
export const afterCreate = (call: OpCall): OpCall => ({
  ...call,
  http: { send: (request) => call.http.send({ ...request, retryOn: [401, 404] }) },
});

/** The key is stable across retries and differs between commits, and between a release and each rollback to it. */
function idempotencyKey({ key }: ResourceSpec, { context, identity, run }: OpCall, body: unknown): string {
  const { environment, scope, sha } = context;
  const parts = [identity, environment, scope, sha, key, body, ...(run === undefined ? [] : [run])];
  return `lockkeeper-${sha256(canonicalJson(parts)).slice(0, 40)}`;
}

export function writeFor(spec: ResourceSpec, current: LiveObject): ObjectWrite {
  const { recall, unmanaged: settings } = spec;
  const request = spec.update as WriteSpec;
  const fields = request.method === 'PUT' ? stateOf(spec, current.item) : fieldsOf(spec);
  const parts = deepMerge(request.sendsFields ? fields : {}, templateBody(spec, request, current));
  const body = joinQuery(recall.url_query, parts, current.item);
  const endpoint = { ...request, path: pathWith(request.path, current.id) };
  return { recall, endpoint, settings, body, sendsFields: request.sendsFields, managed: recall.fields, kept: [] };
}

/** Updates the managed fields. The others are sent back as they are just before the write, because another line may have changed them. */
export async function update(spec: ResourceSpec, found: LiveObject, call: OpCall): Promise<void> {
  const { recall } = spec;
  const { idempotent, graphql, method } = spec.update as WriteSpec;
  const isPartial =
    apiOf(call.provider).encoding === 'form'
      ? method !== 'PUT'
      : method === 'PATCH' && !Object.values(writeFor(spec, found).body as object).some(isPlainMap);
  const { omit } = spec.unmanaged;
  const sendsBack = !graphql && (omit === 'none' || (!isPartial && omit !== 'all'));
  const seen = { id: found.id, hash: hashOfItem(recall, found.item), found };
  await writeObject(recall, seen, call, async (options, checked) => {
    const current = checked ?? (sendsBack ? await readAgain(recall, found.id, call) : found);
    const write = writeFor(spec, current);
    for (const profile of serverProfiles) profile.beforeUpdate?.({ live: current.item, own: write.body });
    await sendUpdate(write, current, call, { idempotent, ...options });
  });
}

/** @throws LockkeeperError PROVIDER_NOT_FOUND if the object is gone. */
export async function readAgain(recall: ResourceRecall, id: string | undefined, call: OpCall): Promise<LiveObject> {
  const current = await relocate(recall, id, call);
  if (current) return current;
  const path = pathWith(sourcePath(recall), id);
  const message = `The object at ${path} was deleted after Lockkeeper read it.`;
  throw new LockkeeperError({ code: 'PROVIDER_NOT_FOUND', message, details: { path } });
}

/** Deletes the object, unless the line keeps it. Succeeds if it is already gone. */
export async function remove(live: LiveResource, call: OpCall): Promise<void> {
  const recall = recallOf(live.recall, live.key);
  if (recall.remove === undefined) return;
  const id = providerId(live);
  await handOver(recall, id, call);
  const endpoint = { ...recall.remove, path: pathWith(recall.remove.path, live.id) };
  const body = endpoint.body === undefined ? undefined : jsonWith(endpoint.body, id);
  const idempotent = endpoint.method === 'DELETE';
  const send = (whole: unknown, options: SendOptions) =>
    orPlainText(sendWrite(call, endpoint, whole, { idempotent, ...options }), endpoint);
  const write = (whole: unknown) =>
    orGone(
      writeObject(recall, { id, hash: live.hash }, call, (options) => send(whole, options)),
      recall.gone,
    );
  const read = () => orGone(relocate(recall, id, call), recall.gone);
  if (!endpoint.graphql)
    return endpoint.method === 'PATCH' ? deleteByPatch(live.label, endpoint, body, { read, write }) : write(body);
  // A mutation can refuse by returning false or null, and its "not found" may concern another object.
  const confirmed = Object.values((await orGone(send(body, {}), recall.gone)) ?? {}).some(
    (result) => result && valueAt(result, 'success') !== false,
  );
  if (!confirmed && (await read()))
    throw badResponse(`${live.label} still exists after the delete mutation. Check \`delete.graphql\`.`);
}

/** An object without an id is recorded under its key. */
export const providerId = ({ key, id }: { readonly key: string; readonly id?: string }): string | undefined =>
  id === key ? undefined : id;

/**
 * Sends a write, conditionally if the line has `if_match`. After a 412 it rereads, and tries again only if the managed fields are still as
 * the engine saw them, so that the write is still the approved one.
 * @throws LockkeeperError PROVIDER_CONFLICT if they changed, or after three attempts.
 */
export async function writeObject(
  recall: ResourceRecall,
  expected: { readonly id: string | undefined; readonly hash: string; readonly found?: LiveObject },
  call: OpCall,
  send: (options: SendOptions, current?: LiveObject) => Promise<unknown>,
): Promise<void> {
  if (!recall.if_match) return void (await send({}));
  const path = pathWith(recall.read ?? '', expected.id);
  for (let writes = 0; writes < maxWrites; writes += 1) {
    const current = (writes === 0 && expected.found) || (await readAgain(recall, expected.id, call));
    if (hashOfItem(recall, current.item) !== expected.hash || (writes > 0 && !isMatch(recall, current.item))) break;
    if (await writeIfMatch(current.etag, path, (options) => send(options, current))) return;
  }
  throw changedSinceRead(path);
}

const templateBody = ({ fields }: ResourceSpec, { body = {} }: WriteSpec, live?: LiveObject): unknown =>
  fillTemplate(body, {
    id: live?.id,
    fields,
    valueFor: ({ field, tree }) => (isKept(tree) ? valueAt(live?.item, field) : toJsonValue(tree, field)),
  });

const fieldsOf = ({ fields }: ResourceSpec): unknown =>
  fields
    .filter(({ tree }) => !isKept(tree))
    .reduce<unknown>((body, { field, tree }) => withValueAt(body, field, toJsonValue(tree, field)), {});

/** Builds a body from the identifying and managed fields, with live values for `keep` fields. */
function stateOf(spec: ResourceSpec, live: unknown): unknown {
  const named = spec.match.reduce<unknown>((body, { field, value }) => withValueAt(body, field, value), {});
  const kept = spec.fields.filter(({ tree, field }) => isKept(tree) && valueAt(live, field) !== undefined);
  return deepMerge(
    kept.reduce<unknown>((body, { field }) => withValueAt(body, field, valueAt(live, field)), named),
    fieldsOf(spec),
  );
}

/** Says what the object is waiting for; undefined once it is ready. @throws LockkeeperError PROVIDER_INVALID if it matches `ready.failed`. */
export async function whyNotReady(ready: ReadinessCheck, found: LiveObject, call: OpCall): Promise<string | undefined> {
  const state = ready.path === undefined ? found.item : await get(call, pathWith(ready.path, found.id), z.unknown());
  const matches = ([field, value]: readonly [string, unknown]) => sameJson(valueAt(state, field), value);
  const failed = ready.failed.find(matches);
  if (failed) {
    const [field, value] = failed;
    throw new LockkeeperError({
      code: 'PROVIDER_INVALID',
      message: `The new object failed to become ready: \`${field}\` is \`${String(value)}\`.`,
    });
  }
  const [field] = ready.match.find((wanted) => !matches(wanted)) ?? [];
  if (field === undefined) return undefined;
  const value = valueAt(state, field);
  // Only a short word is quoted, because any other value could be a secret.
  return `\`${field}\` is ${value === undefined ? 'missing' : /^[a-z_ -]{1,24}$/i.test(String(value)) ? `\`${String(value)}\`` : 'not as in `ready.match`'}`;
}
