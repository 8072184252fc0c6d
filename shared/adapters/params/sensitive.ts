/** The `sensitive` parameter, which selects the `values` that a host should store unreadably. */
import type { Problem } from '../../errors/error.ts';
import type { Params, Scalar } from '../../model/config/plan.ts';
import type { ResolvedParams, Value } from '../../model/op/value.ts';
import { invalid, manyValues } from '../../plan/params/param.ts';
import { leaves } from '../../plan/resolve.ts';

/**
 * Whether `sensitive` is `true` or names a variable.
 * @throws LockkeeperError PARAM_INVALID for a name that the line does not write.
 */
export function marksAny({ sensitive = false, values = {} }: Params): boolean {
  const names: readonly unknown[] = Array.isArray(sensitive) ? sensitive : [];
  const unknown = names.find((name) => !Object.hasOwn(values as Params, String(name)));
  if (unknown !== undefined) throw invalid(`\`sensitive\` names ${String(unknown)}, which is not under \`values\`.`);
  return sensitive === true || names.length > 0;
}

const publicPrefix = /^((NEXT_|NUXT_|EXPO_)?PUBLIC|(VUE|REACT|NG)_APP|GATSBY|GRIDSOME|STORYBOOK|VITE|REDWOOD_ENV)_/i;

/** Frameworks send such a variable to browsers, so Vercel refuses to make it sensitive (V26). */
export const isPublicName = (name: string): boolean => publicPrefix.test(name);

/** Warns about variables that `sensitive` lists by name but cannot keep secret. */
export function exposureWarnings(params: ResolvedParams, host: string): Problem[] {
  const listed = sensitiveEntries(params);
  return manyValues(params, 'values').flatMap(([name, value]): Problem[] => {
    if (!listed.includes(name)) return [];
    if (isPublicName(name)) {
      const message = `${host} variable ${name} has a public prefix, so browsers can read it and it cannot be sensitive.`;
      return [{ code: 'SECRET_READABLE', message, hint: 'Remove the prefix, or remove the name from `sensitive`.' }];
    }
    if (value.kind !== 'known' || value.ref !== undefined) return [];
    const message = `\`values.${name}\` is a literal, which anyone who can read the plan file can see.`;
    const hint = 'Write `{ secret: env://NAME }`, or remove the name from `sensitive`.';
    return [{ code: 'SECRET_READABLE', message, hint }];
  });
}

const sensitiveEntries = (params: ResolvedParams): Scalar[] =>
  leaves({ sensitive: params['sensitive'] ?? [] }).flatMap(({ value }) =>
    value.kind === 'known' ? [value.value] : [],
  );

/** The names that the line stores as `sensitive`. @param isCovered selects the values that `sensitive: true` applies to. */
export function sensitiveNames(
  params: ResolvedParams,
  isCovered: (value: Value) => boolean = () => true,
): ReadonlySet<string> {
  const given = sensitiveEntries(params);
  const marked = manyValues(params, 'values').filter(
    ([name, value]) => given.includes(name) || (given.includes(true) && isCovered(value)),
  );
  return new Set(marked.map(([name]) => name).filter((name) => !isPublicName(name)));
}

/** `sensitive: true` also covers ordinary settings, which approvers need to see. Only a listed name marks its value as a secret. */
export const hiddenParams = ({ sensitive }: Params): string[] =>
  Array.isArray(sensitive) ? sensitive.map((name) => `values.${name}`) : [];
