import { isUtf8 } from 'node:buffer';
import { parseEmbeddedJson } from '../../drift/format/masking.ts';
import { isList, isMap, type Json, tryParseJson } from '../../json/json-value.ts';
import { redacted } from '../../redact/redactor.ts';
import { credentialsInFile } from '../../redact/secret-parts.ts';
import type { Mask } from '../diff/attributes.ts';
import { addressOf, isSecret, type KubeObject, mapAt, refOf, withoutKeys } from './object.ts';

/** The `type` of the Kubernetes Secrets in which a `kubernetes.manifests` line stores its revisions. */
export const revisionType = 'lockkeeper.dev/revision';

/** Client-side apply copies the whole manifest here, with a Secret's data. */
export const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * Moves a Secret's `stringData` into `data`, as the server does. Apply the result: the server never removes a key that
 * was applied as `stringData`.
 */
export function withEncodedData(object: KubeObject): KubeObject {
  if (!isSecret(object)) return object;
  const plain = Object.entries(mapAt(object, 'stringData'));
  // The server reports the other types.
  if (plain.length === 0 || !plain.every(([, value]) => value === null || typeof value === 'string')) return object;
  const encoded = plain.map(([key, value]) => [key, Buffer.from(String(value ?? '')).toString('base64')]);
  const data = { ...mapAt(object, 'data'), ...Object.fromEntries(encoded) };
  return { ...withoutKeys(object, 'stringData'), ...refOf(object), metadata: object.metadata, data };
}

/** The values that a Secret holds, and held at its last client-side apply. */
function heldValues(object: KubeObject): Json[] {
  // A revision is compressed and never printed, and a few would use up the budget for masking.
  if (!isSecret(object) || object.type === revisionType) return [];
  const earlier = tryParseJson(object.metadata.annotations?.[lastApplied] ?? '') as Json | undefined;
  return [object, earlier].flatMap((one) => [
    ...Object.values(mapAt(one, 'stringData')),
    ...Object.values(mapAt(one, 'data')).map(decoded),
  ]);
}

/** Masking finds the parts of JSON itself. */
const isText = (value: Json): value is string => typeof value === 'string' && !parseEmbeddedJson(value);

/** A Secret's values and the credentials in them. Masking derives their encodings. */
export function secretValues(object: KubeObject): Json[] {
  const values = heldValues(object);
  // A chart often passes the password of a configuration file to a container too.
  const credentials = values.filter(isText).flatMap(credentialsInFile);
  return [...values, ...credentials.map(([name, part]) => ({ [name]: part }))];
}

/** A Secret's values in which any word can be a password. A URL says where its password is, and errors must name its host. */
export const secretFiles = (object: KubeObject): string[] =>
  heldValues(object)
    .filter(isText)
    .filter((text) => !/^[a-z][\w+.:-]*:\/\/\S*\s*$/i.test(text));

/**
 * What identifies an object and its parts: kind, field names, names, images, numbers and a schema's descriptions.
 * Arguments, the values of variables, labels and annotations, and a ConfigMap's data are left out, because secrets are copied there.
 */
export function publicNames(object: KubeObject): string[] {
  const names = new Set([addressOf(object)]);
  const naming = ['name', 'image', ...(object.kind === 'CustomResourceDefinition' ? ['description'] : [])];
  function visit(value: Json, isNamed: boolean): void {
    if (isList(value)) for (const item of value) visit(item, isNamed);
    else if (isMap(value))
      for (const [key, member] of Object.entries(value)) {
        names.add(key);
        const isName = isNamed && naming.includes(key) && typeof member === 'string';
        if (isName || typeof member === 'number') names.add(String(member));
        visit(member, isNamed && !freeText.has(key));
      }
  }
  if (isSecret(object))
    return [...names, ...['data', 'stringData'].flatMap((field) => [field, ...Object.keys(mapAt(object, field))])];
  visit(object, true);
  return [...names];
}

const freeText: ReadonlySet<string> = new Set(['data', 'stringData', 'labels', 'annotations', 'status']);

/** Binary data, and text that someone forgot to encode, stay as they are. */
function decoded(value: Json): Json {
  if (typeof value !== 'string') return value;
  const bytes = Buffer.from(value, 'base64');
  return isUtf8(bytes) && bytes.toString('base64') === value.replace(/\s/g, '') ? bytes.toString() : value;
}

/** Also masks base64 that holds a secret in another encoding, as a chart's `toJson | b64enc` produces. */
export const throughBase64 =
  (mask: Mask): Mask =>
  (text) =>
    mask(
      text.replace(/[A-Za-z\d+/]{12,}={0,2}/g, (run) => {
        const plain = String(decoded(run));
        return plain === run || mask(plain) === plain ? run : redacted;
      }),
    );

/** Marks a Secret's values, but not its keys. Other tools keep copies of the data in annotations. */
export function sensitiveMarks(object: KubeObject | undefined): Json | undefined {
  if (object === undefined || !isSecret(object)) return undefined;
  const marks = (...path: string[]): Json => {
    const keys = Object.keys(mapAt(object, ...path));
    return keys.length === 0 ? false : Object.fromEntries(keys.map((key) => [key, true]));
  };
  const annotations = marks('metadata', 'annotations');
  return { data: marks('data'), stringData: marks('stringData'), metadata: { annotations } };
}
