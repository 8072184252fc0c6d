import type { AdoptedLine } from '../../model/op/op.ts';

const prefix = 'branch:';

/** The resource key of a database branch. */
export const branchKey = (name: string): string => prefix + name;
export const branchNameIn = (key: string): string => key.slice(prefix.length);

export const adoptBranches = (keys: readonly string[]): AdoptedLine[] =>
  keys.map((key) => ({ id: `branch-${branchNameIn(key)}`, params: { name: branchNameIn(key) }, keys: [key] }));
