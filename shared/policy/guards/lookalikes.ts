import { codePointName } from '../../text/invisible.ts';
import { quoted } from '../../text/quoted.ts';
import type { Mistake } from './doubt.ts';

/** Cyrillic and Greek letters, each above the Latin letter that it looks like. */
const foreignLetters = 'аеорсухіјѕԁАВЕКМНОРСТХІοινρΑΒΕΖΗΙΚΜΝΟΡΤΥΧ';
const latinLetters = 'aeopcyxijsdABEKMHOPCTXIoivpABEZHIKMNOPTYX';

const punctuation = /[\p{Cf}\p{DI}\p{Zs}\p{Pd}\u2018-\u201F\u2212\u2217\uFF01-\uFF5E]/u;
const mixedWord = /[a-z][\p{sc=Cyrillic}\p{sc=Greek}]|[\p{sc=Cyrillic}\p{sc=Greek}][a-z]/iu;

const plainCharacter = (character: string): string =>
  latinLetters[foreignLetters.indexOf(character)] ??
  character
    .normalize('NFKC')
    .replace(/[\p{Cf}\p{DI}]/u, '')
    .replace(/[\p{Pd}\u2212]/u, '-')
    .replace('\u2217', '*')
    .replace(/[\u201C-\u201F]/, '"')
    .replace(/[\u2018-\u201B]/, "'");

/**
 * Finds a character that a word processor or another keyboard put in place of an ASCII one.
 * @param alphabet `any` if names may be in other scripts.
 */
export function lookalikeIn(glob: string, alphabet: 'ascii' | 'any'): Mistake | undefined {
  const checksLetters = alphabet === 'ascii' || mixedWord.test(glob);
  const isOdd = (character: string): boolean =>
    character > '~' &&
    (alphabet === 'ascii' || punctuation.test(character) || (checksLetters && foreignLetters.includes(character)));
  const odd = [...glob].find(isOdd);
  if (odd === undefined) return undefined;
  const plain = [...glob].map((one) => (isOdd(one) ? plainCharacter(one) : one)).join('');
  const bare = plain.trim().replace(/^(["'])(.*)\1$/, '$2');
  return {
    why: `it has the character ${codePointName(odd)}`,
    fix: bare === '' || [...bare].some(isOdd) ? 'Use only ASCII characters.' : `Write ${quoted(bare)}.`,
  };
}
