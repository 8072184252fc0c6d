/** The part of a forecast that a decision is bound to. Row estimates, times and run ids change by themselves, so it has none. */

import { canonicalJson } from '../../json/canonical-json.ts';
import { compareTexts } from '../../text/compare.ts';
import { isLoss, type SchemaChange } from './difference.ts';
import type { MigrationList, SchemaForecast } from './forecast.ts';

type Loss = Pick<SchemaChange, 'is' | 'kind' | 'name'>;

/** Empty if the pending migrations were all seen to lose nothing. */
export interface SchemaRisks {
  /** Sorted. */
  readonly losses?: readonly Loss[];
  /** How many more losses the differences leave out. */
  readonly omitted?: number;
  /** Not set for those whose evidence comes later. */
  readonly unrehearsed?: MigrationList;
}

export function risksOf({ evidence, unrehearsed }: SchemaForecast = { evidence: [] }): SchemaRisks {
  const all = evidence.flatMap(({ difference }) => difference.changes.filter(isLoss));
  const distinct = new Map(all.map(({ is, kind, name }) => [`${name} ${kind} ${is}`, { is, kind, name }]));
  const losses = [...distinct].sort(([a], [b]) => compareTexts(a, b)).map(([, loss]) => loss);
  const omitted = evidence.reduce((sum, { difference }) => sum + (difference.omitted?.losses ?? 0), 0);
  const open = unrehearsed && !unrehearsed.comesLater && { paths: unrehearsed.paths, total: unrehearsed.total };
  return { ...(losses.length > 0 && { losses }), ...(omitted > 0 && { omitted }), ...(open && { unrehearsed: open }) };
}

export const hasRisks = (risks: SchemaRisks | undefined): risks is SchemaRisks => Object.keys(risks ?? {}).length > 0;

/** Whether `fresh` has a loss or an unrehearsed migration that `known` lacks. */
export function hasNewRisks(known: SchemaRisks = {}, fresh: SchemaRisks = {}): boolean {
  const losses = new Set(known.losses?.map((loss) => canonicalJson(loss)));
  // mutation-point: risks.new-loss
  if (fresh.losses?.some((loss) => !losses.has(canonicalJson(loss)))) return true;
  if ((fresh.omitted ?? 0) > (known.omitted ?? 0)) return true;
  const [before, now] = [known.unrehearsed, fresh.unrehearsed];
  if (!before || !now) return now !== undefined;
  // A total of 0 stands for migrations that cannot be listed.
  const isWider = before.total > 0 && (now.total === 0 || now.total > before.total);
  return isWider || (before.total > 0 && now.paths.some((path) => !before.paths.includes(path)));
}
