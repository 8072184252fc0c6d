import { sha256, sha256Bytes } from '../../../shared/json/sha256.ts';

/** Generator state for ids and times. It is saved, so that both continue after a restart. */
export interface Source {
  /** Makes the identifiers of one cloud differ from those of another. */
  readonly salt: string;
  counter: number;
  /** The last moment handed out, in milliseconds since the epoch. */
  moment: number;
}

const lowercaseAndDigits = 'abcdefghijklmnopqrstuvwxyz0123456789';

/** `length` lower-case letters and digits, never the same twice in one cloud. */
export const alphanumeric = (source: Source, length: number): string =>
  spell(nextSeed(source), lowercaseAndDigits, length);

/** `length` letters of both cases and digits, never the same twice in one cloud. */
export const mixed = (source: Source, length: number): string =>
  spell(nextSeed(source), `ABCDEFGHIJKLMNOPQRSTUVWXYZ${lowercaseAndDigits}`, length);

const nextSeed = (source: Source): string => `${source.salt}:${numeric(source, 0)}`;

/** The next whole number above `base`. */
export function numeric(source: Source, base: number): number {
  source.counter += 1;
  return base + source.counter;
}

/** The next timestamp: later than every earlier one, and no earlier than `now`. */
export function nextMoment(source: Source, now: number): number {
  source.moment = Math.max(now, source.moment + 1);
  return source.moment;
}

/** A UUID of version 4's form. */
export function uuid(source: Source): string {
  const hex = sha256(nextSeed(source));
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}

function spell(seed: string, alphabet: string, length: number): string {
  let bytes = Buffer.alloc(0);
  for (let block = 0; bytes.length < length; block += 1) {
    bytes = Buffer.concat([bytes, sha256Bytes(`${seed}:${block}`)]);
  }
  return Array.from(bytes.subarray(0, length), (byte) => alphabet[byte % alphabet.length]).join('');
}
