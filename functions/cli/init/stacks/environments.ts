/** Guesses each stack's environment from its names. */

import type { FoundStack } from '../../../../shared/iac/definition/detection.ts';
import { environmentOf, wordsOf } from '../../../../shared/iac/definition/environment-names.ts';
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
      if (environment === undefined) return [];
      const weight = kind === 'selector' || words.length === 1 ? 2 : Number(at === words.length - 1);
      const isCertain = kind === 'selector' || (weight > 0 && !ambiguous.has(environment));
      return [
        { word, context: [kind, ...segments.slice(0, depth), ...words.slice(0, at)].join('/'), weight, isCertain },
      ];
    });
  });
}

/** From the least to the most specific. */
function mentionsOf({ name, adapter, params }: FoundStack): Mention[] {
  const files = [params['var_files'] ?? [], params['backend_config'] ?? []]
    .flat()
    .filter((one) => typeof one === 'string');
  const op = defaultToolOf(adapter)?.op;
  // These tell the stacks of one folder apart. A namespace or a release name does not.
  const keys = op && !op.stack?.inCluster ? op.keyParams.filter((key) => key !== 'path') : [];
  const selectors = keys.flatMap((key) => params[key] ?? []);
  return [
    ...mentionsIn(name, 'name'),
    ...mentionsIn(params.path, 'folder'),
    ...files.flatMap((file) =>
      mentionsIn(file.replace(/\.[a-z]*(?:vars|backend|hcl|conf\w*)(?:\.json)?$/, ''), 'folder'),
    ),
    ...selectors.flatMap((selector) => mentionsIn(String(selector), 'selector')),
  ].sort((a, b) => a.weight - b.weight);
}

/** The environment of each stack, in the repository's own spelling. A stack that names none is in `production`. */
export function environmentsOf(stacks: readonly FoundStack[]): string[] {
  const mentions = stacks.map(mentionsOf);
  const contexts = Map.groupBy(mentions.flat(), ({ context }) => context);
  const contrasted = new Set(
    [...contexts].flatMap(([context, group]) => {
      const named = new Set(group.map(({ word }) => environmentOf.get(word) ?? ''));
      return named.size > 1 && [...named].some((name) => !ambiguous.has(name)) ? [context] : [];
    }),
  );
  const spelled = new Map<string | undefined, string>([['production', 'production']]);
  return mentions.map((own) => {
    const word = own.findLast(({ isCertain, context }) => isCertain || contrasted.has(context))?.word ?? 'production';
    const environment = environmentOf.get(word);
    if (!spelled.has(environment)) spelled.set(environment, word);
    return spelled.get(environment) ?? word;
  });
}

/** The usual order of promotion, with `production` last. */
export function inReleaseOrder(environments: Iterable<string>): string[] {
  const late = ['qa', 'uat', 'staging', 'preprod', 'production'];
  const rank = (name: string): number => late.indexOf(environmentOf.get(name) ?? '');
  return [...new Set(environments)].sort((a, b) => rank(a) - rank(b));
}
