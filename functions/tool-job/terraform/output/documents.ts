import type { DriftFields } from '../../../../shared/drift/format/record.ts';
import type { AttributeUses } from '../../../../shared/drift/readers/refresh/refreshed.ts';
import { markState, objectsOfState } from '../../../../shared/drift/readers/terraform.ts';
import { type WhyLeftAlone, whyLeftAlone } from '../../../../shared/drift/readers/terraform-left-alone.ts';
import { markPlan, readTerraformPlan } from '../../../../shared/drift/readers/terraform-plan.ts';
import { readTerraformState } from '../../../../shared/drift/readers/terraform-state.ts';
import { replacedSecrets } from '../../../../shared/iac/diff/replaced-secrets.ts';
import {
  among,
  type ComparedPlan,
  type EditedAttribute,
  recordedAddress,
  rowsIn,
  withExpectedValues,
} from '../../../../shared/iac/terraform/edits/edits-of-plan.ts';
import { changesOfPlan, UnsupportedPlanError, valuesOfPlan } from '../../../../shared/iac/terraform/plan/changes.ts';
import { formatAttributePath } from '../../../../shared/json/attribute-path.ts';
import { inputBytes, UnreadableError } from '../../../../shared/json/input-bytes.ts';
import { optionalChild, rootNode } from '../../../../shared/json/json-node.ts';
import type { Json } from '../../../../shared/json/json-value.ts';
import { parseJson } from '../../../../shared/json/parse-json.ts';
import type { StackChange, StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { markerOf } from '../../diagnostics/tool-log.ts';
import { packPlanJson } from '../../process/plan-json.ts';
import { type DescribedValues, describeValues } from '../../stack/describe-values.ts';
import { readerContext, type StackContext } from '../../stack/driver.ts';
import { maskDrift } from '../../stack/mask-drift.ts';

/** Parsed `show -json` output for a plan. */
export interface PlanDocument extends ComparedPlan {
  readonly bytes: Uint8Array;
  readonly changes: readonly StackChange[];
}

/**
 * @param adopted ambiguous edits that the code is known to have adopted.
 * @throws ToolFailed `not-understood`, with the address where there is one.
 */
export function readPlan(
  bytes: Uint8Array,
  job: StackContext,
  uses: AttributeUses,
  adopted: readonly EditedAttribute[] = [],
): PlanDocument {
  return parseOrFail(() => {
    const printed = parseJson(inputBytes(bytes));
    const json = withExpectedValues(printed, job.work.knownEdits ?? []);
    // The state's copy of an edited secret is only in the printed plan.
    for (const plan of new Set([printed, json])) markPlan(rootNode(plan), markerOf(job.log));
    job.log.addSecret(replacedSecrets(valuesOfPlan(json).values(), job.log.mask));
    const { key, show } = readerContext(job);
    const changes = changesOfPlan(json, { key, show, mask: job.log.maskValue });
    // An edit that becomes ambiguous only after it was found has a new expression, which the plan agrees with.
    const earlier = (job.work.knownEdits ?? []).filter(({ isDoubtful }) => !isDoubtful);
    const { leftAlone, ambiguous } = resolvingAmbiguity(whyLeftAlone(json, uses), [...adopted, ...earlier]);
    const { records } = readTerraformPlan(json, readerContext(job), { engine: engineOf(job), uses, leftAlone });
    return {
      bytes,
      json,
      changes,
      ambiguous,
      unsaved: new Set(rowsIn(printed, 'resource_drift').map(recordedAddress)),
      drift: maskDrift(job.work.destroys ? records : withoutAdoptedDeletions(records, changes), job.log.maskValue),
    };
  });
}

const engineOf = ({ work }: StackContext): 'tofu' | 'terraform' => (work.tool === 'tofu' ? 'tofu' : 'terraform');

/** If the plan does not create a deleted resource again, the code has dropped it too. */
function withoutAdoptedDeletions(records: readonly DriftFields[], changes: readonly StackChange[]): DriftFields[] {
  const changed = new Set(changes.map(({ address }) => address));
  return records.filter(({ status, address }) => status !== 'missing' || changed.has(address));
}

/** `ambiguous` collects the edits that stay ambiguous while `leftAlone` is used. */
function resolvingAmbiguity(
  why: WhyLeftAlone,
  adopted: readonly EditedAttribute[],
): { readonly leftAlone: WhyLeftAlone; readonly ambiguous: readonly EditedAttribute[] } {
  const isAdopted = among(adopted);
  const ambiguous: EditedAttribute[] = [];
  const leftAlone: WhyLeftAlone = (address, path) => {
    const verdict = why(address, path);
    if (verdict !== 'ambiguous') return verdict;
    if (isAdopted(address, path)) return 'adopted';
    ambiguous.push({ address, path: formatAttributePath(path) });
    return verdict;
  };
  return { leftAlone, ambiguous };
}

/** The complete diff of a plan that `readPlan` has read, if the job was asked for it. */
export const diffOf = (job: StackContext, json: Json, changes: readonly StackChange[]): DescribedValues =>
  job.work.diff ? describeValues(job, changes, valuesOfPlan(json)) : {};

/** The JSON of a plan that `readPlan` has read, if the job was asked for it. */
export function jsonOf({ work, log }: StackContext, { bytes, json, changes }: PlanDocument): Pick<StackPlan, 'json'> {
  const packed = work.keepsJson && changes.length > 0 ? packPlanJson(bytes, json, log.mask) : undefined;
  return packed ? { json: packed.toString('base64') } : {};
}

/** Parsed `show -json` output for a state. */
export interface StateDocument {
  readonly json: Json;
  /** One record per resource, with status `recorded`: live resources are not read. */
  readonly drift: readonly DriftFields[];
  readonly resources: readonly string[];
}

/** @param fellBackFrom the failed read that this one replaces. @throws ToolFailed `not-understood` */
export function readState(bytes: Uint8Array, job: StackContext, fellBackFrom?: string): StateDocument {
  return parseOrFail(() => {
    const json = parseJson(inputBytes(bytes));
    const values = optionalChild(rootNode(json), 'values');
    markState(values, { mark: job.log.addSecret });
    const { records } = readTerraformState(json, readerContext(job), { engine: engineOf(job) });
    const drift = records.map(
      (record): DriftFields => (fellBackFrom === undefined ? record : { ...record, fellBackFrom }),
    );
    return { json, drift, resources: objectsOfState(values).map(({ address }) => address) };
  });
}

/** Converts parse errors to `ToolFailed`. Messages give positions in the document, never values. */
function parseOrFail<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof UnsupportedPlanError) {
      const diagnostics =
        error.address === undefined
          ? []
          : [{ severity: 'error', kind: 'not-understood', address: error.address } as const];
      throw new ToolFailed({ cause: 'not-understood', message: error.message, diagnostics });
    }
    if (error instanceof UnreadableError)
      throw new ToolFailed({
        cause: 'not-understood',
        message: `Cannot parse the tool's JSON output. ${error.message}`,
      });
    throw error;
  }
}
