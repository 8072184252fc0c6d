import { differences } from '../../json/attribute-path.ts';
import {
  childNode,
  flagIn,
  hasValue,
  itemsIn,
  type JsonNode,
  mapIn,
  membersIn,
  optionalChild,
  rootNode,
  textIn,
  textOf,
  textOrNone,
  tokenPattern,
  unreadable,
} from '../../json/json-node.ts';
import type { Json } from '../../json/json-value.ts';
import { createMasking, type Marker } from '../format/masking.ts';
import { type Engine, hasDrifted, type Status } from '../format/record.ts';
import { attributesOf, attributesOr, type Disclosure, type MarkedDifference } from './parsing/disclose.ts';
import { buildReading, type DriftReading, type Finding, type ReaderContext } from './parsing/reading.ts';
import { isMarked } from './parsing/sensitive-marks.ts';
import type { AttributeUses } from './refresh/refreshed.ts';
import {
  engineOf,
  evidenceOf,
  markChange,
  markState,
  markVariables,
  namesInConfiguration,
  objectAt,
  objectsIn,
  objectsOfState,
  providersIn,
  type TerraformObject,
} from './terraform.ts';
import { declaredBlocks, isDeclared } from './terraform-graph.ts';
import type { WhyLeftAlone } from './terraform-left-alone.ts';
import { type RefreshResult, refreshResults } from './terraform-refresh.ts';

export const terraformPlanKind = 'a Terraform or OpenTofu plan';

interface PlanOptions {
  readonly engine?: Engine;
  readonly uses?: AttributeUses;
  /** Without it, an edit is drift whatever the configuration says, as `drift ingest` and `drift --member` report it. */
  readonly leftAlone?: WhyLeftAlone;
}

/**
 * Reads drift from `terraform show -json <plan>`. `resource_drift` rows with an edit are `drifted` or `missing`; creates are `pending`; imports are
 * `unclaimed`; deletes and forgets without a declaration are `undeclared`. Other planned resources are `in-sync`, and resources the plan
 * skipped are `not-observed`.
 * Tested against Terraform 1.11 and OpenTofu 1.12 recordings. Do not pass a plan created with `-refresh=false`: it has no drift data and
 * cannot be detected.
 * @throws UnreadableError
 */
export function readTerraformPlan(
  document: Json,
  context: ReaderContext,
  { engine: given, uses = () => 'unknown', leftAlone }: PlanOptions = {},
): DriftReading {
  const root = rootNode(document);
  const [changes, drift] = [childNode(root, 'resource_changes'), childNode(root, 'resource_drift')];
  const state = optionalChild(optionalChild(childNode(root, 'prior_state'), 'values'), 'root_module');
  const engine = engineOf(root, given, providersIn([changes, drift, ...modulesIn(state)]));
  const evidence = evidenceOf(root, engine, 'show -json <plan>');
  const masking = createMasking();
  markPlan(root, masking);
  const results = refreshResults(root, uses, leftAlone);
  const findings = findingsIn(root, results).map((one) => withRefresh(one, results.get(one.address), context));
  const timestamp = textOrNone(childNode(root, 'timestamp'), timeForm, 'a time');
  const notes = flagIn(childNode(root, 'errored'))
    ? ['The plan failed partway. The remaining resources were not observed.']
    : [];
  const observedAt = timestamp ?? context.observedAt;
  return buildReading(findings, { engine, read: 'plan', evidence, masking, notes }, { ...context, observedAt });
}

const timeForm = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/;

function* walkModules(module: JsonNode): Generator<JsonNode> {
  yield module;
  for (const child of itemsIn(childNode(module, 'child_modules'))) yield* walkModules(child);
}

const modulesIn = (module: JsonNode): JsonNode[] =>
  hasValue(module) ? [...walkModules(module)].map((one) => childNode(one, 'resources')) : [];

/** Registers every sensitive value in the plan, because a value marked in one place can appear unmarked in another. */
export function markPlan(root: JsonNode, masking: Marker): void {
  masking.publish(namesInConfiguration(root));
  for (const list of ['resource_drift', 'resource_changes'])
    for (const row of itemsIn(childNode(root, list))) markChange(childNode(row, 'change'), masking);
  for (const row of itemsIn(childNode(root, 'deferred_changes')))
    markChange(childNode(childNode(row, 'resource_change'), 'change'), masking);
  for (const [, change] of membersIn(childNode(root, 'output_changes'))) markChange(change, masking);
  markVariables(root, masking);
  markState(childNode(root, 'planned_values'), masking);
  markState(optionalChild(childNode(root, 'prior_state'), 'values'), masking);
}

/** In order of precedence: refresh results, planned changes, deferred changes, then the rest of the prior state. */
function findingsIn(root: JsonNode, results: ReadonlyMap<string, RefreshResult>): Finding[] {
  const rows = childNode(root, 'resource_changes');
  const drifted = objectsIn(childNode(root, 'resource_drift'), 'deposed').map((object) =>
    driftOf(object, results.get(object.address)),
  );
  const blocks = declaredBlocks(root.value ?? null);
  const planned = objectsIn(rows, 'deposed').map((object) => plannedOf(object, isDeclared(blocks, object.current)));
  const deferred = itemsIn(childNode(root, 'deferred_changes')).flatMap(deferredOf);
  const found = new Map<string, Finding>();
  for (const finding of [...drifted.filter(hasDrifted), ...planned, ...deferred, ...drifted])
    if (!found.has(finding.address)) found.set(finding.address, finding);
  const values = optionalChild(childNode(root, 'prior_state'), 'values');
  const unplanned = objectsOfState(values).filter(({ address }) => !found.has(address));
  return [...found.values(), ...unplanned.map((object) => unplannedFinding(object, root, hasValue(rows)))];
}

const finding = (
  { address, type }: TerraformObject,
  status: Status,
  engineCode: string | undefined,
  more: Partial<Finding> = {},
): Finding => ({
  address,
  resourceType: type,
  status,
  ...more,
  ...(engineCode === undefined ? {} : { evidence: { engineCode } }),
});

function driftOf(object: TerraformObject, result: RefreshResult | undefined): Finding {
  const change = childNode(object.at, 'change');
  const actions = actionsIn(change);
  if (actions === 'delete') return finding(object, 'missing', 'delete');
  // A no-op drift row means that the resource only moved to a new address.
  if (actions === 'no-op') return finding(object, 'in-sync', undefined);
  if (actions !== 'update')
    throw unreadable(childNode(change, 'actions'), 'expected update or delete for a drifted resource');
  if (result?.edits.length) return finding(object, 'drifted', 'update');
  if (differsIn(change).length > 0) return finding(object, 'in-sync', undefined);
  return finding(
    object,
    'drifted',
    'update',
    attributesOr([], 'The tool reports drift but shows no changed attribute.'),
  );
}

/** An undeclared part makes a resource `drifted` even if the tool reports nothing. */
function withRefresh(found: Finding, result: RefreshResult | undefined, disclosure: Disclosure): Finding {
  if (!result || (found.status !== 'in-sync' && found.status !== 'drifted')) return found;
  const { edits, setApart } = result;
  return {
    ...found,
    ...(edits.length > 0 && { status: 'drifted', attributes: attributesOf(edits, found.resourceType, disclosure) }),
    ...(setApart.length > 0 && { setApart }),
  };
}

/** By default, compares the state after the last apply (`before`) with the refreshed state (`after`). */
export function differsIn(
  change: JsonNode,
  [expected, found]: readonly [string, string] = ['before', 'after'],
): MarkedDifference[] {
  const marks = ['before_sensitive', 'after_sensitive'].map((name) => childNode(change, name).value);
  return differences(mapIn(childNode(change, expected)), mapIn(childNode(change, found))).map((one) =>
    marks.some((mark) => isMarked(mark, one.segments)) ? { ...one, sensitive: true } : one,
  );
}

function plannedOf(object: TerraformObject, declared: boolean): Finding {
  const change = childNode(object.at, 'change');
  const reason = textOrNone(childNode(object.at, 'action_reason'), tokenPattern, 'a reason');
  const actions = actionsIn(change);
  if (hasValue(childNode(change, 'importing'))) {
    return finding(object, 'unclaimed', 'import', {
      ownership: { verdict: 'adoptable', by: 'state', markerOnObject: false, adopt: true },
    });
  }
  if (actions === 'create') return finding(object, 'pending', reason);
  if (actions === 'forget' || actions === 'delete') {
    // In a destroy plan, deletes have no reason and their blocks are still declared.
    const isRemoved = object.address !== object.current || reason !== undefined || !declared;
    return isRemoved ? finding(object, 'undeclared', reason ?? actions) : finding(object, 'in-sync', undefined);
  }
  return finding(object, 'in-sync', reason);
}

const knownActions = [
  'no-op',
  'create',
  'read',
  'update',
  'delete',
  'forget',
  'delete,create',
  'create,delete',
  'create,forget',
  'forget,create',
];

function actionsIn(change: JsonNode): string {
  const place = childNode(change, 'actions');
  const actions = itemsIn(place).map(textIn).join(',');
  if (!knownActions.includes(actions)) throw unreadable(place, 'unknown actions');
  return actions;
}

/** Deferred resources were not compared with live state. */
function deferredOf(row: JsonNode): Finding[] {
  const object = objectAt(childNode(row, 'resource_change'), 'deposed');
  if (object === undefined) return [];
  const reason = textOf(childNode(row, 'reason'), tokenPattern, 'a reason');
  const detail = 'The plan deferred this resource until its dependencies exist.';
  return [finding(object, 'not-observed', reason, { unobserved: { reason: 'not-reached', detail } })];
}

function unplannedFinding(object: TerraformObject, root: JsonNode, isWholePlan: boolean): Finding {
  const failed = { reason: 'read-failed', detail: 'The plan failed before reading all resources.' } as const;
  if (flagIn(childNode(root, 'errored'))) return finding(object, 'not-observed', undefined, { unobserved: failed });
  // A refresh-only plan omits unchanged resources. Other plans have a row for every resource they examined.
  const leftOut = isWholePlan || childNode(root, 'complete').value === false;
  return leftOut
    ? finding(object, 'not-observed', undefined, { unobserved: targeted })
    : finding(object, 'in-sync', undefined);
}

const targeted = { reason: 'filtered', detail: 'The plan targets only part of the configuration.' } as const;
