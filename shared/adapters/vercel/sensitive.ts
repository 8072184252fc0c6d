import { z } from 'zod';
import type { Params } from '../../model/config/plan.ts';
import { invalid } from '../../plan/params/param.ts';
import { marksAny } from '../params/sensitive.ts';

export const sensitiveParam = z
  .union([z.boolean(), z.array(z.string())])
  .optional()
  .describe(
    'Variables to store as `sensitive` (unreadable in Vercel): `true` for all, or a list of names. Others, and public ones such as `NEXT_PUBLIC_*`, are stored as `encrypted`.',
  );

/** @throws LockkeeperError PARAM_INVALID for a name that the line does not write, and for target development. */
export function checkSensitive(params: Params, target: string): void {
  if (marksAny(params) && target === 'development')
    throw invalid('Vercel has no sensitive variables for target development. Remove `sensitive`.');
}
