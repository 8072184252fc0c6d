import { groupOf } from '../../engine/redeploy/with-redeploys.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { isWrite, sortEffects } from '../../model/approval/effect.ts';
import {
  type PlanDocument,
  type PlanDrift,
  type PlannedLine,
  planFormat,
  storePlan,
} from '../../model/approval/plan-document.ts';
import { isKeep, type PlanValue } from '../../model/config/plan.ts';
import { boundRisksOf } from '../../model/kinds/command.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { continuesOnFailure, isLeftOut } from '../../model/run/on-failure.ts';
import { isRemoval, purposeIf, selectionOf } from '../../model/run/purpose/purpose.ts';
import { keepsResources, type Run } from '../../model/run/run.ts';
import { isGuardWarning } from '../../policy/guards/guard-warning.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readPlanState } from '../../store/runs/run-store.ts';

/** Builds the plan document and stores it under its digest. */
export async function buildAndStorePlan(
  ports: Pick<Ports, 'objects' | 'registry'>,
  run: Run,
  lines: readonly RunLine[],
): Promise<{ document: PlanDocument; digest: string }> {
  const document = buildPlanDocument(run, await readPlanState(ports, run), lines, (spec) =>
    keepsResources(run) ? undefined : groupOf(ports, run, spec),
  );
  return { document, digest: await storePlan(ports.objects, document) };
}

/**
 * Deterministic: lists are sorted, so the same state gives the same bytes regardless of read order, time or run id.
 * @param redeploys returns the redeploy group that a line's writes trigger, if any.
 */
export function buildPlanDocument(
  run: Run,
  state: PlanDocument['state'],
  lines: readonly RunLine[],
  redeploys: (spec: LineSpec) => string | undefined,
): PlanDocument {
  const recipes = !isRemoval(run.kind) && run.plan.recipes !== undefined && { recipes: run.plan.recipes };
  // mutation-point: selection.digest
  const selection = definedFields({ selection: selectionOf(run) });
  const back = purposeIf(run, 'rollback');
  return {
    format: planFormat,
    repository: run.repository.id,
    ...(isRemoval(run.kind) ? { kind: run.kind as 'destroy' | 'prune' } : {}),
    plan: {
      name: run.plan.name,
      path: run.plan.path,
      hash: isRemoval(run.kind) ? '' : (run.plan.hash ?? ''),
      ...recipes,
    },
    environment: run.environment,
    scope: run.scope,
    commit: run.commit,
    ...selection,
    ...(back && { rollback: { from: back.from.commit, ...definedFields({ include: back.include }) } }),
    state: [...state].sort((a, b) => (a.line < b.line ? -1 : 1)),
    // mutation-point: plan.sort-lines
    lines: lines
      .map((line) => leftOutLine(run, line) ?? plannedLine(line, redeploys(line.spec)))
      .sort((a, b) => (a.id < b.id ? -1 : 1)),
    warnings: distinct(
      (run.progress.warnings ?? []).flatMap((one) =>
        outsideDigest.has(one.code) || isGuardWarning(one) ? [] : one.code,
      ),
    ),
  };
}

function leftOutLine(run: Run, { spec: { id, adapter, op }, result }: RunLine): PlannedLine | undefined {
  if (!continuesOnFailure(run) || !result || !isLeftOut(result)) return undefined;
  return { id, adapter, op, effects: [], leftOut: true };
}

function plannedLine({ spec, result }: RunLine, redeploys: string | undefined): PlannedLine {
  const { effects = [], unchangedEffects = [], accepted, ignored = [], drift = [], notes = {} } = result ?? {};
  const { id, adapter, op } = spec;
  return {
    id,
    adapter,
    op,
    effects: sortEffects([...effects, ...unchangedEffects]),
    ...(accepted ? { accepted } : {}),
    ...unlessEmpty('drift', drift.map(drifted).sort(byResource)),
    ...(redeploys !== undefined && effects.some(isWrite) ? { redeploys } : {}),
    ...definedFields({ schema: boundRisksOf({ spec, ...definedFields({ result }) }) }),
    ...unlessEmpty('ignored', distinct([...keptPaths(spec), ...ignored])),
    ...unlessEmpty('warnings', distinct(Object.keys(notes))),
  };
}

const unlessEmpty = <Name extends string, T>(name: Name, list: readonly T[]) =>
  list.length === 0 ? {} : ({ [name]: list } as Record<Name, readonly T[]>);

const drifted = ({ kind, resource, replaced }: DriftItem): PlanDrift => ({
  kind,
  resource: resource.key,
  ...(replaced ? { replaced } : {}),
});

const byResource = (a: PlanDrift, b: PlanDrift): number =>
  a.resource === b.resource ? (a.kind < b.kind ? -1 : 1) : a.resource < b.resource ? -1 : 1;

const distinct = <T extends string>(names: readonly T[]): T[] => [...new Set(names)].sort();

/** Dotted paths of the parameters that the plan file marks `keep`. */
function keptPaths({ params }: Pick<LineSpec, 'params'>): string[] {
  const below = (value: PlanValue, path: string): string[] => {
    if (isKeep(value)) return [path];
    if (typeof value !== 'object' || value === null) return [];
    return Object.entries(value).flatMap(([name, inside]) =>
      below(inside as PlanValue, path === '' ? name : `${path}.${name}`),
    );
  };
  return below(params as PlanValue, '').sort();
}

/** These follow from the plan file and scope, which the digest binds already, or concern another plan. Listing them would void approvals that were requested before they existed. */
const outsideDigest: ReadonlySet<string> = new Set([
  'VALUE_AMBIGUOUS',
  'PASSWORD_IN_URL',
  'HOST_NAME_INVALID',
  'VALUE_SHARED',
  'MIGRATION_UNORDERED',
  'PLAN_LEFT_BEHIND',
]);
