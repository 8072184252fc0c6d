import type { Problem } from '../../errors/error.ts';
import { listed } from '../../errors/quoted.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import { declaredOutputs } from '../../model/op/declared-outputs.ts';
import type { Outputs, ResourceChange } from '../../model/op/resource.ts';
import { hashOfValue, type OncePart, type ResolvedParams, type Value } from '../../model/op/value.ts';
import { splitReference } from '../../plan/references.ts';
import { leaves } from '../../plan/resolve.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
import type { FingerprintKey } from '../../secrets/keys.ts';
import type { EvaluatedResource, InspectContext } from './context.ts';

/**
 * Once-only outputs are values, such as generated passwords, that a provider returns only on create. The producer's entry stores their
 * fingerprints (`onceFingerprints`), as does each consumer's (`onceInputs`). Later runs have only the fingerprints: a consumer that still
 * matches is left unchanged, and any other is refused because the value is no longer available.
 */

export function fingerprintOnceOutputs(
  { ports, op, line }: Pick<InspectContext, 'ports' | 'op' | 'line'>,
  outputs: Outputs,
): Readonly<Record<string, Fingerprint>> {
  const once = Object.entries(declaredOutputs(op, line.spec.params)).filter(([name, spec]) => spec.once && outputs[name] !== undefined);
  return Object.fromEntries(once.map(([name]) => [name, fingerprint(ports.keys.fingerprint, hashOfValue(outputs[name] as string))]));
}

export function withoutOnceOutputs({ op, line }: Pick<InspectContext, 'op' | 'line'>, outputs: Outputs): Outputs {
  const declared = declaredOutputs(op, line.spec.params);
  return Object.fromEntries(Object.entries(outputs).filter(([name]) => !declared[name]?.once));
}

/** Fingerprints of the once-only outputs recorded when the resources were created. */
export const recordedOnceOutputs = (resources: readonly Pick<EvaluatedResource, 'standing'>[]): Readonly<Record<string, Fingerprint>> =>
  Object.assign({}, ...resources.map(({ standing }) => standing.entry?.onceFingerprints ?? {})) as Record<string, Fingerprint>;

/** Combines a parameter's literal text and once-only fingerprints into one fingerprint. Undefined if a fingerprint is missing or uses another key. */
function fingerprintInput(key: FingerprintKey, parts: readonly OncePart[]): Fingerprint | undefined {
  const pieces: string[] = [];
  for (const part of parts) {
    if (typeof part === 'string') pieces.push(`text ${part}`);
    else if (part.once?.key === key.id) pieces.push(`once ${part.once.mac}`);
    else return undefined;
  }
  return fingerprint(key, sha256(JSON.stringify(pieces)));
}

const onceLeaves = (params: ResolvedParams): { ref: string; value: Extract<Value, { kind: 'known' | 'keep' }>; parts: readonly OncePart[] }[] =>
  leaves(params).flatMap(({ value }) =>
    (value.kind === 'known' || value.kind === 'keep') && value.once ? [{ ref: value.ref ?? '', value, parts: value.once }] : [],
  );

/** Fingerprints of the line's once-only inputs by reference; undefined if it has none. */
export function onceInputs({ ports, params }: Pick<InspectContext, 'ports' | 'params'>): Readonly<Record<string, Fingerprint>> | undefined {
  const known = onceLeaves(params).flatMap(({ ref, parts }) => {
    const input = fingerprintInput(ports.keys.fingerprint, parts);
    return input ? [[ref, input] as const] : [];
  });
  return known.length === 0 ? undefined : Object.fromEntries(known);
}

/** Fingerprints of the resolved input values if they are known, or else those recorded earlier. */
export function onceValues({ ports, params }: Pick<InspectContext, 'ports' | 'params'>, before: Entry | undefined): readonly Fingerprint[] {
  const known = onceLeaves(params).flatMap(({ value }) => (value.kind === 'known' ? [fingerprint(ports.keys.fingerprint, hashOfValue(value.value))] : []));
  return known.length > 0 ? known : (before?.onceValues ?? []);
}

/** Masks live values whose fingerprint matches a once-only value written earlier. */
export function registerOnce(
  { ports, line, ledger }: Pick<InspectContext, 'ports' | 'line' | 'ledger'>,
  outputs: Outputs,
  changes: readonly ResourceChange[],
): void {
  const values = (ledger?.entries ?? []).flatMap((entry) => entry.onceValues ?? []);
  if (values.length === 0) return;
  const sides = changes.flatMap(({ fields }) => fields.flatMap(({ before }) => (before.state === 'literal' ? [before.value] : [])));
  for (const found of [...Object.values(outputs), ...sides]) {
    const of = fingerprint(ports.keys.fingerprint, hashOfValue(found));
    if (values.some((one) => compareFingerprints(one, of) === 'same')) ports.redactor.register(String(found), `once-only value in line ${line.spec.id}`);
  }
}

/** Whether the entry already records all of these inputs. */
export const hasOnceInputs = (entry: Entry, inputs: Readonly<Record<string, Fingerprint>>): boolean =>
  Object.values(inputs).every((input) => Object.values(entry.onceInputs ?? {}).some((one) => compareFingerprints(one, input) === 'same'));

/** Parameters built from once-only values that are no longer available. */
export const unavailableOnceInputs = (params: ResolvedParams): readonly Pick<ReturnType<typeof onceLeaves>[number], 'ref' | 'parts'>[] =>
  onceLeaves(params).filter(({ value }) => value.kind === 'keep');

/** Turns unavailable once-only values from `keep` into `pending`, so that the op reads and hashes the full live value. */
export function paramsForRead(params: ResolvedParams): ResolvedParams {
  if (unavailableOnceInputs(params).length === 0) return params;
  return mapLeaves(params, (value) => (value.kind === 'keep' && value.once ? { kind: 'pending', ref: value.ref ?? '', sensitive: true } : value));
}

function mapLeaves(params: ResolvedParams, change: (value: Value) => Value): ResolvedParams {
  const mapped = (node: ResolvedParams[string]): ResolvedParams[string] => {
    if (Array.isArray(node)) return node.map(mapped);
    return typeof (node as { kind?: unknown }).kind === 'string' ? change(node as Value) : mapLeaves(node as ResolvedParams, change);
  };
  return Object.fromEntries(Object.entries(params).map(([name, node]) => [name, mapped(node)]));
}

/**
 * Refuses a line that would need an unavailable once-only value: its fingerprint is unknown, or a resource is missing, has drifted or was
 * written with another value. Reconciling cannot help, because there is no value to write.
 */
export function onceRefusal({ ports, params, line }: InspectContext, resources: readonly EvaluatedResource[]): Problem | undefined {
  const spent = onceLeaves(params).filter(({ value }) => value.kind === 'keep');
  for (const { ref, parts } of spent) {
    const input = fingerprintInput(ports.keys.fingerprint, parts);
    if (!input) return onceOutputUnavailable(line.spec.id, ref, parts, 'there is no usable record of that value');
    for (const resource of resources) {
      const why = describeMismatch(resource, { [ref]: input }, ports.keys.fingerprint);
      if (why !== undefined) return onceOutputUnavailable(line.spec.id, ref, parts, `${resource.change.label} ${why}`);
    }
  }
  return undefined;
}

/** Explains how a resource differs from one written with these inputs; undefined if it matches. */
function describeMismatch(
  { live, verdict, standing: { entry } }: EvaluatedResource,
  inputs: Readonly<Record<string, Fingerprint>>,
  key: FingerprintKey,
): string | undefined {
  if (!live || verdict.do === 'replace') return 'would be created';
  if (!entry || entry.createdBy === 'intent') return 'was not written by this line';
  const same = entry.fingerprint && entry.kept === live.kept && compareFingerprints(entry.fingerprint, fingerprint(key, live.hash)) === 'same';
  if (entry.id !== live.id || !same) return 'was changed outside Lockkeeper';
  return hasOnceInputs(entry, inputs) ? undefined : 'was written with another value';
}

/** Builds the OUTPUT_UNAVAILABLE problem, naming the lines that would have to be recreated. */
export function onceOutputUnavailable(line: string, ref: string, parts: readonly OncePart[], why: string): Problem {
  const producers = [...new Set(parts.flatMap((part) => (typeof part === 'string' ? [] : [splitReference(part.ref).line])))];
  const message = `Line ${line} needs ${ref}, which was only available when ${listed(producers, 'and')} was created: ${why.replace(/\.$/, '')}.`;
  const hint = `Run \`lockkeeper recreate ${producers[0] ?? ''}\` to get a new value, or keep the value in a secret store and reference it with { secret }.`;
  return { code: 'OUTPUT_UNAVAILABLE', message, hint, details: { line, reference: ref, producers } };
}
