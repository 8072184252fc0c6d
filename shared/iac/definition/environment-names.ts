/** The words by which repositories name their environments. */

/** The spellings of each environment. `preview` is missing on purpose: pull requests apply it. */
const spellings = [
  'production prod prd',
  'staging stage stg',
  'development dev develop',
  'preprod preproduction',
  'nonprod nonproduction',
  'sandbox sbx',
  'qa',
  'uat',
  'test testing',
  'integration int',
  'ci',
  'demo',
  'perf',
].map((row) => row.split(' '));
export const environmentOf = new Map(spellings.flatMap((words) => words.map((word) => [word, words[0] ?? word])));

/** Words for a pull request's or a laptop's copy. */
export const temporaryWords: ReadonlySet<string> = new Set(
  'preview previews pr review ephemeral local minikube kind k3d'.split(' '),
);

export const wordsOf = (name: string): string[] =>
  name
    .replace(/([a-z])([A-Z])/g, '$1-$2')
    .toLowerCase()
    .replace(/(?<![a-z])(non|pre)[-_](?=prod)/g, '$1')
    .split(/[^\p{L}]+/u)
    .filter((word) => word !== '');

export const namesEnvironment = (name: string): boolean => wordsOf(name).some((word) => environmentOf.has(word));
