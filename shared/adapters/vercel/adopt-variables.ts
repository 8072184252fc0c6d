import type { Params } from '../../model/config/plan.ts';
import type { AdoptedLine } from '../../model/op/op.ts';
import { everyBranch, isTarget } from './target.ts';
import { keyOf, parseVariableKey, type VariableLocation } from './variable.ts';

/** Builds one line per target and branch, with every value set to `keep`. The branch is explicit so that the line means the same variables on any branch. */
export function adoptVariables(keys: readonly string[]): readonly AdoptedLine[] {
  const places = keys.flatMap((key) => parseVariableKey(key) ?? []);
  const groups = Map.groupBy(places, ({ target, branch }) => JSON.stringify([target, branch]));
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    return first ? [lineOf(first, group)] : [];
  });
}

function lineOf({ target, branch }: VariableLocation, group: readonly VariableLocation[]): AdoptedLine {
  const values: Params = Object.fromEntries(group.map(({ name }) => [name, { keep: true }]));
  return {
    id: branch === everyBranch ? `env-${target}` : `env-${target}-${branch}`,
    params: { [isTarget(target) ? 'target' : 'custom_environment']: target, ...(target === 'preview' ? { branch } : {}), values },
    keys: group.map(keyOf),
  };
}
