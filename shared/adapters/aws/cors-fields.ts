/** Compares a line with its CORS rule. Lists are sets, and a parameter that the line omits keeps its live value. */
import type { FieldChange } from '../../model/op/resource.ts';
import { fieldHashes, type ResolvedParams, shownValueOf, type Value } from '../../model/op/value.ts';
import { invalidParam, keyText, known } from '../../plan/params/param.ts';
import { leaves } from '../../plan/resolve.ts';
import { stateDigest } from '../params/digest.ts';
import { type CorsRule, corsRule } from './bucket-cors.ts';

const elements = {
  origins: 'AllowedOrigin',
  methods: 'AllowedMethod',
  headers: 'AllowedHeader',
  expose_headers: 'ExposeHeader',
  max_age: 'MaxAgeSeconds',
} as const;

interface ManagedList {
  readonly param: string;
  readonly element: (typeof elements)[keyof typeof elements];
  readonly values: readonly Value[];
}

function managedLists(params: ResolvedParams): ManagedList[] {
  return Object.entries(elements).flatMap(([param, element]) => {
    const given = params[param];
    if (given === undefined) return [];
    const values = leaves({ given }).map(({ value }) => value);
    if (values.some(({ kind }) => kind === 'keep')) throw invalidParam(param, 'cannot contain `keep`.');
    return [{ param, element, values }];
  });
}

const asSet = (texts: readonly string[]): string => JSON.stringify([...new Set(texts)].sort());
const isKnown = ({ values }: ManagedList): boolean => values.every(({ kind }) => kind === 'known');
const textsOf = ({ param, values }: ManagedList): string[] => values.map((value) => known(value, param));

export const hashOf = (rule: CorsRule): string =>
  stateDigest(Object.fromEntries(Object.values(elements).map((element) => [element, asSet(rule[element])])));

/** The rule after an apply. All values must be known. */
export function plannedRule(params: ResolvedParams, live: CorsRule | undefined): CorsRule {
  const managed = managedLists(params).map((list) => [list.element, [...new Set(textsOf(list))]]);
  return corsRule.parse({ ...live, ID: keyText(params, 'name'), ...Object.fromEntries(managed) });
}

/** Undefined while a value is pending. */
export const plannedHash = (params: ResolvedParams, live: CorsRule | undefined): string | undefined =>
  managedLists(params).every(isKnown) ? hashOf(plannedRule(params, live)) : undefined;

/** One field for each item of a list that differs, so that an approval covers the known items beside a pending one. */
export function changedFields(params: ResolvedParams, live: CorsRule | undefined): FieldChange[] {
  return managedLists(params).flatMap((list) => {
    const { param, element, values } = list;
    const before = live?.[element] ?? [];
    if (isKnown(list) && asSet(textsOf(list)) === asSet(before)) return [];
    return Array.from({ length: Math.max(values.length, before.length) }, (_, index): FieldChange => {
      const [old, wanted] = [before[index], values[index]];
      return {
        path: param === 'max_age' ? param : `${param}.${index}`,
        before: { state: old === undefined ? 'absent' : 'sensitive' },
        after: wanted ? shownValueOf(wanted) : { state: 'absent' },
        ...fieldHashes(old, wanted),
      };
    }).filter(({ hashBefore, hashAfter }) => hashBefore === undefined || hashBefore !== hashAfter);
  });
}
