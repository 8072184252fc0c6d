import type { PreviewState } from '../../model/run/preview-state.ts';
import type { RunTarget } from '../../model/run/run.ts';
import { warningMs } from '../../policy/previews.ts';
import { absent, equal, type Item, type Key, type Table } from '../../ports/table.ts';
import { assertReadableItem, isNumber, isText } from '../../table/damaged.ts';
import { repositoryPartition } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';
import { LedgerConflict } from '../ledger/ledger-line.ts';

/** One plan of a pull request in one environment, at a commit. */
export type PreviewTarget = RunTarget & { readonly pullRequest: number };

/**
 * What was last decided about a preview, stored as `REPO#<id>` / `PREVIEW#<scope>#<environment>#<plan>` (P13). Only
 * scopes that the policy limits have one. Times are epoch ms.
 */
export interface PreviewRecord {
  readonly target: PreviewTarget;
  readonly preview: PreviewState;
  /** The run that decided. Absent for a preview from before the rules whose runs never finished. */
  readonly run?: string;
  /** The last push or retry. */
  readonly activeAt: number;
  /** The idle period from which the announced expiry was computed. */
  readonly idleMs?: number;
  readonly warned?: true;
  /** Fingerprint of the `label` and `drafts` that it last met, or that skipped it. */
  readonly rules?: string;
  /** Fingerprint of the `paths` that the commit was last compared with. */
  readonly paths?: string;
  /** Its resources were removed while the pull request was open. */
  readonly removed?: true;
}

export interface StoredPreview extends PreviewRecord {
  readonly version: string;
}

/** The fields of a run or target that a record keeps. */
export const previewTarget = (of: PreviewTarget): PreviewTarget => ({
  repository: of.repository,
  plan: { name: of.plan.name, path: of.plan.path },
  environment: of.environment,
  scope: of.scope,
  commit: of.commit,
  branch: of.branch,
  pullRequest: of.pullRequest,
});

const prefixOf = (...parts: string[]): string => `${['PREVIEW', ...parts.map(encodeURIComponent)].join('#')}#`;
const keyOf = ({ repository, scope, environment, plan }: RunTarget): Key => ({
  pk: repositoryPartition(repository.id),
  sk: `${prefixOf(scope, environment)}${encodeURIComponent(plan.name)}`,
});

/** A repository's records, or those of one scope, such as `pr-7`, or of one scope in one environment. */
export async function listPreviews(
  table: Table,
  repository: string,
  ...within: [scope?: string, environment?: string]
): Promise<StoredPreview[]> {
  const parts = within.filter((part) => part !== undefined);
  return (await table.query(repositoryPartition(repository), prefixOf(...parts))).map(recordOf);
}

function recordOf(item: Item): StoredPreview {
  const isValid = ({ version, activeAt, target, preview }: Item): boolean =>
    isText(version) && isNumber(activeAt) && target instanceof Object && preview instanceof Object;
  assertReadableItem(item, `Item ${item.pk} ${item.sk}`, 1, isValid);
  const { pk: _pk, sk: _sk, format: _format, writeId: _writeId, ...record } = item;
  return record as unknown as StoredPreview;
}

/** @throws LedgerConflict if the record has changed since `before` was read. */
export async function savePreview(
  writer: Writer,
  before: StoredPreview | undefined,
  record: PreviewRecord,
): Promise<void> {
  const unchanged = before ? equal('version', before.version) : absent;
  const change = (version: string) => ({ put: { ...record, format: 1, version } });
  const { won } = await write(writer, keyOf(record.target), change, unchanged);
  if (!won) throw new LedgerConflict('the state of the preview was changed concurrently');
}

/** Keeps a record that has changed since it was read. */
export async function forgetPreview(writer: Writer, { target, version }: StoredPreview): Promise<void> {
  await write(writer, keyOf(target), { delete: true }, equal('version', version));
}

/** When a preview expires. A date that is new to its users leaves time for the warning. */
export function expiryOf(known: PreviewRecord | undefined, activeAt: number, idleMs: number, now: number): string {
  const announced = known?.preview.state === 'active' ? known.preview.expiresAt : undefined;
  if (announced !== undefined && known?.activeAt === activeAt && known.idleMs === idleMs) return announced;
  return isoTime(Math.max(activeAt + idleMs, now + warningMs(idleMs)));
}

/** Whether the announced expiry has come, and still follows from the policy and the pull request's head. */
export function isIdle(known: PreviewRecord, commit: string, idleMs: number | undefined, now: number): boolean {
  const { preview, target } = known;
  if (preview.state !== 'active' || preview.expiresAt === undefined) return false;
  return (
    idleMs !== undefined && known.idleMs === idleMs && target.commit === commit && Date.parse(preview.expiresAt) <= now
  );
}
