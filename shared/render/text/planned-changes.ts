/** Classifies planned changes, so that every renderer shows the same counts. */
import type { ShownChange } from '../../model/op/resource.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';

/** In display order, most destructive first. */
export const changeTypes = [
  'delete',
  'replace',
  'forget',
  'adopt',
  'import',
  'update',
  'move',
  'create',
  'run',
  'todo',
] as const;
export type ChangeType = (typeof changeTypes)[number];

export interface PlannedChange {
  readonly type: ChangeType;
  readonly line: string;
  readonly label: string;
  readonly fields: ShownChange['fields'];
  readonly createsFirst?: true;
}

/** All changes in a report, most destructive first. */
export function plannedChanges({ lines }: Pick<RunReport, 'lines'>): PlannedChange[] {
  return lines
    .flatMap((line) => lineChanges(line))
    .toSorted((one, other) => changeTypes.indexOf(one.type) - changeTypes.indexOf(other.type));
}

/** Omits types with a count of zero. */
export function countByChangeType(planned: readonly PlannedChange[]): [ChangeType, number][] {
  return changeTypes
    .map((type): [ChangeType, number] => [type, planned.filter((one) => one.type === type).length])
    .filter(([, n]) => n > 0);
}

export const isDestructive = (type: ChangeType): boolean => type === 'delete' || type === 'replace';

export function lineChanges(line: LineReport): PlannedChange[] {
  const changes = line.changes
    .filter(({ kind }) => kind !== 'unchanged')
    .map((change) => ({
      type: changeTypeOf(change),
      line: line.id,
      label: change.label,
      fields: change.fields,
      ...(change.createsFirst ? { createsFirst: true as const } : {}),
    }));
  if (line.status !== 'todo' && line.status !== 'run') return changes;
  // An approver must see what a command runs.
  const commands = line.adapter === 'command' ? changes : [];
  if (line.status === 'run' && commands.length > 0) return commands;
  const label = line.manual?.title ?? `${line.adapter}.${line.op}`;
  return [{ type: line.status, line: line.id, label, fields: [] }, ...commands];
}

export function changeTypeOf({ kind, replaces, adopts, as }: ShownChange): ChangeType {
  if (kind === 'delete') return 'delete';
  if (replaces) return 'replace';
  if (adopts) return 'adopt';
  if (as) return as;
  return kind === 'create' ? 'create' : 'update';
}
