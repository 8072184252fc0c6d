import type { MemoryObjects } from '../../../support/ports/memory-objects.ts';
import { secrets } from '../plan.ts';
import type { Observations } from '../state.ts';

/** The encodings in which a value could leak. */
export const spellings = (value: string): string[] => [
  value,
  JSON.stringify(value).slice(1, -1),
  encodeURIComponent(value),
  Buffer.from(value).toString('base64').replace(/=+$/, ''),
  Buffer.from(value).toString('hex'),
];
/** The plan's secrets, the provider credential, and the prefix of the example op's sensitive outputs. */
const planted = [...Object.values(secrets), 'token-of-the-example-provider', 'token-of-'];
const spelled = [...new Set(planted.flatMap(spellings))];
/** Skips spellings that contain a shorter one. */
const wanted = spelled.filter((one) => !spelled.some((other) => other !== one && one.includes(other)));

/** The position of any of the values in the text, or -1. */
export const indexOfSecret = (text: string, values: readonly string[] = wanted): number =>
  Math.max(...values.map((secret) => text.indexOf(secret)));

/** A replacer makes `JSON.stringify` several times slower. Without one a set becomes `{}`, so only such texts need it. */
function asText(value: unknown): string {
  const text = JSON.stringify(value) ?? '';
  return text.includes('{}') && hasSet(value)
    ? JSON.stringify(value, (_key, field: unknown) => (field instanceof Set ? [...field] : field))
    : text;
}

const hasSet = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && (value instanceof Set || Object.values(value).some(hasSet));

/** Caches records that were already searched, since they never change. */
const clean = new WeakSet<object>();
const cleanBodies = new WeakMap<object, Set<string>>();

/** I1: no secret appears in any version of an item, object, message, log line, comment or check. */
export function leakedSecrets({ harness }: Observations): string[] {
  return [
    ...inRecords('item', harness.memory.writes),
    ...inBodies(harness.bucket),
    ...inRecords('message', harness.queues.sent),
    ...inRecords('log', harness.logged),
    ...[...harness.code.comments.values()].flatMap((body) => inText(`comment ${body}`)),
    ...[...harness.code.checks.values()].flatMap((check) => inText(`check ${asText(check)}`)),
  ];
}

function inText(text: string): string[] {
  const at = indexOfSecret(text);
  return at < 0 ? [] : [`I1: a secret is in ${text.slice(0, 80)} … ${text.slice(Math.max(0, at - 120), at + 60)}`];
}

function inRecords(sink: string, records: readonly object[]): string[] {
  return records.flatMap((one) => {
    if (clean.has(one)) return [];
    const found = inText(`${sink} ${asText(one)}`);
    if (found.length === 0) clean.add(one);
    return found;
  });
}

function inBodies(bucket: Pick<MemoryObjects, 'keys' | 'bodies'>): string[] {
  const known = cleanBodies.get(bucket) ?? new Set();
  cleanBodies.set(bucket, known);
  return bucket.keys().flatMap((key) =>
    bucket.bodies(key).flatMap((body) => {
      if (known.has(key) && known.has(body)) return [];
      const found = inText(`object ${key}: ${body}`);
      if (found.length === 0) known.add(key).add(body);
      return found;
    }),
  );
}
