/** Classifies planned changes, so that every renderer shows the same counts. */
import type { ShownChange } from '../engine/op.ts';
import type { LineReport, RunReport } from '../run/report.ts';

/** In display order, most destructive first. */
export const deeds = ['delete', 'replace', 'forget', 'adopt', 'import', 'update', 'move', 'create', 'run', 'todo'] as const;
export type Deed = (typeof deeds)[number];

export interface PlannedDeed {
  readonly type: Deed;
  readonly line: string;
  readonly label: string;
  readonly fields: ShownChange['fields'];
  readonly createsFirst?: true;
}

/** All changes in a report, most destructive first. */
export function plannedDeeds({ lines }: Pick<RunReport, 'lines'>): PlannedDeed[] {
  return lines.flatMap((line) => deedsOf(line)).toSorted((one, other) => deeds.indexOf(one.type) - deeds.indexOf(other.type));
}

/** Omits types with a count of zero. */
export function deedCounts(planned: readonly PlannedDeed[]): [Deed, number][] {
  return deeds.map((type): [Deed, number] => [type, planned.filter((one) => one.type === type).length]).filter(([, n]) => n > 0);
}

export const isDestructive = (type: Deed): boolean => type === 'delete' || type === 'replace';

export function deedsOf(line: LineReport): PlannedDeed[] {
  if (line.status === 'todo' || line.status === 'run')
    return [{ type: line.status, line: line.id, label: line.manual?.title ?? `${line.adapter}.${line.op}`, fields: [] }];
  return line.changes
    .filter(({ kind }) => kind !== 'unchanged')
    .map((change) => ({
      type: deedOf(change),
      line: line.id,
      label: change.label,
      fields: change.fields,
      ...(change.createsFirst ? { createsFirst: true } : {}),
    }));
}

function deedOf({ kind, replaces, adopts, as }: ShownChange): Deed {
  if (kind === 'delete') return 'delete';
  if (replaces) return 'replace';
  if (adopts) return 'adopt';
  if (as) return as;
  return kind === 'create' ? 'create' : 'update';
}
