import type { Params } from '../../shared/model/config/plan.ts';

export const secrets = { 'env://SECRET': 'not-a-real-secret' };

/** A secret and a plain variable whose names belong to one trial. */
export function variablesFor(name: string): Params {
  const prefix = name.replaceAll('-', '_').toUpperCase();
  return { [`${prefix}_SECRET`]: { secret: 'env://SECRET' }, [`${prefix}_LEVEL`]: 3 };
}
