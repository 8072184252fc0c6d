import { isPlainMap } from '../../../shared/json/json-value.ts';

/** A JSON value, from its item, entry or character at `offset`. */
export interface Part {
  readonly path: readonly (string | number)[];
  readonly value: unknown;
  readonly offset: number;
}

type Entry = [string | number, unknown];
type OnCut = (rest: Part, total: number) => void;

/** Fields up to this size are kept whole. */
const smallField = 1_000;

const sizeOf = (value: unknown): number => JSON.stringify(value).length;

/** Returns as much of a part as fits in about `budget` characters of JSON, and reports everything that it leaves out. */
export function shorten(part: Part, budget: number, onCut: OnCut): unknown {
  const { value, offset } = part;
  if (typeof value === 'string') return leadingText(part, value, budget, onCut);
  if (Array.isArray(value)) return leadingEntries(part, [...value.entries()], budget, onCut).map(([, item]) => item);
  if (!isPlainMap(value)) return value;
  const entries = Object.entries(value);
  const shared = offset === 0 ? shareBudget(part, entries, budget, onCut) : undefined;
  return Object.fromEntries(shared ?? leadingEntries(part, entries, budget, onCut));
}

/** Keeps every field by shortening the large ones. Returns undefined if there are too many fields for that. */
function shareBudget({ path }: Part, entries: Entry[], budget: number, onCut: OnCut): Entry[] | undefined {
  const { small = [], large = [] } = Object.groupBy(entries, (entry) =>
    sizeOf(entry) > smallField ? 'large' : 'small',
  );
  const share = Math.floor((budget - sizeOf(small)) / Math.max(1, large.length));
  if (share < smallField) return undefined;
  return entries.map(([key, value]) => [
    key,
    sizeOf(value) <= share ? value : shorten({ path: [...path, key], value, offset: 0 }, share, onCut),
  ]);
}

/** Takes whole entries. Only the first is shortened if it does not fit, so that every page advances. */
function leadingEntries(part: Part, entries: Entry[], budget: number, onCut: OnCut): Entry[] {
  const taken: Entry[] = [];
  let left = budget;
  for (const [key, value] of entries.slice(part.offset)) {
    left -= sizeOf([key, value]);
    if (left < 0 && taken.length > 0) break;
    taken.push([key, left < 0 ? shorten({ path: [...part.path, key], value, offset: 0 }, budget, onCut) : value]);
  }
  const offset = part.offset + taken.length;
  if (offset < entries.length) onCut({ ...part, offset }, entries.length);
  return taken;
}

function leadingText(part: Part, text: string, budget: number, onCut: OnCut): string {
  let taken = text.slice(part.offset, part.offset + budget);
  // Escapes make the JSON longer than the text.
  while (sizeOf(taken) > budget) taken = taken.slice(0, Math.floor(taken.length * 0.9));
  if (part.offset + taken.length === text.length) return taken;
  // Do not split a surrogate pair.
  taken = taken.replace(/[\ud800-\udbff]$/, '');
  onCut({ ...part, offset: part.offset + taken.length }, text.length);
  return taken;
}
