import { z } from 'zod';
import type { Params, ReleaseContext } from '../../model/config/plan.ts';
import type { AdoptedLine } from '../../model/op/op.ts';
import type { ResolvedParams, Value } from '../../model/op/value.ts';
import { invalid, keyText, manyValues } from '../../plan/params/param.ts';
import { templated, variablePattern } from '../../plan/value-forms.ts';
import { keepAll, type PlannedVariable, variableMap, variableName } from '../params/named-variable.ts';
import { marksAny, sensitiveNames } from '../params/sensitive.ts';
import { contexts, matchesBranch, parseKey, type Slot, slotAt } from './slot.ts';

export const paramsSchema = z
  .strictObject({
    context: templated(z.enum(contexts))
      .optional()
      .describe('Deploy context. Default: `production` in the production environment, otherwise `branch`.'),
    branch: templated(
      z.string().regex(/^[^:*\s]+\*?$/, { error: 'expected a branch name, or a prefix such as `release/*`' }),
    )
      .optional()
      .describe('Git branch, or a prefix followed by `*`. Context `branch` only. Default: the current branch.'),
    values: variableMap.default({}).describe('Variable values by name.'),
    sensitive: z
      .union([z.boolean(), z.array(z.string())])
      .optional()
      .describe(
        'Variables to store as secrets (unreadable at Netlify): a list of names, or `true` for all that come from a secret or a sensitive output.',
      ),
    cancel_early_build: z
      .boolean()
      .optional()
      .describe(
        'Cancel the builds that started before the write, once the rebuild is requested. Default: they finish.',
      ),
  })
  .refine(
    ({ context = 'branch', branch }) => branch === undefined || context === 'branch' || variablePattern.test(context),
    {
      path: ['branch'],
      error: 'it applies only to `context: branch`: remove it, or change the context',
    },
  );

const contextOf = (params: Params, { environment }: ReleaseContext): string =>
  String(params['context'] ?? (environment === 'production' ? 'production' : 'branch'));

export function defaults(params: Params, release: ReleaseContext): Params {
  const context = contextOf(params, release);
  if (marksAny(params) && context === 'dev')
    throw invalid('Netlify never hides the values of context dev. Remove `sensitive`.');
  if (context === 'branch') return { branch: release.branch, ...params, context };
  if (params['branch'] !== undefined)
    throw invalid(`\`branch\` does not apply to Netlify context ${context}. Remove it, or set \`context: branch\`.`);
  return { ...params, context };
}

export function writesEnvironment(params: Params, _provider: Params, release: ReleaseContext): string {
  const context = contextOf(params, release);
  if (context === 'production') return context;
  return isLocal(context) ? 'development' : 'preview';
}

const isLocal = (context: string): boolean => context === 'dev' || context === 'dev-server';

/** The line's context, if a deploy of the run's commit reads its values. */
export function redeployGroup(params: Params, release: ReleaseContext): string | undefined {
  const context = contextOf(params, release);
  return isLocal(context) || !matchesBranch(String(params['branch'] ?? '*'), release.branch) ? undefined : context;
}

export const slotOf = (params: ResolvedParams, name = ''): Slot =>
  slotAt(keyText(params, 'context'), params['branch'] ? keyText(params, 'branch') : '*', name);

/** Netlify fails a build whose repository or output contains a secret's value, so `sensitive: true` skips ordinary settings. */
const isConfidential = (value: Value): boolean =>
  value.kind === 'unresolved' || (value.kind !== 'keep' && value.sensitive);

export function plannedIn(params: ResolvedParams): (Slot & PlannedVariable)[] {
  const secrets = sensitiveNames(params, isConfidential);
  return manyValues(params, 'values').map(([name, value]) => ({
    ...slotOf(params, name),
    path: `values.${name}`,
    value,
    secret: secrets.has(name),
  }));
}

export function adopt(keys: readonly string[]): AdoptedLine[] {
  const slots = keys.map(parseKey).filter(({ name }) => variableName.safeParse(name).success);
  return [...Map.groupBy(slots, ({ context, branch }) => slotAt(context, branch, '').key)].map(([prefix, group]) => {
    const { context, branch } = parseKey(prefix);
    return {
      id: `netlify-${context}`,
      params: { context, ...(context === 'branch' && { branch }), values: keepAll(group) },
      keys: group.map(({ key }) => key),
    };
  });
}
