import { type Form, minSecretLength } from './forms.ts';

/** The range of a match; `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Finds all encoded forms of the registered secrets in one pass. Forms may be added at any time. */
export interface Matcher {
  add(forms: readonly Form[]): void;
  /** Returns all matches in order, with overlaps merged. */
  spans(text: string): Span[];
  /** Returns the start of the longest suffix of `text` that could still become a match, or `text.length` if there is none. */
  openEnd(text: string): number;
}

/**
 * Buckets forms by their first four characters. A hash filter skips the lookup at most positions, so scan time barely depends on the number of
 * forms. There is no build step, because secrets are registered throughout a run.
 */
export function createMatcher(): Matcher {
  const known = new Map<string, Form>();
  const starts = createBuckets((form) => form.text);
  const tails = createBuckets(tailOf);
  let longest = 0;

  function add(forms: readonly Form[]): void {
    for (const form of forms) {
      const before = known.get(form.text);
      if (before && (before.fragment ?? Number.POSITIVE_INFINITY) <= (form.fragment ?? Number.POSITIVE_INFINITY))
        continue;
      if (before) starts.drop(before);
      known.set(form.text, form);
      starts.put(form);
      if (form.fragment !== undefined) tails.put(form);
      longest = Math.max(longest, form.text.length);
    }
  }

  function spans(text: string): Span[] {
    const found: Span[] = [];
    for (let at = 0; at + minSecretLength <= text.length; at++) {
      const hash = hashAt(text, at);
      if (starts.mayHold(hash)) {
        const length = longestFrom(starts.at(text, at), text, at);
        if (length > 0) found.push({ start: at, end: at + length });
      }
      if (tails.mayHold(hash)) {
        for (const form of tails.at(text, at)) {
          const span = tailSpan(form, text, at);
          if (span) found.push(span);
        }
      }
    }
    return joinSpans(found);
  }

  function openEnd(text: string): number {
    for (let at = Math.max(0, text.length - longest + 1); at < text.length; at++) {
      const end = text.slice(at);
      if (starts.begins(end) || tails.begins(end)) return at;
    }
    return text.length;
  }

  return { add, spans, openEnd };
}

function longestFrom(forms: readonly Form[], text: string, at: number): number {
  let longest = 0;
  for (const form of forms) {
    const length = commonLength(form.text, text, at);
    const matches = length === form.text.length || (form.fragment !== undefined && length >= form.fragment);
    if (matches && length > longest) longest = length;
  }
  return longest;
}

/** Matches a form's suffix at `at` and extends the match backwards as far as possible. */
function tailSpan(form: Form, text: string, at: number): Span | undefined {
  const tail = tailOf(form);
  if (!text.startsWith(tail, at)) return undefined;
  let start = at;
  let inForm = form.text.length - tail.length;
  while (start > 0 && inForm > 0 && text.charCodeAt(start - 1) === form.text.charCodeAt(inForm - 1)) {
    start -= 1;
    inForm -= 1;
  }
  return { start, end: at + tail.length };
}

const tailOf = (form: Form) => form.text.slice(-(form.fragment ?? form.text.length));

function commonLength(form: string, text: string, at: number): number {
  const limit = Math.min(form.length, text.length - at);
  let length = 0;
  while (length < limit && form.charCodeAt(length) === text.charCodeAt(at + length)) length += 1;
  return length;
}

/** Sorts spans and merges overlapping ones. */
export function joinSpans(spans: Span[]): Span[] {
  if (spans.length < 2) return spans;
  const all: { start: number; end: number }[] = [];
  for (const span of spans.sort((a, b) => a.start - b.start)) {
    const last = all.at(-1);
    if (last && span.start < last.end) last.end = Math.max(last.end, span.end);
    else all.push({ ...span });
  }
  return all;
}

/** A 32-bit hash of four characters. The filter uses its top bits. */
function hashAt(text: string, at: number): number {
  return (
    Math.imul(text.charCodeAt(at), 0x9e3779b1) ^
    Math.imul(text.charCodeAt(at + 1), 0x85ebca6b) ^
    Math.imul(text.charCodeAt(at + 2), 0xc2b2ae35) ^
    Math.imul(text.charCodeAt(at + 3), 0x27d4eb2f)
  );
}

const properPrefixes = (text: string): string[] =>
  Array.from({ length: text.length - 1 }, (_, last) => text.slice(0, last + 1));

/** The filter grows from 4,096 to 262,144 slots. */
const [minBits, maxBits] = [12, 18];

/** A bucket with more forms than this gets a second index. */
const crowded = 16;

/** Indexes forms by the first four characters of a search string, and supports prefix queries. */
function createBuckets(needleOf: (form: Form) => string) {
  const buckets = new Map<string, Form[]>();
  const narrowed = new Map<readonly Form[], { readonly width: number; readonly byPrefix: Map<string, Form[]> }>();
  let bits = minBits;
  let hashes: Uint8Array | undefined; // allocated lazily, because many redactors never get a secret
  /** Built on demand, because only streams need them. */
  let prefixes: Set<string> | undefined;
  const none: readonly Form[] = [];
  /** Grows the filter to keep its load under 1/16, so that false positives stay rare. */
  function addToFilter(first: string): void {
    const full = hashes !== undefined && buckets.size * 16 > hashes.length && bits < maxBits;
    if (full) bits += 2;
    if (full || hashes === undefined) hashes = new Uint8Array(1 << bits);
    for (const each of full ? buckets.keys() : [first]) hashes[hashAt(each, 0) >>> (32 - bits)] = 1;
  }

  const bucket = (text: string, at: number): readonly Form[] =>
    buckets.get(text.slice(at, at + minSecretLength)) ?? none;

  /** Similar secrets, such as connection strings, crowd one bucket. It is then indexed by as many characters as its shortest match has. */
  function candidates(text: string, at: number): readonly Form[] {
    const forms = bucket(text, at);
    if (forms.length <= crowded) return forms;
    let index = narrowed.get(forms);
    if (!index) {
      const width = forms.reduce(
        (least, form) => Math.min(least, form.text.length, form.fragment ?? least),
        Number.POSITIVE_INFINITY,
      );
      index = { width, byPrefix: Map.groupBy(forms, (form) => needleOf(form).slice(0, width)) };
      narrowed.set(forms, index);
    }
    return index.byPrefix.get(text.slice(at, at + index.width)) ?? none;
  }

  return {
    put(form: Form): void {
      const first = needleOf(form).slice(0, minSecretLength);
      const forms = buckets.get(first);
      if (forms) {
        forms.push(form);
        narrowed.delete(forms);
        return;
      }
      buckets.set(first, [form]);
      addToFilter(first);
      prefixes = undefined;
    },
    drop(form: Form): void {
      const forms = buckets.get(needleOf(form).slice(0, minSecretLength)) ?? [];
      forms.splice(forms.indexOf(form), 1);
      narrowed.delete(forms);
    },
    mayHold: (hash: number): boolean => hashes?.[hash >>> (32 - bits)] === 1,
    at: candidates,
    /** Whether `end` is a proper prefix of a search string. */
    begins(end: string): boolean {
      prefixes ??= new Set([...buckets.keys()].flatMap(properPrefixes));
      if (end.length < minSecretLength) return prefixes.has(end);
      return bucket(end, 0).some((form) => needleOf(form).length > end.length && needleOf(form).startsWith(end));
    },
  };
}
