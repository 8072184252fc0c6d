/**
 * Reads from the API server without starting kubectl, which takes far longer than the request. It settles only the plain case: whatever
 * else happens, the caller asks kubectl, which then retries or explains the failure.
 */
import { readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { idleMs, nodeRequest } from '../../../../shared/http/node-request.ts';
import { type KubeObject, listAt, textAt } from '../../../../shared/iac/kubernetes/object.ts';
import { readBytes } from '../../../../shared/input/read-bytes.ts';
import { maxInputBytes } from '../../../../shared/json/input-bytes.ts';
import { isList, isMap, type Json } from '../../../../shared/json/json-value.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import { compareTexts } from '../../../../shared/text/compare.ts';
import type { Connection } from './kubeconfig.ts';

/** Where the server keeps objects of one kind. Without a namespace, the kind is cluster-scoped. */
export interface Collection {
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespace?: string | undefined;
}

/** Both methods return what kubectl would print with `--show-managed-fields`, or undefined if kubectl must be asked. Neither throws. */
export interface DirectReads {
  /** Leaves out the objects that do not exist. */
  get(objects: readonly (Collection & { readonly name: string })[]): Promise<KubeObject[] | undefined>;
  list(collection: Collection, selector: string): Promise<KubeObject[] | undefined>;
}

export const noDirectReads: DirectReads = { get: async () => undefined, list: async () => undefined };

const timeoutMs = 5_000;
const connections = 8;
const plainSegment = /^\w[\w.:-]*$/;

/** Undefined if a part would need escaping. */
function pathOf({ apiVersion, plural, namespace }: Collection, ...name: string[]): string | undefined {
  const group = apiVersion === 'v1' ? ['api', 'v1'] : ['apis', ...apiVersion.split('/')];
  const segments = [...group, ...(namespace === undefined ? [] : ['namespaces', namespace]), plural, ...name];
  return segments.every((segment) => plainSegment.test(segment)) ? `/${segments.join('/')}` : undefined;
}

/** kubectl prints keys in this order, and a plan's digests must not depend on who read an object. */
function sorted(value: Json): Json {
  if (isList(value)) return value.map(sorted);
  if (!isMap(value)) return value;
  const members = Object.entries(value).sort(([one], [other]) => compareTexts(one, other));
  return Object.fromEntries(members.map(([key, member]) => [key, sorted(member)]));
}

function agentFor({ cluster, user }: Connection): Agent {
  const decoded = (text: unknown): Buffer | undefined => (text ? Buffer.from(String(text), 'base64') : undefined);
  return new Agent({
    keepAlive: true,
    timeout: idleMs,
    maxSockets: connections,
    ca: decoded(cluster['certificate-authority-data']),
    cert: decoded(user['client-certificate-data']),
    key: decoded(user['client-key-data']),
    ...(cluster['tls-server-name'] ? { servername: String(cluster['tls-server-name']) } : {}),
  });
}

/**
 * @param variables kubectl's environment. With a proxy, or without the cluster's own authority, only kubectl knows the way and whom to trust.
 * @param ending once it has aborted, kubectl reports that.
 */
export function openDirectReads(
  connection: Connection,
  variables: Readonly<Record<string, string>>,
  ending: AbortSignal,
): DirectReads {
  const { cluster, user } = connection;
  const isPlain =
    cluster['certificate-authority-data'] !== undefined &&
    !cluster['insecure-skip-tls-verify'] &&
    user['username'] === undefined &&
    user['password'] === undefined &&
    !Object.keys(variables).some((name) => /^https?_proxy$/i.test(name));
  if (!isPlain) return noDirectReads;
  const agent = agentFor(connection);
  /** After a connection has failed, further attempts would only delay kubectl. */
  let isBroken = false;

  async function request(path: string | undefined): Promise<{ status: number; body: Json } | undefined> {
    const token = user['tokenFile']
      ? orUndefined(() => readFileSync(String(user['tokenFile']), 'utf8'))
      : user['token'];
    if (path === undefined || isBroken || ending.aborted || (user['tokenFile'] && !token)) return undefined;
    const headers = { accept: 'application/json', 'user-agent': 'lockkeeper' };
    const init = {
      headers: token ? { ...headers, authorization: `Bearer ${token}` } : headers,
      signal: AbortSignal.any([ending, AbortSignal.timeout(timeoutMs)]),
    };
    try {
      const { status, body } = await nodeRequest(new URL(cluster.server + path), init, { agent });
      return { status, body: parseJson(await readBytes(body, maxInputBytes)) };
    } catch {
      isBroken = true;
      return undefined;
    }
  }

  async function getOne(object: Collection & { readonly name: string }): Promise<KubeObject[] | undefined> {
    const { status, body } = (await request(pathOf(object, object.name))) ?? {};
    // A version that is not served is a 404 too, but one that names no object.
    const isAbsent =
      textAt(body, 'reason') === 'NotFound' &&
      textAt(body, 'details', 'name') === object.name &&
      textAt(body, 'details', 'kind') === object.plural;
    if (status === 404 && isAbsent) return [];
    const isFound = textAt(body, 'kind') === object.kind && textAt(body, 'metadata', 'name') === object.name;
    return status === 200 && body && isFound ? [sorted(body) as KubeObject] : undefined;
  }

  return {
    async get(objects) {
      const found: KubeObject[] = [];
      for (let at = 0; at < objects.length; at += connections) {
        const answers = await Promise.all(objects.slice(at, at + connections).map(getOne));
        if (answers.includes(undefined)) return undefined;
        found.push(...answers.flatMap((one) => one ?? []));
      }
      return found;
    },
    async list(collection, selector) {
      const { apiVersion, kind } = collection;
      const path = pathOf(collection);
      const { status, body } = (await request(path && `${path}?labelSelector=${encodeURIComponent(selector)}`)) ?? {};
      if (status !== 200 || textAt(body, 'kind') !== `${kind}List` || textAt(body, 'metadata', 'continue'))
        return undefined;
      // The items of a list do not name their kind.
      return listAt(body, 'items').map((item) => sorted({ ...(item as KubeObject), apiVersion, kind }) as KubeObject);
    },
  };
}
