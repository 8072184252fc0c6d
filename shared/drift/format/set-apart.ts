import type { Attribute, DriftFields, SetApart } from './record.ts';

export type ComparedRecord = Pick<
  DriftFields,
  'address' | 'status' | 'unobserved' | 'attributes' | 'attributesUnobserved' | 'setApart'
>;

const setApartLabels: Readonly<Record<SetApart['reason'] | 'configuration', string>> = {
  sibling: 'managed by another resource',
  removed: 'removed and not declared',
  'filled-in': 'filled in by the refresh',
  reformatted: 'only reformatted',
  computed: 'maintained by the service',
  default: 'undeclared but the service’s default',
  ignored: 'listed in drift.ignore',
  configuration: 'ignored by the configuration',
};

export const isIgnoredByConfiguration = ({ by }: SetApart): boolean => by === 'configuration';

/** Another writer's fields may hold anything. */
export const knownFieldsOf = (one: SetApart): SetApart => ({
  path: one.path,
  reason: one.reason,
  ...(isIgnoredByConfiguration(one) && { by: 'configuration' }),
});

/** One text per reason, such as `only reformatted: policy`. */
export function setApartTexts({ attributes = [], setApart = [] }: ComparedRecord): string[] {
  const drifted = new Set(attributes.map(topLevelOf));
  const nameOf = ({ path }: SetApart): string => (drifted.has(path) ? `other parts of ${path}` : path);
  return [...Map.groupBy(setApart, (one) => (isIgnoredByConfiguration(one) ? 'configuration' : one.reason))].map(
    ([reason, all]) => `${setApartLabels[reason]}: ${all.map(nameOf).join(', ')}`,
  );
}

const topLevelOf = ({ path }: Attribute): string => path.replace(/[.[].*/s, '');

/** Moves the chosen parts from `attributes` to `setApart`. A record with no other attribute is then in sync. */
export const setPartsApart = <T extends ComparedRecord>(
  record: T,
  reason: SetApart['reason'],
  isChosen: (part: string) => boolean,
): T => setAttributesApart(record, reason, ({ part }) => part !== undefined && isChosen(part));

/** The same for any attribute. */
export function setAttributesApart<T extends ComparedRecord>(
  record: T,
  reason: SetApart['reason'],
  isChosen: (attribute: Attribute) => boolean,
): T {
  const { attributes = [], setApart = [], ...rest } = record;
  const [chosen, left] = [attributes.filter(isChosen), attributes.filter((one) => !isChosen(one))];
  if (chosen.length === 0) return record;
  const paths = new Set(chosen.map((one) => (one.part === undefined ? one.path : topLevelOf(one))));
  const others = setApart.filter((one) => one.reason !== reason || !paths.has(one.path));
  const changed: Pick<ComparedRecord, 'address' | 'status' | 'attributes' | 'setApart'> = {
    ...rest,
    ...(left.length > 0 ? { attributes: left } : { status: 'in-sync' }),
    setApart: [...others, ...[...paths].map((path) => ({ path, reason }))],
  };
  // The other fields of `T` are in `rest`.
  return changed as T;
}
