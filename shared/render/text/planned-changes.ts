/** Classifies planned changes, so that every renderer shows the same counts. */

import { defaultToolOf } from '../../iac/stack-tools.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import type { LineReport, RunReport } from '../../model/run/report.ts';
import { countOf, equalChanges, type Grouped, groupEqual, isOutput } from './group-changes.ts';
import { isWorkloadField } from './labels.ts';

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
  /** Set if the entry stands for this many equal changes. */
  readonly count?: number;
  /** The label is an address in one of several stacks, so it needs the line to identify a resource. */
  readonly needsLine?: true;
}

/** All changes in a report, most destructive first. */
export function plannedChanges({ lines }: Pick<RunReport, 'lines'>): PlannedChange[] {
  return lines
    .flatMap((line) => changesAmong(lines, line))
    .toSorted((one, other) => changeTypes.indexOf(one.type) - changeTypes.indexOf(other.type));
}

/** The changes of one of a report's lines. */
export function changesAmong(lines: readonly LineReport[], line: LineReport): PlannedChange[] {
  const isStack = ({ adapter }: LineReport): boolean => defaultToolOf(adapter) !== undefined;
  const needsLine = isStack(line) && lines.some((other) => other.id !== line.id && isStack(other));
  return lineChanges(line).map((change) => (needsLine ? { ...change, needsLine } : change));
}

/** A line's changes for display. Those of a wide stack are grouped. */
export function groupedChanges({ adapter, changes }: LineReport): Grouped<ShownChange>[] {
  const changed = changes.filter(({ kind }) => kind !== 'unchanged');
  return defaultToolOf(adapter) === undefined ? changed : groupEqual(changed, equalChanges);
}

export const withGroupedChanges = (line: LineReport): LineReport => ({ ...line, changes: groupedChanges(line) });

/** Like {@link plannedChanges}, with wide stacks grouped, and images and replicas first within each type. Counts stay the same. */
export const listedChanges = ({ lines }: Pick<RunReport, 'lines'>): PlannedChange[] =>
  plannedChanges({ lines: lines.map(withGroupedChanges) }).toSorted(
    (one, other) =>
      changeTypes.indexOf(one.type) - changeTypes.indexOf(other.type) ||
      Number(showsWorkload(other)) - Number(showsWorkload(one)),
  );

/** A deleted workload must not displace a deleted volume. */
const showsWorkload = ({ type, fields }: PlannedChange): boolean =>
  !isDestructive(type) && fields.some(isWorkloadField);

/** A stack's outputs change with its resources, so they count only if nothing else does. */
function withoutOutputs(planned: readonly PlannedChange[]): readonly PlannedChange[] {
  const resources = planned.filter((change) => !isOutput(change));
  return resources.length > 0 ? resources : planned;
}

/** Omits types with a count of zero. */
export function countByChangeType(planned: readonly PlannedChange[]): [ChangeType, number][] {
  return changeTypes
    .map((type): [ChangeType, number] => [type, countOf(withoutOutputs(planned).filter((one) => one.type === type))])
    .filter(([, n]) => n > 0);
}

export const isDestructive = (type: ChangeType): boolean => type === 'delete' || type === 'replace';

export function lineChanges(line: LineReport): PlannedChange[] {
  const changes = line.changes
    .filter(({ kind }) => kind !== 'unchanged')
    .map((change: Grouped<ShownChange>) => ({
      type: changeTypeOf(change),
      line: line.id,
      label: change.label,
      fields: change.fields,
      ...(change.count === undefined ? {} : { count: change.count }),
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

/** Counts the entries that a shortened list leaves out, as in `12 more (delete 2, update 10)`. */
export function omittedChanges(line: LineReport, changes: readonly Grouped<ShownChange>[]): string {
  const counts = countByChangeType(lineChanges({ ...line, changes }));
  return `${countOf(changes)} more (${counts.map(([type, n]) => `${type} ${n}`).join(', ')})`;
}
