/** The rows of an environment's status, which the terminal, the dashboard and the console lay out. */

import { type Step } from '../../errors/advice.ts';
import { definedFields } from '../../json/defined-fields.ts';
import {
  type EnvironmentStatus,
  type FormerPlan,
  type NextRun,
  waitKinds,
} from '../../model/run/environment-status.ts';
import { plain } from './escape.ts';
import { count } from './labels.ts';

export interface StatusRow {
  readonly label: string;
  readonly kind: 'released' | 'none' | 'running' | 'waiting' | 'stopped';
  readonly commit?: string;
  readonly run?: string;
  readonly digest?: string;
  /** Plain text. Escape it for Markdown. */
  readonly text: string;
  /** Shows the details. */
  readonly details?: Step;
}

const maxTextLength = 600;

export function statusRows({
  current,
  former,
  partial,
  holds,
  releaseHolds = [],
  next,
}: EnvironmentStatus): StatusRow[] {
  const released = current.state === 'released' ? current.commit : undefined;
  const label = former ? 'Last' : 'Current';
  const rows: StatusRow[] = [
    ...(former ? [formerRow(former)] : []),
    current.state === 'released'
      ? { label, kind: 'released', commit: current.commit, run: current.run, text: current.text }
      : { label, kind: current.state === 'unknown' ? 'stopped' : 'none', text: current.text },
    ...partial.map(({ commit, run, text }): StatusRow => ({ label: 'Since then', kind: 'waiting', commit, run, text })),
    ...holds.map(({ reason, text }): StatusRow => ({ label: 'Held', kind: waitKinds[reason], text })),
    ...releaseHolds.map(
      ({ commit, run, live, text }): StatusRow => ({
        label: 'Blocked',
        kind: 'stopped',
        ...definedFields({ commit: live || commit === released ? undefined : commit, run }),
        text,
      }),
    ),
    ...next.map(rowOfRun),
  ];
  return rows.map((row) => ({ ...row, text: plain(row.text, maxTextLength) }));
}

function formerRow({ resources, renamedTo }: FormerPlan): StatusRow {
  const managed = count(resources, 'resource');
  return renamedTo === undefined
    ? { label: 'Removed', kind: 'stopped', text: `The plan is no longer released, but still manages ${managed}.` }
    : {
        label: 'Renamed',
        kind: 'none',
        text: `The plan is now ${renamedTo}, whose next apply takes over its ${managed}.`,
      };
}

function rowOfRun({ label, commit, run, digest, waits, newer }: NextRun): StatusRow {
  const kinds = waits.map(({ reason }) => waitKinds[reason]);
  const kind = kinds.includes('stopped') ? 'stopped' : kinds.includes('waiting') ? 'waiting' : 'running';
  const row = {
    label,
    kind,
    commit,
    ...definedFields({ run }),
    text: [...waits, ...(newer ? [newer] : [])].map(({ text }) => text).join(' '),
  } as const;
  if (digest !== undefined) return { ...row, digest, details: { verb: 'show', digest } };
  return kind === 'stopped' && run ? { ...row, details: { verb: 'receipt', run } } : row;
}

/** For example `production (after staging)`. Names the plan if `all` has several. */
export function statusTitle(status: EnvironmentStatus, all: readonly EnvironmentStatus[]): string {
  const { plan, environment, after } = status;
  const name = all.some((other) => other.plan !== plan) ? `${plan} in ${environment}` : environment;
  return plain(after === undefined ? name : `${name} (after ${after})`);
}
