/** Parsing shared by the document and stream forms of `pulumi refresh --preview-only --json`. */

import type { Marker } from '../../../drift/format/masking.ts';
import type { UnobservedReason } from '../../../drift/format/record.ts';
import { urnParts } from '../../../drift/format/urn.ts';
import {
  attributesOf,
  attributesOr,
  type Disclosure,
  type MarkedDifference,
} from '../../../drift/readers/parsing/disclose.ts';
import type { Finding } from '../../../drift/readers/parsing/reading.ts';
import { type AttributePath, differences, parseAttributePath, valueAt } from '../../../json/attribute-path.ts';
import {
  countIn,
  hasValue,
  itemsIn,
  type JsonNode,
  mapIn,
  membersIn,
  optionalChild,
  textIn,
  unreadable,
} from '../../../json/json-node.ts';
import { isList, isMap, type Json, type JsonMap, memberOf } from '../../../json/json-value.ts';

export const refreshHint =
  'Pass the output of `pulumi refresh --preview-only --json`, run with PULUMI_ENABLE_STREAMING_JSON_PREVIEW=true.';

export const refreshFailedNote = 'The refresh failed. The remaining resources were not observed.';
export const corruptNote = 'Pulumi reports that its state may be corrupt.';

export interface PulumiResource {
  readonly urn: string;
  readonly type: string;
}

export function resourceAt(node: JsonNode): PulumiResource {
  const urn = textIn(node);
  const parts = urnParts(urn);
  if (parts === undefined || urn.length > 8192 || /\p{Cc}/u.test(urn))
    throw unreadable(node, 'expected a resource URN');
  return { urn, type: parts.type };
}

/** The number of resources per operation. */
export function refreshCountsIn(summary: JsonNode): ReadonlyMap<string, number> {
  const counts = new Map(membersIn(summary).map(([op, count]) => [op, countIn(count)]));
  if ([...counts.keys()].every((op) => ['same', 'update', 'delete', 'refresh'].includes(op))) return counts;
  throw unreadable(summary, 'a refresh summary may only count same, update and delete');
}

/** Pulumi's signature key for special values, and the signature that denotes a secret. */
const wrapKey = '4dabf18193072939515e22adb298388d';
const secretSignature = '1b47061264138c4ac30d75fd1eb44270';

/** Recognizes both the stream's and the document's encoding of a secret. */
export const isSecret = (value: Json | undefined): boolean =>
  value === '[secret]' ||
  (isMap(value) && (memberOf(value, wrapKey) === secretSignature || memberOf(value, 'ciphertext') === '[secret]'));

function isSecretAt(value: Json | undefined, segments: AttributePath): boolean {
  let found = value;
  for (const step of segments) {
    if (isSecret(found)) return true;
    found = valueAt(found, [step]);
  }
  return holdsSecret(found);
}

export function holdsSecret(value: Json | undefined): boolean {
  if (isSecret(value)) return true;
  if (isList(value)) return value.some(holdsSecret);
  return isMap(value) && Object.values(value).some(holdsSecret);
}

/** Registers the plaintext secrets in a state written with `--show-secrets`, and the names of its resources. */
export function markState(state: JsonNode, masking: Marker): void {
  const names: string[] = [];
  const walk = (value: Json | undefined): void => {
    if (isList(value)) value.forEach(walk);
    else if (isMap(value)) {
      if (memberOf(value, wrapKey) === secretSignature)
        masking.mark(memberOf(value, 'value') ?? memberOf(value, 'plaintext'));
      else names.push(...namesOf(value));
      Object.values(value).forEach(walk);
    }
  };
  walk(state.value);
  masking.publish(names);
}

/** A resource's type, name, input names and numeric inputs. A program may copy a secret to any input that is text. */
function namesOf(resource: JsonMap): string[] {
  const [urn, inputs] = [memberOf(resource, 'urn'), memberOf(resource, 'inputs')];
  const parts = typeof urn === 'string' ? urnParts(urn) : undefined;
  if (!parts || !isMap(inputs)) return [];
  const numbers = Object.values(inputs).filter((input) => typeof input === 'number');
  return [parts.type, parts.name, ...Object.keys(inputs), ...numbers.map(String)];
}

/** Only custom resources can drift. Components and the root stack exist only in the state. */
export const isCustom = (state: JsonNode): boolean => hasValue(state) && memberOf(mapIn(state), 'custom') === true;

/**
 * Returns differences at the paths Pulumi reports, or else compares the outputs of both states. The result can be empty despite drift, because
 * secrets look equal.
 * @param named Pulumi's `detailedDiff` (keyed by path) and `diffs` (property names); either may be null.
 */
export function differsIn(old: JsonNode, now: JsonNode, named: readonly [JsonNode, JsonNode]): MarkedDifference[] {
  const [before, after] = [outputsOf(old), outputsOf(now)];
  const paths = reportedPaths(named);
  const at = (path: AttributePath) => ({ segments: path, before: valueAt(before, path), after: valueAt(after, path) });
  const found = paths.length > 0 ? paths.map(at) : unnamedDifferences(old, after);
  return found.map((difference) =>
    isSecretAt(before, difference.segments) || isSecretAt(after, difference.segments)
      ? { ...difference, sensitive: true }
      : difference,
  );
}

/**
 * Compares the live outputs with the state's outputs. If `pulumi refresh` has made those equal, compares them with the program's inputs instead.
 * That is skipped for a resource with a secret, because the secret may be what changed.
 */
function unnamedDifferences(old: JsonNode, live: JsonMap): MarkedDifference[] {
  const inOutputs = differences(outputsOf(old), live);
  const inputs = optionalChild(old, 'inputs');
  if (inOutputs.length > 0 || !hasValue(inputs) || holdsSecret(inputs.value) || holdsSecret(live)) return inOutputs;
  return driftedInputs(mapIn(inputs), live).filter(({ segments: [name] }) => !String(name).startsWith('__'));
}

/** Compares each input with the live output of the same name, if there is one. */
export const driftedInputs = (inputs: JsonMap, live: JsonMap): MarkedDifference[] =>
  Object.entries(inputs).flatMap(([name, wanted]) => {
    const found = memberOf(live, name);
    return found === undefined ? [] : differences(wanted, found, [name]);
  });

export function outputsOf(state: JsonNode): JsonMap {
  const outputs = optionalChild(state, 'outputs');
  return hasValue(outputs) ? mapIn(outputs) : {};
}

function reportedPaths([detailed, names]: readonly [JsonNode, JsonNode]): AttributePath[] {
  const paths = hasValue(detailed) ? Object.keys(mapIn(detailed)) : [];
  const texts = paths.length > 0 ? paths : itemsIn(names).map(textIn);
  return [...new Set(texts)].map((text) => parseAttributePath(text) ?? [text]);
}

export function driftedFinding(resource: PulumiResource, differs: MarkedDifference[], disclosure: Disclosure): Finding {
  const detail = 'Pulumi reports drift but shows no changed value. A secret probably changed.';
  const what = attributesOr(attributesOf(differs, resource.type, disclosure), detail);
  return { ...addressOf(resource), status: 'drifted', ...what, evidence: { engineCode: 'update' } };
}

export function simpleFinding(resource: PulumiResource, status: 'in-sync' | 'missing', engineCode: string): Finding {
  return { ...addressOf(resource), status, evidence: { engineCode } };
}

export function unobservedFinding(resource: PulumiResource, reason: UnobservedReason, detail: string): Finding {
  return { ...addressOf(resource), status: 'not-observed', unobserved: { reason, detail } };
}

const addressOf = ({ urn, type }: PulumiResource) => ({ address: urn, resourceType: type });
