import type { Problem } from '../errors/error.ts';
import { canonicalJson } from '../json/canonical-json.ts';
import { resourceOf } from '../model/approval/differences.ts';
import { areEffectsApproved, type Effect } from '../model/approval/effect.ts';
import { findEffects, type LineEffects, normalizeWrites, type PlanDocument } from '../model/approval/plan-document.ts';
import type { RequestedChanges } from '../model/dashboard/requested-changes.ts';
import { isAppliedWhole } from '../model/run/lines/line-spec.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { dashboardRequestOf } from '../model/run/purpose/purpose.ts';
import type { Run } from '../model/run/run.ts';
import type { Ports } from '../runtime/ports.ts';
import { listed } from '../text/quoted.ts';

/** `stale`: the plan has changes that were not requested. `left`: some or all requested changes are no longer needed. */
export type RequestComparison = { readonly stale: Problem } | { readonly left?: Problem };

/** Line errors that mean the live state changed after the checkbox was shown. */
const staleCodes: ReadonlySet<string> = new Set(['ADOPT_REQUIRED', 'OWNED_BY_OTHER_SCOPE', 'DRIFT_CHANGED']);

/** Checks that a fresh plan contains only requested changes. Each line checks again just before its first write (P7). @throws LockkeeperError PLAN_CORRUPT. */
export async function compareWithRequested(
  ports: Pick<Ports, 'objects'>,
  dashboardRequest: RequestedChanges,
  { lines }: Pick<PlanDocument, 'lines'>,
): Promise<RequestComparison> {
  const fresh = normalizeWrites(lines);
  if (fresh.length === 0) return { left: { code: 'DRIFT_GONE', message: goneText } };
  const approved = new Map(
    (await findEffects(ports.objects, dashboardRequest.digest)).map(({ id, effects }) => [id, effects]),
  );
  const others = fresh.filter(({ id, effects }) => !isSubset(effects, approved.get(id) ?? []));
  if (others.length > 0) return { stale: stale(dashboardRequest, others) };
  const left = [...approved].flatMap(([id, effects]) =>
    skippedResources(id, effects, fresh.find((line) => line.id === id)?.effects ?? []),
  );
  return left.length === 0 ? {} : { left: skippedProblem(left, [...approved.values()].flat().length) };
}

const goneText = 'The requested changes are no longer needed. Nothing was applied.';

/** Names a line's requested resources that the fresh plan does not change. */
function skippedResources(id: string, approved: readonly Effect[], fresh: LineEffects[number]['effects']): string[] {
  // Compare counts first, because an address changes once its outputs are resolved.
  if (approved.length === fresh.length) return [];
  const now = new Set(fresh.map(({ address }) => address));
  return approved
    .filter(({ address, waitsFor }) => !now.has(address) && waitsFor.length === 0)
    .map(({ address }) => `${resourceOf({ address })} (line ${id})`);
}

function skippedProblem(left: readonly string[], all: number): Problem {
  const message = `Skipped ${left.length} of ${all} requested resources: ${listed(left, 'and', 10)}. The drift is already resolved, accepted or ignored by policy.`;
  return { code: 'DRIFT_GONE', message };
}

/** Returns TICK_STALE if lines were blocked only because the live state changed. Undefined for other failures. */
export function staleRequestProblem({ request }: Pick<Run, 'request'>, lines: readonly RunLine[]): Problem | undefined {
  const dashboardRequest = dashboardRequestOf({ request });
  if (dashboardRequest === undefined) return undefined;
  const stopped = lines.flatMap(({ spec, result }) =>
    result?.status === 'blocked' || result?.status === 'error'
      ? [{ id: spec.id, isWhole: isAppliedWhole(spec), result }]
      : [],
  );
  // A scan does not refuse a stack for its ownership, so the same checkbox would come back.
  const refused = stopped.filter(
    ({ isWhole, result: { problem } }) => !isWhole && problem !== undefined && staleCodes.has(problem.code),
  );
  const others = stopped.filter(
    ({ result: { problem } }) =>
      problem?.code !== 'DEPENDENCY_BLOCKED' && !refused.some((one) => one.result.problem === problem),
  );
  return refused.length > 0 && others.length === 0 ? stale(dashboardRequest, refused) : undefined;
}

function stale({ digest, box }: RequestedChanges, lines: readonly { readonly id: string }[]): Problem {
  const what = box === 'repair' ? 'The drift has' : 'The planned changes have';
  const message = `${what} changed since the dashboard request (${digest.slice(0, 12)}): line${lines.length === 1 ? '' : 's'} ${listed(lines.map(({ id }) => id))}.`;
  return { code: 'TICK_STALE', message };
}

/** Like `areEffectsApproved`, but also accepts an identical effect with unresolved outputs. */
function isSubset(fresh: LineEffects[number]['effects'], approved: readonly Effect[]): boolean {
  const byAddress = Map.groupBy(approved, ({ address }) => address);
  return fresh.every((effect) => {
    const left = byAddress.get(effect.address) ?? [];
    const at = left.findIndex(
      (one) => canonicalJson(one) === canonicalJson(effect) || areEffectsApproved([effect], [one], new Map()),
    );
    return at >= 0 && left.splice(at, 1).length === 1;
  });
}
