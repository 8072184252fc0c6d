import { spellingsOf } from './spellings.ts';

/** Searches output sinks for secrets. A text is searched again only after a new value is added. */
export interface Search {
  /** Adds a value to search for. `name` is used in reports. */
  learn(name: string, value: string): void;
  /** Returns `<name> is in the <sink>` for each value found. */
  look(sink: string, texts: readonly string[]): string[];
}

/** Bytes searched, by sink. */
export type Tally = Map<string, number>;

export function openSearch(tally: Tally = new Map()): Search {
  const wanted = new Map<string, string>();
  let clean = new Set<string>();
  return {
    learn(name, value) {
      const before = wanted.size;
      for (const spelling of spellingsOf(value)) if (!wanted.has(spelling)) wanted.set(spelling, name);
      if (wanted.size > before) clean = new Set();
    },
    look(sink, texts) {
      const fresh = texts.filter((text) => !clean.has(text));
      for (const text of fresh) tally.set(sink, (tally.get(sink) ?? 0) + Buffer.byteLength(text));
      const joined = fresh.join('\n');
      const mayHold = filterOf(joined);
      const found = new Set(
        [...wanted].flatMap(([spelling, name]) => (mayHold(spelling) && joined.includes(spelling) ? [name] : [])),
      );
      if (found.size === 0) for (const text of fresh) clean.add(text);
      return [...found].map((name) => `${name} is in the ${sink}`);
    },
  };
}

/** One pass notes every four characters of the text. A spelling with four that were not seen needs no search. */
function filterOf(text: string): (spelling: string) => boolean {
  const seen = new Uint8Array(1 << 16);
  for (let at = 0; at + 4 <= text.length; at += 1) seen[hashAt(text, at)] = 1;
  return (spelling) => {
    for (let at = 0; at + 4 <= spelling.length; at += 1) if (!seen[hashAt(spelling, at)]) return false;
    return true;
  };
}

const hashAt = (text: string, at: number): number =>
  (text.charCodeAt(at) * 29_791 +
    text.charCodeAt(at + 1) * 961 +
    text.charCodeAt(at + 2) * 31 +
    text.charCodeAt(at + 3)) &
  0xffff;

export const tallyText = (tally: Tally): string =>
  [...tally]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([sink, bytes]) => `  ${sink}: ${bytes.toLocaleString('en-US')} bytes`)
    .join('\n');
