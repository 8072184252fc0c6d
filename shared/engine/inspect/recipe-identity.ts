import type { Problem } from '../../errors/error.ts';
import { isOrphan } from '../../model/ledger/entry.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import type { EvaluatedResource, InspectContext } from './ownership/context.ts';

/** Refuses a line that refers to a different resource because its recipe was edited. The plan file, which reviewers see, would not show that. */
export function reidentifiedByRecipe(
  { line: { spec }, ledger }: InspectContext,
  [resource]: readonly EvaluatedResource[],
): Problem | undefined {
  const { recipe, id } = spec;
  if (!recipe || !resource) return undefined;
  const before = ledger?.entries.find(
    (entry) =>
      !isOrphan(entry) &&
      entry.recipe?.name === recipe.name &&
      entry.recipe.locator !== recipe.locator &&
      identityHash(entry) !== identityHash(resource.identity),
  );
  if (!before) return undefined;
  const [from, to] = [before, resource.identity].map(
    ({ account, key }) => `${key} at ${Object.values(account).join(' ')}`,
  );
  return {
    code: 'PARAM_INVALID',
    message: `The recipe ${recipe.name} has changed: line ${id} manages ${from}, but would now refer to ${to}.`,
    hint: 'Revert the change to the recipe. To switch resources instead, give the line a new id; the old resource becomes an orphan.',
    details: { line: id, recipe: recipe.name },
  };
}
