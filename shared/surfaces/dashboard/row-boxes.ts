import { answeredKey, type BoxMarker } from '../../dashboard/box.ts';
import { boxMarker } from '../../dashboard/marker.ts';
import { type Row, stateOf } from '../../dashboard/row.ts';
import { code } from '../escape.ts';
import { count } from '../words.ts';
import type { DashboardFacts } from './facts.ts';

/** A row has no checkboxes while it is deploying, because its changes are about to become stale. */
export function boxesOf(row: Row, facts: DashboardFacts): string[] {
  if (stateOf(row) === 'deploying') return [];
  const { plan, environment, line, pending, drift } = row;
  const names = { plan, environment, ...(line === undefined ? {} : { line }) };
  const isStack = line !== undefined;
  return [
    ...(pending?.digest === undefined
      ? []
      : [boxLine({ box: 'apply', ...names, run: pending.run, digest: pending.digest }, `${applyText(pending)}${isStack ? ofStack(drift) : ''}`, facts)]),
    ...(drift?.digest === undefined
      ? []
      : [boxLine({ box: 'repair', ...names, run: drift.run, digest: drift.digest }, repairText(drift.counts, isStack), facts)]),
  ];
}

/** Only the marker is parsed back, so the visible text can change freely. */
export function boxLine(box: Omit<BoxMarker, 'no'>, text: string, { answered, ticked }: Pick<DashboardFacts, 'answered' | 'ticked'>): string {
  const marker = boxMarker({ ...box, no: answered.get(answeredKey(box)) ?? 0 });
  const tick = ticked.get(marker);
  const by = tick?.by === undefined ? '' : ` · requested by ${code(tick.by)}`;
  return `- [${tick ? 'x' : ' '}] ${text}${by} ${marker}\n`;
}

const sum = (counts: Readonly<Record<string, number | undefined>>): number => Object.values(counts).reduce<number>((all, one) => all + (one ?? 0), 0);

/** Puts destructive changes in the label, because the list below may be collapsed or omitted. */
function applyText({ counts, changes }: NonNullable<Row['pending']>): string {
  const { delete: deleted = 0, replace: replaced = 0 } = counts;
  const over = changes.filter(({ drifted }) => drifted !== undefined && drifted !== 'gone').length;
  const told = [
    ...(deleted === 0 ? [] : [`deletes ${deleted}`]),
    ...(replaced === 0 ? [] : [`replaces ${replaced}`]),
    ...(over === 0 ? [] : [`overwrites ${count(over, 'outside change')}`]),
  ];
  return `**Apply** ${count(sum(counts), 'pending change')}${told.length === 0 ? '' : `: ${told.join(', ')}`}`;
}

/** Calls out missing resources, because they are recreated without their data. */
function repairText(counts: NonNullable<Row['drift']>['counts'], isStack: boolean): string {
  const anew = counts.gone === undefined || counts.gone === 0 ? '' : `: recreates ${count(counts.gone, 'missing resource')}`;
  return `**Repair** ${count(sum(counts), 'drifted resource')}${isStack ? ' in the stack' : ' only'}${anew}`;
}

/** A tool applies its whole plan, so applying a stack also repairs its drift. */
const ofStack = (drift: Row['drift']): string => ` · applies the whole stack${drift ? ` and repairs ${count(sum(drift.counts), 'drifted resource')}` : ''}`;
