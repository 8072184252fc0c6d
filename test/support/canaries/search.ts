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
      const found = new Set([...wanted].flatMap(([spelling, name]) => (joined.includes(spelling) ? [name] : [])));
      if (found.size === 0) for (const text of fresh) clean.add(text);
      return [...found].map((name) => `${name} is in the ${sink}`);
    },
  };
}

export const tallyText = (tally: Tally): string =>
  [...tally]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([sink, bytes]) => `  ${sink}: ${bytes.toLocaleString('en-US')} bytes`)
    .join('\n');
