import { inferLikeness, namesResource, targetVariables } from './same-target.ts';

/**
 * For a line without `target`: infers what its `destroy` removes from the command, its scripts and its values. Released
 * plans rely on this, so it stays as it is. Do not add patterns here: a user can always declare `target`.
 */
export const inferred = {
  /** Whether another command provides what the teardown removes. */
  likeness: inferLikeness,
  /** Whether a resource, action or stack does. These never have a `target`. */
  namesResource,
  /** The variables whose values may name it. */
  variables: targetVariables,
};
