/** Reads each stack's environment from its names, where they leave no doubt. */

import type { FoundStack } from '../../../../shared/iac/definition/detection.ts';
import {
  environmentOf,
  namesEnvironment,
  temporaryWords,
  wordsOf,
} from '../../../../shared/iac/definition/environment-names.ts';
import { defaultToolOf } from '../../../../shared/iac/stack-tools.ts';

/** Words that also name things in production, as in `ci/runners` or `datadog/integration`. */
const ambiguous = new Set(['test', 'integration', 'ci', 'demo', 'perf']);

/** An environment word in one of a stack's names. */
interface Mention {
  readonly word: string;
  /** What precedes it. Where stacks have different environments after the same text, the word is one. */
  readonly context: string;
  /** 2: a selector such as a workspace, a file of settings or a whole folder name. 1: the end of a name. 0: elsewhere. */
  readonly weight: number;
  readonly isCertain: boolean;
}

function mentionsIn(path: string, kind: 'selector' | 'folder' | 'name'): Mention[] {
  const segments = path.split('/');
  return segments.flatMap((segment, depth) => {
    const words = wordsOf(segment);
    return words.flatMap((word, at): Mention[] => {
      const environment = environmentOf.get(word);
      if (environment === undefined && !temporaryWords.has(word)) return [];
      const weight = kind === 'selector' || words.length === 1 ? 2 : Number(at === words.length - 1);
      const isCertain =
        environment !== undefined && (kind === 'selector' || (weight > 0 && !ambiguous.has(environment)));
      return [
        { word, context: [kind, ...segments.slice(0, depth), ...words.slice(0, at)].join('/'), weight, isCertain },
      ];
    });
  });
}

const settingsFilesOf = ({ params }: FoundStack): string[] =>
  [params['var_files'] ?? [], params['backend_config'] ?? []].flat().filter((one) => typeof one === 'string');

/** These tell the stacks of one folder apart. A namespace or a release name does not. */
function selectorsOf({ adapter, params }: FoundStack): string[] {
  const op = defaultToolOf(adapter)?.op;
  const keys = op && !op.stack?.inCluster ? op.keyParams.filter((key) => key !== 'path') : [];
  return keys.flatMap((key) => params[key] ?? []).map(String);
}

/** From the least to the most specific. */
const mentionsOf = (stack: FoundStack): Mention[] =>
  [
    ...mentionsIn(stack.name, 'name'),
    ...mentionsIn(stack.params.path, 'folder'),
    ...settingsFilesOf(stack).flatMap((file) =>
      mentionsIn(file.replace(/\.[a-z]*(?:vars|backend|hcl|conf\w*)(?:\.json)?$/, ''), 'folder'),
    ),
    ...selectorsOf(stack).flatMap((selector) => mentionsIn(selector, 'selector')),
  ].sort((a, b) => a.weight - b.weight);

/** The signs by which a stack is like another one, except for the name of the folder at `depth`. */
function likenesses({ params, outline }: FoundStack, depth: number): string[] {
  const folders = params.path.split('/');
  const [above, below] = [folders.slice(0, depth).join('/'), folders.slice(depth + 1).join('/')];
  const listsEnvironments = /(?:^|\/)(?:envs?|environments?|stages|overlays)$/.test(above);
  const signs = [listsEnvironments && 'list', below && `path ${below}`, outline && `outline ${outline}`];
  return signs.flatMap((sign) => (sign ? [`${above}\0${sign}`] : []));
}

/** A test of whether a stack stands where the named ones have their environment, as `envs/blue` does beside `envs/prod`. */
function peerTest(named: readonly FoundStack[]): (stack: FoundStack) => boolean {
  const signsOf = (stack: FoundStack, counts: (folder: string) => boolean): string[] =>
    stack.params.path.split('/').flatMap((folder, depth) => (counts(folder) ? likenesses(stack, depth) : []));
  const signs = new Set(named.flatMap((stack) => signsOf(stack, namesEnvironment)));
  const paths = new Set(named.map(({ params }) => params.path));
  return (stack) =>
    (paths.has(stack.params.path) &&
      [...selectorsOf(stack), ...settingsFilesOf(stack)].some((one) => one !== 'default')) ||
    signsOf(stack, (folder) => !/^_?(?:global|shared|common)$/.test(folder)).some((sign) => signs.has(sign));
}

/**
 * The environment of each stack in the repository's own spelling, or undefined if it is in doubt.
 * A stack whose names and place suggest none is in `production`.
 * @param declared what the user says.
 */
export function environmentsOf(
  stacks: readonly FoundStack[],
  declared: (stack: FoundStack) => string | undefined = () => undefined,
): (string | undefined)[] {
  const mentions = stacks.map(mentionsOf);
  const lasting = mentions.map((own) => own.filter(({ word }) => environmentOf.has(word)));
  const contrasted = new Set(
    [...Map.groupBy(lasting.flat(), ({ context }) => context)].flatMap(([context, group]) => {
      const named = new Set(group.map(({ word }) => environmentOf.get(word) ?? ''));
      return named.size > 1 && [...named].some((name) => !ambiguous.has(name)) ? [context] : [];
    }),
  );
  const words = lasting.map(
    (own) => own.findLast(({ isCertain, context }) => isCertain || contrasted.has(context))?.word,
  );
  const isPeer = peerTest(stacks.filter((_, at) => words[at] !== undefined));
  function wordOf(stack: FoundStack, at: number): string | undefined {
    const own = mentions[at] ?? [];
    if (stack.doubt || own.some(({ word, weight }) => temporaryWords.has(word) && weight === 2)) return undefined;
    if (words[at] !== undefined) return words[at];
    const isOpen = own.length > 0 ? own.some(({ word }) => environmentOf.get(word) !== 'production') : isPeer(stack);
    return isOpen ? undefined : 'production';
  }
  const spelled = new Map([['production', 'production']]);
  function spell(word: string | undefined): string | undefined {
    if (word === undefined) return undefined;
    const environment = environmentOf.get(word) ?? word;
    if (!spelled.has(environment)) spelled.set(environment, word);
    return spelled.get(environment);
  }
  const read = stacks.map((stack, at) => spell(wordOf(stack, at)));
  return stacks.map((stack, at) => spell(declared(stack)) ?? read[at]);
}

/** The usual order of promotion, with `production` last. */
export function inReleaseOrder(environments: Iterable<string>): string[] {
  const late = ['qa', 'uat', 'staging', 'preprod', 'production'];
  const rank = (name: string): number => late.indexOf(environmentOf.get(name) ?? '');
  return [...new Set(environments)].sort((a, b) => rank(a) - rank(b));
}
