/**
 * Hashes a state independently of the path that led to it. Ids, tokens and digests are numbered by first appearance, and times are made
 * relative. Logs and reports are omitted.
 * States share most items, so each item is parsed once into a fixed hash and a list of variable marks.
 */
import { hash } from 'node:crypto';
import type { Harness } from '../../support/harness/harness.ts';

/** Attributes that never affect control flow. */
const ignoredKeys: ReadonlySet<string> = new Set([
  ...['askedAt', 'createdAt', 'finishedAt', 'grantedAt', 'receivedAt', 'startedAt', 'recordedAt', 'updatedAt'],
  ...['ttl', 'writeId', 'report', 'received', 'sealed', 'ciphertext', 'nonce', 'tag'],
]);
/** Ignored only as strings, because queue entries use the same keys. */
const ignoredStringKeys: ReadonlySet<string> = new Set(['at', 'message']);

const firstTime = 1_000_000_000_000;
const isoTime = /^\d{4}-\d\d-\d\dT[\d:.]+Z/;

interface Part {
  readonly fixed: string;
  readonly marks: readonly Mark[];
}
type Mark = { readonly time: number } | { readonly entry: number } | { readonly name: string };

/** Values that differ between paths. Tokens and state entry counters also have an order. */
const marks = /token-(\d+)|#(\d{6})|[0-9a-f]{64}|(?<![0-9a-f])[0-9a-f]{32}(?![0-9a-f])|\d{26}|id-\d+/g;

export const hashOf = (text: string): string => hash('sha1', text, 'base64');

function partOfText(text: string): Part {
  const found: Mark[] = [];
  const time = isoTime.exec(text)?.[0];
  if (time !== undefined) found.push({ time: Date.parse(time) });
  const fixed = text.slice(time?.length ?? 0).replace(marks, (name: string, token?: string, entry?: string) => {
    found.push(token !== undefined || entry !== undefined ? { entry: Number(token ?? entry) } : { name });
    return '·';
  });
  return { fixed: JSON.stringify(time === undefined ? fixed : `·${fixed}`), marks: found };
}

const ofTexts = new Map<string, Part>();

function knownText(text: string): Part {
  const known = ofTexts.get(text);
  if (known) return known;
  const part = partOfText(text);
  ofTexts.set(text, part);
  return part;
}

/** Returns a value's fixed text and appends its marks to `found`. */
function fixedOf(value: unknown, found: Mark[]): string {
  if (typeof value === 'string') return fixedIn(knownText(value), found);
  if (typeof value === 'number' && value > firstTime) {
    found.push({ time: value });
    return '<·>';
  }
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Set) return fixedOf([...value].sort(), found);
  return Object.isFrozen(value) ? fixedIn(knownMembers(value), found) : fixedOfMembers(value, found);
}

function fixedIn(part: Part, found: Mark[]): string {
  for (const mark of part.marks) found.push(mark);
  return part.fixed;
}

/** A new version of an item shares most of its frozen values with the last one. */
const ofMembers = new WeakMap<object, Part>();

function knownMembers(value: object): Part {
  const known = ofMembers.get(value);
  if (known) return known;
  const found: Mark[] = [];
  const part = { fixed: fixedOfMembers(value, found), marks: found };
  ofMembers.set(value, part);
  return part;
}

function fixedOfMembers(value: object, found: Mark[]): string {
  if (Array.isArray(value)) return `[${value.map((one) => fixedOf(one, found)).join()}]`;
  let text = '{';
  for (const [name, one] of Object.entries(value)) {
    if (one === undefined || ignoredKeys.has(name) || (typeof one === 'string' && ignoredStringKeys.has(name)))
      continue;
    text += `${fixedOf(name, found)}:${fixedOf(one, found)},`;
  }
  return `${text}}`;
}

function partOf(value: unknown): Part {
  const found: Mark[] = [];
  const fixed = hashOf(fixedOf(value, found));
  return { fixed, marks: found };
}

const ofObjects = new WeakMap<object, Part>();
const ofBodies = new Map<string, Part>();

function partOfObject(value: object): Part {
  const known = ofObjects.get(value);
  if (known) return known;
  const part = partOf(value);
  ofObjects.set(value, part);
  return part;
}

function partOfBody(key: string, body: string): Part {
  const known = ofBodies.get(body) ?? partOf([key, body]);
  ofBodies.set(body, known);
  return known;
}

const isIgnored = (sk: string): boolean =>
  sk.startsWith('LOG#') || sk === 'SEALED' || sk === 'SURFACE' || sk === 'REPOSITORY';

/** Plans and ledger snapshots count by content; receipts only by their number. */
function objectsOf({ bucket }: Harness): Part[] {
  return bucket.keys().flatMap((key) => {
    if (key.startsWith('plans/') || key.includes('/state-')) return [partOfBody(key, bucket.bodies(key).at(-1) ?? '')];
    return key.startsWith('receipts/') ? [partOfBody(key, `${key} ${bucket.bodies(key).length}`)] : [];
  });
}

export function canonical(harness: Harness): string {
  const parts: Part[] = [];
  for (const item of harness.memory.each())
    if (!isIgnored(item.sk) && !item.pk.startsWith('OUTBOX#')) parts.push(partOfObject(item));
  for (const message of harness.queues.waiting()) parts.push(partOfObject(message));
  for (const waiting of harness.states.waiting()) parts.push(partOf(waiting));
  for (const one of harness.provider.things()) parts.push(partOf(one));
  parts.push(...objectsOf(harness));
  // Sort by fixed content, since ids depend on the path.
  parts.sort((a, b) => (a.fixed < b.fixed ? -1 : a.fixed > b.fixed ? 1 : 0));
  const world = [...harness.code.tips.values(), ...harness.states.started.toSorted()];
  return hashOf(`${named(parts, harness.clock.now())}${world.join()}`);
}

function named(parts: readonly Part[], now: number): string {
  const entries = entriesOf(parts);
  const names = new Map<string, number>();
  let text = '';
  for (const { fixed, marks: found } of parts) {
    text += fixed;
    for (const mark of found) {
      if ('time' in mark) text += relativeTime(mark.time - now);
      else if ('entry' in mark) text += `T${entries.indexOf(mark.entry)}`;
      else {
        const name = names.get(mark.name) ?? names.size;
        if (name === names.size) names.set(mark.name, name);
        text += `N${name}`;
      }
    }
  }
  return text;
}

function entriesOf(parts: readonly Part[]): number[] {
  const entries = new Set<number>();
  for (const part of parts) for (const mark of part.marks) if ('entry' in mark) entries.add(mark.entry);
  return [...entries].sort((a, b) => a - b);
}

/** For past times, only the sweep's one-minute threshold matters. */
const relativeTime = (ms: number): string => (ms > 500 ? `+${Math.round(ms / 1000)}` : ms < -59_000 ? 'O' : 'P');
