import { fingerprintJson } from '../../../drift/readers/parsing/disclose.ts';
import { hasValue, type JsonNode, mapIn, optionalChild } from '../../../json/json-node.ts';
import { isList, isMap, type Json, type JsonMap, jsonEquals, memberOf } from '../../../json/json-value.ts';
import type { Fingerprint } from '../../../secrets/fingerprint.ts';
import type { FingerprintKey } from '../../../secrets/keys.ts';
import { isSecret } from '../refresh/findings.ts';
import { optionsOf } from './options.ts';

/** A snapshot of a Pulumi resource, with every secret replaced by `[secret]`. */
export interface PulumiState {
  readonly urn: string;
  readonly id: string;
  /** Properties set by the program. */
  readonly inputs: JsonMap;
  /** Properties returned by the provider. */
  readonly outputs: JsonMap;
  /** A copy that a replacement left behind, to be deleted. */
  readonly deposed: boolean;
  /** A replacement has deleted it, and has not created it again. Events do not say so. */
  readonly isGone: boolean;
  /** `retainOnDelete`: a delete only removes the resource from the state. */
  readonly retained: boolean;
  /** The program only reads the resource. Events do not say so. */
  readonly external: boolean;
  readonly options: JsonMap;
}

/** Parses a resource state from an event, document or export. Returns undefined if it is absent. */
export function stateAt(node: JsonNode): PulumiState | undefined {
  if (!hasValue(node)) return undefined;
  const state = mapIn(node);
  const text = (key: string): string => (typeof state[key] === 'string' ? state[key] : '');
  return {
    urn: text('urn'),
    id: text('id'),
    inputs: propertiesAt(optionalChild(node, 'inputs')),
    outputs: propertiesAt(optionalChild(node, 'outputs')),
    deposed: memberOf(state, 'delete') === true,
    isGone: memberOf(state, 'pendingReplacement') === true,
    retained: memberOf(state, 'retainOnDelete') === true,
    external: memberOf(state, 'external') === true,
    options: withoutSecrets(optionsOf(state)) as JsonMap,
  };
}

const propertiesAt = (node: JsonNode): JsonMap => (hasValue(node) ? (withoutSecrets(mapIn(node)) as JsonMap) : {});

/** Normalizes the different encodings of secrets in documents, streams and exports. */
function withoutSecrets(value: Json): Json {
  if (isSecret(value)) return '[secret]';
  if (isList(value)) return value.map(withoutSecrets);
  if (!isMap(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, withoutSecrets(child)]));
}

/** Pulumi's placeholders for values known only after the update, one per value type. */
const unknownSentinels: ReadonlySet<unknown> = new Set([
  '1c4a061d-8072-4f0a-a4cb-0ff528b18fe7',
  '3eeb2bf0-c639-47a8-9e75-3b44932eb421',
  '04da6b54-80e4-46f7-96ec-b56ff0331ba9',
  '6a19a0b0-7e62-4c92-b797-7f8e31da9cc2',
  'dd056dcd-154b-4c76-9bd3-c8f88648b5ff',
  '030794c1-ac77-496b-92df-f27374a8bd58',
  'e48ece36-62e2-4504-bad9-02848725956a',
]);

export const isUnknown = (value: Json | undefined): boolean => typeof value === 'string' && unknownSentinels.has(value);

export function holdsUnknown(value: Json): boolean {
  if (isList(value)) return value.some(holdsUnknown);
  return isMap(value) ? Object.values(value).some(holdsUnknown) : isUnknown(value);
}

/** Deep equality in which an unknown planned value matches anything. */
export function matchesPlanned(planned: Json | undefined, actual: Json | undefined): boolean {
  if (isUnknown(planned)) return true;
  if (isList(planned))
    return (
      isList(actual) &&
      planned.length === actual.length &&
      planned.every((item, index) => matchesPlanned(item, actual[index]))
    );
  if (!isMap(planned) || !isMap(actual)) return jsonEquals(planned, actual);
  return [...new Set([...Object.keys(planned), ...Object.keys(actual)])].every((key) =>
    matchesPlanned(memberOf(planned, key), memberOf(actual, key)),
  );
}

export const fingerprintBefore = (key: FingerprintKey, { id, inputs, outputs }: PulumiState): Fingerprint =>
  fingerprintJson(key, { id, inputs, outputs });

/** Covers inputs only, because outputs are unknown before the update. */
export const fingerprintAfter = (key: FingerprintKey, { inputs }: PulumiState): Fingerprint =>
  fingerprintJson(key, { inputs });
