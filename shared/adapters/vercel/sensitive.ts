import { z } from 'zod';
import type { Params } from '../../model/config/plan.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { leaves } from '../../plan/resolve.ts';
import { invalid, manyValues } from '../params/param.ts';

export const sensitiveParam = z
  .union([z.boolean(), z.array(z.string())])
  .optional()
  .describe('Variables to store as `sensitive` (unreadable in Vercel): `true` for all, or a list of names. Others are stored as `encrypted`.');

/** @throws LockkeeperError PARAM_INVALID for a name that the line does not write, and for target development. */
export function checkSensitive({ sensitive = false, values = {} }: Params, target: string): void {
  const names: readonly unknown[] = Array.isArray(sensitive) ? sensitive : [];
  const unknown = names.find((name) => !Object.hasOwn(values as Params, String(name)));
  if (unknown !== undefined) throw invalid(`\`sensitive\` names ${String(unknown)}, which is not under \`values\`.`);
  if (target === 'development' && (sensitive === true || names.length > 0))
    throw invalid('Vercel has no sensitive variables for target development. Remove `sensitive`.');
}

/** The names that the line stores as `sensitive`. */
export function sensitiveNames(params: ResolvedParams): ReadonlySet<string> {
  const given = leaves({ sensitive: params['sensitive'] ?? [] }).flatMap(({ value }) => (value.kind === 'known' ? [value.value] : []));
  return new Set(manyValues(params, 'values').flatMap(([name]) => (given.includes(true) || given.includes(name) ? [name] : [])));
}

/** `sensitive: true` also covers ordinary settings, which approvers need to see. Only a listed name marks its value as a secret. */
export const hiddenParams = ({ sensitive }: Params): string[] => (Array.isArray(sensitive) ? sensitive.map((name) => `values.${name}`) : []);
