import { together } from '../../async/together.ts';
import { isRetryableError, LockkeeperError } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { type DriftItem, maxUnmanagedPerLine } from '../../model/ledger/drift.ts';
import type { Op } from '../../model/op/op.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { ApplyContext, InspectContext, Inspection } from './ownership/context.ts';
import { readOwnership } from './ownership/ownership.ts';

/** Per line: how many unmanaged resources to report, and how many candidates to check for an owner. */
const limits = { reported: maxUnmanagedPerLine, asked: 200 } as const;

/**
 * Lists resources near the line's own that it does not declare and no scope owns. They are only reported. A failed listing is ignored, but a
 * busy provider is retried because findings are part of the approval digest.
 */
export async function findUnmanaged(
  job: InspectContext,
  inspection: Pick<Inspection, 'resources'>,
): Promise<DriftItem[]> {
  const { op, params, call, line } = job;
  if (!op.list) return [];
  const wanted = new Set(inspection.resources.map((resource) => resource.change.key));
  try {
    const listed = (await op.list(params, call)).filter((resource) => !wanted.has(resource.key));
    const reported: DriftItem[] = [];
    const unasked = listed.slice(0, limits.asked);
    while (unasked.length > 0 && reported.length < limits.reported) {
      // Every other preview's resource is listed too, and asking in turn would cost round trips for each.
      const batch = unasked.splice(0, limits.reported - reported.length);
      const owned = await together(batch.map(({ key }) => isOwned(job, key)));
      for (const { key, id, label } of batch.filter((_, index) => !owned[index]))
        reported.push({
          kind: 'unmanaged',
          adapter: op.adapter,
          op: op.name,
          line: line.spec.id,
          resource: { key, id, label },
          message: 'It will not be changed.',
        });
    }
    return reported;
  } catch (error) {
    if (error instanceof LockkeeperError && !isRetryableError(error)) return [];
    throw error;
  }
}

/** Listing is skipped with less time left, so that it cannot make a finished job miss its deadline. */
const minTimeLeftMs = 30_000;

/**
 * Like {@link findUnmanaged}, but never fails or retries the finished line. Among lines with the same listing only the first fetches it, and
 * the report omits resources that other lines declare.
 */
export async function findUnmanagedAfterApply(
  job: ApplyContext,
  inspection: Pick<Inspection, 'resources'>,
): Promise<DriftItem[]> {
  const { line, op, guard } = job;
  if (!op.list || !line.spec.lists) return [];
  try {
    guard.beforeWrite(minTimeLeftMs);
  } catch {
    return [];
  }
  try {
    return await findUnmanaged(job, inspection);
  } catch (error) {
    if (error instanceof LockkeeperError) return [];
    throw error;
  }
}

/** Key shared by lines whose `list` calls return the same result. */
export function listCacheKey(
  { list, listParams }: Pick<Op, 'list' | 'listParams'>,
  { adapter, op, provider, params }: LineSpec,
): string | undefined {
  if (!list) return undefined;
  const listQuery =
    listParams === undefined ? params : Object.fromEntries(listParams.map((name) => [name, params[name] ?? null]));
  return canonicalJson([adapter, op, provider, listQuery]);
}

async function isOwned({ ports, scope, run, line, ledger, op, call }: InspectContext, key: string): Promise<boolean> {
  const query = { scope, run: run.id, line: line.spec.id, ledger, predecessor: run.settings.predecessor };
  const known = await readOwnership(ports, query, { adapter: op.adapter, account: call.identity, key });
  return known.entry !== undefined || known.owner.by === 'other';
}
