import { isImagePath, isReplicasPath } from '../../model/iac/workload-paths.ts';
import type { DriftItem, DriftKind } from '../../model/ledger/drift.ts';
import type { ShownChange, ShownField } from '../../model/op/resource.ts';
import { stayNote } from '../../model/run/purpose/rollback.ts';
import type { LineReport, LineStatus, RunReport, RunStatus } from '../../model/run/report.ts';

export { formatUtc } from '../../time/timestamps.ts';

/** How one status of a line is shown: `glyph` in Markdown, `symbol` in a terminal, `word` in both. */
export interface StatusStyle {
  readonly glyph: string;
  readonly symbol: '+' | '~' | '=' | '?' | '-' | '!';
  readonly word: string;
  /** `bad`: needs attention. `open`: unfinished. `done`: a change. `same`: no change. */
  readonly tone: 'bad' | 'open' | 'done' | 'same';
}

export const statusStyles: Readonly<Record<LineStatus, StatusStyle>> = {
  create: { glyph: '➕', symbol: '+', word: 'create', tone: 'done' },
  update: { glyph: '✏️', symbol: '~', word: 'update', tone: 'done' },
  delete: { glyph: '🗑️', symbol: '-', word: 'delete', tone: 'done' },
  adopt: { glyph: '🫱', symbol: '~', word: 'adopt', tone: 'done' },
  unchanged: { glyph: '▫️', symbol: '=', word: 'unchanged', tone: 'same' },
  pending: { glyph: '⏳', symbol: '?', word: 'pending', tone: 'open' },
  todo: { glyph: '✋', symbol: '?', word: 'to confirm', tone: 'open' },
  run: { glyph: '▶️', symbol: '+', word: 'run', tone: 'done' },
  blocked: { glyph: '⛔', symbol: '!', word: 'blocked', tone: 'bad' },
  error: { glyph: '❌', symbol: '!', word: 'error', tone: 'bad' },
  applied: { glyph: '✅', symbol: '+', word: 'applied', tone: 'done' },
  waiting: { glyph: '⏳', symbol: '?', word: 'waiting', tone: 'open' },
  failed: { glyph: '❌', symbol: '!', word: 'failed', tone: 'bad' },
  rolled_back: { glyph: '↩️', symbol: '-', word: 'rolled back', tone: 'done' },
  rollback_failed: { glyph: '❌', symbol: '!', word: 'rollback failed', tone: 'bad' },
  skipped: { glyph: '⏭️', symbol: '?', word: 'skipped', tone: 'open' },
  destroyed: { glyph: '🗑️', symbol: '-', word: 'removed', tone: 'done' },
  destroy_failed: { glyph: '❌', symbol: '!', word: 'removal failed', tone: 'bad' },
};

/** Whether a removal deleted any of the line's resources, rather than only forgetting them. */
export const deletedResources = ({ status, notes }: LineReport): boolean =>
  status === 'destroyed' && notes?.['destroyed'] !== undefined;

const plannedStatuses: ReadonlySet<LineStatus> = new Set(['create', 'update', 'delete', 'adopt', 'run', 'todo']);

const unsuccessfulStatuses: ReadonlySet<RunStatus> = new Set([
  'failed',
  'rejected',
  'expired',
  'cancelled',
  'superseded',
  'stale',
  'fenced-out',
]);

/** A line's display status. Distinguishes forgotten from removed, applied in an earlier round from unchanged, and planned but never applied from applied. */
export function lineStyle(
  line: LineReport,
  run?: Pick<RunReport, 'kind' | 'status' | 'restores' | 'movesTo'> & Partial<Pick<RunReport, 'notUndone'>>,
): StatusStyle {
  const style = statusStyles[line.status];
  if (line.status === 'destroyed' && run?.movesTo !== undefined)
    return { ...style, glyph: '➡️', symbol: '~', word: 'moved' };
  if (line.status === 'destroyed' && line.notes?.['restored'] !== undefined)
    return { ...statusStyles.rolled_back, symbol: '~', word: 'restored' };
  if (line.status === 'destroyed' && !deletedResources(line) && run?.restores) return statusStyles.unchanged;
  if (line.status === 'destroyed' && !deletedResources(line)) return { ...style, glyph: '▫️', word: 'forgotten' };
  if (line.status === 'rolled_back' && line.changes.some(({ label }) => run?.notUndone?.includes(label)))
    return { ...style, word: 'rolled back in part' };
  if (line.status === 'applied') return { ...style, symbol: appliedSymbol(line) };
  if (line.notes?.[stayNote] !== undefined) return { ...style, word: 'left out' };
  if (line.status === 'unchanged' && line.earlier) return { ...statusStyles.applied, word: 'already applied' };
  if (run && run.kind !== 'plan' && unsuccessfulStatuses.has(run.status) && plannedStatuses.has(line.status))
    return { glyph: '▫️', symbol: '=', word: `not applied (${style.word})`, tone: 'same' };
  return style;
}

/** `+` if the line only created resources, `-` if it only deleted some, otherwise `~`. */
function appliedSymbol({ changes }: LineReport): StatusStyle['symbol'] {
  const [kind = 'create', ...others] = new Set(
    changes.map((change) => (change.replaces ? 'update' : change.kind)).filter((one) => one !== 'unchanged'),
  );
  return others.length > 0 ? '~' : statusStyles[kind].symbol;
}

/** A line's recipe or op, and a field's parameter or path: the names that the plan file uses. */
export function lineType({ adapter, op, recipe, provider = {} }: LineReport): string {
  const keys = Object.entries(provider).map(([key, value]) => `${key}: ${value}`);
  return `${recipe ?? `${adapter}.${op}`}${keys.length === 0 ? '' : ` (${keys.sort().join(', ')})`}`;
}
export const fieldName = ({ path, param }: ShownField): string => param ?? path;

export const isReplaced = ({ changes }: Pick<LineReport, 'changes'>): boolean =>
  changes.some(({ replaces }) => replaces === true);

/** Terraform's symbols for the two orders of a replacement. */
export const replaceSymbol = ({ createsFirst }: Pick<ShownChange, 'createsFirst'>): string =>
  createsFirst ? '+/-' : '-/+';

/** The note after an attribute that is the reason for a replacement. */
export const forcesText = (field: ShownField | undefined): string =>
  field?.forcesReplacement ? ' # forces replacement' : '';

/** A Kubernetes image or replica count with a visible value. */
export const isWorkloadField = ({ path, before, after }: ShownField): boolean =>
  (isImagePath(path) || isReplicasPath(path)) && [before, after].some(({ state }) => state === 'literal');

/** For channels with room for a few attributes: the reasons for a replacement, images and replicas come first, computed values last. */
export function byRelevance(fields: readonly ShownField[]): ShownField[] {
  const rank = ({ forcesReplacement, after }: ShownField): number =>
    forcesReplacement ? 0 : after.state !== 'unshown' ? 1 : after.unknown ? 3 : 2;
  return fields.toSorted(
    (one, other) => rank(one) - rank(other) || Number(isWorkloadField(other)) - Number(isWorkloadField(one)),
  );
}

export const changeLabel = ({ kind, adopts, as }: Pick<ShownChange, 'kind' | 'adopts' | 'as'>): string =>
  adopts ? 'adopt' : as ? stateChangeLabels[as] : kind;

/** Operations that change only a tool's state, not the resource. */
const stateChangeLabels: Readonly<Record<NonNullable<ShownChange['as']>, string>> = {
  run: 'run',
  import: 'import',
  forget: 'forget (not delete)',
  move: 'move',
};

export const driftLabels: Readonly<Record<DriftKind, string>> = {
  unmanaged: 'unmanaged',
  changed: 'changed outside Lockkeeper',
  missing: 'missing',
  orphan: 'no longer in the plan',
};

/** Returns the message without its final period if it already names the resource. Otherwise returns undefined. */
export function standaloneDriftMessage({ resource, message }: DriftItem): string | undefined {
  return message.includes(resource.label ?? resource.key) ? message.replace(/\.$/, '') : undefined;
}

/** Adds a period unless the message already ends with punctuation. */
export const sentence = (message: string): string => (/[.!?…:]$/.test(message) ? message : `${message}.`);

/** `2 lines`, `1 line`. */
export const count = (n: number, one: string, many = `${one}s`): string => `${n} ${n === 1 ? one : many}`;
