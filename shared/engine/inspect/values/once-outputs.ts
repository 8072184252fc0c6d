import { advised } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import { declaredOutputs } from '../../../model/op/op.ts';
import type { Outputs, Reading, ResourceChange } from '../../../model/op/resource.ts';
import { hashOfValue, type OncePart, type ResolvedParams, type Value } from '../../../model/op/value.ts';
import { splitReference } from '../../../plan/references.ts';
import { leaves } from '../../../plan/resolve.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../../secrets/fingerprint.ts';
import type { FingerprintKey } from '../../../secrets/keys.ts';
import { listed } from '../../../text/quoted.ts';
import type { EvaluatedResource, InspectContext } from '../ownership/context.ts';
import { recreateAdvice } from './recreate-advice.ts';

/**
 * Once-only outputs are values, such as generated passwords, that a provider returns only on create. The producer's entry stores their
 * fingerprints (`onceFingerprints`), as does each consumer's (`onceInputs`). They decide if the value itself is not stored, as in entries of
 * older versions: a resource that still has it is left unchanged, and one that would need it is refused.
 */

export function withoutOnceOutputs({ op, line }: Pick<InspectContext, 'op' | 'line'>, outputs: Outputs): Outputs {
  const declared = declaredOutputs(op, line.spec.params);
  return Object.fromEntries(Object.entries(outputs).filter(([name]) => !declared[name]?.once));
}

/** Fingerprints of the once-only outputs recorded when the resources were created. */
export const recordedOnceOutputs = (resources: readonly EvaluatedResource[]): Readonly<Record<string, Fingerprint>> =>
  Object.assign({}, ...resources.map(({ ownership }) => ownership.entry?.onceFingerprints));

/**
 * Combines a parameter's literal text and once-only fingerprints into one fingerprint. Undefined if one is missing.
 * The inner fingerprints only identify a value, so their key does not matter.
 */
function fingerprintInput(key: FingerprintKey, parts: readonly OncePart[]): Fingerprint | undefined {
  const pieces: string[] = [];
  for (const part of parts) {
    if (typeof part === 'string') pieces.push(`text ${part}`);
    else if (part.once) pieces.push(`once ${part.once.mac}`);
    else return undefined;
  }
  return fingerprint(key, sha256(JSON.stringify(pieces)));
}

const onceLeaves = (
  params: ResolvedParams,
): { ref: string; path: string; value: Extract<Value, { kind: 'known' | 'keep' }>; parts: readonly OncePart[] }[] =>
  leaves(params).flatMap(({ path, value }) =>
    (value.kind === 'known' || value.kind === 'keep') && value.once
      ? [{ ref: value.ref ?? '', path, value, parts: value.once }]
      : [],
  );

/** Fingerprints of the line's once-only inputs by reference; undefined if it has none. */
export function onceInputs({ ports, params }: InspectContext): Readonly<Record<string, Fingerprint>> | undefined {
  const known = onceLeaves(params).flatMap(({ ref, parts }) => {
    const input = fingerprintInput(ports.keys.fingerprint, parts);
    return input ? [[ref, input] as const] : [];
  });
  return known.length === 0 ? undefined : Object.fromEntries(known);
}

/** Fingerprints of the resolved input values if they are known, or else those recorded earlier. */
export function onceValues({ ports, params }: InspectContext, before: Entry | undefined): readonly Fingerprint[] {
  const known = onceLeaves(params).flatMap(({ value }) =>
    value.kind === 'known' ? [fingerprint(ports.keys.fingerprint, hashOfValue(value.value))] : [],
  );
  return known.length > 0 ? known : (before?.onceValues ?? []);
}

/** Masks live values whose fingerprint matches a once-only value written earlier. */
export function registerOnce(job: InspectContext, outputs: Outputs, changes: readonly ResourceChange[]): void {
  const { ports, line, ledger } = job;
  const values = (ledger?.entries ?? []).flatMap((entry) => entry.onceValues ?? []);
  if (values.length === 0) return;
  const sides = changes.flatMap(({ fields }) =>
    fields.flatMap(({ before }) => (before.state === 'literal' ? [before.value] : [])),
  );
  for (const found of [...Object.values(outputs), ...sides]) {
    const of = fingerprint(ports.keys.fingerprint, hashOfValue(found));
    if (values.some((written) => compareFingerprints(written, of) === 'same'))
      ports.redactor.register(String(found), `once-only value in line ${line.spec.id}`);
  }
}

/** Whether the entry already records all of these inputs. */
export const hasOnceInputs = (entry: Entry, inputs: Readonly<Record<string, Fingerprint>>): boolean =>
  Object.values(inputs).every((input) =>
    Object.values(entry.onceInputs ?? {}).some((recorded) => compareFingerprints(recorded, input) === 'same'),
  );

/** Parameters built from once-only values that are no longer available. */
export const unavailableOnceInputs = (params: ResolvedParams): readonly OnceInput[] =>
  onceLeaves(params).filter(({ value }) => value.kind === 'keep');

/** Turns unavailable once-only values from `keep` into `pending`, so that the op reads and hashes the full live value. */
export function paramsForRead(params: ResolvedParams): ResolvedParams {
  if (unavailableOnceInputs(params).length === 0) return params;
  return mapLeaves(params, (value) =>
    value.kind === 'keep' && value.once ? { kind: 'pending', ref: value.ref ?? '', sensitive: true } : value,
  );
}

function mapLeaves(params: ResolvedParams, change: (value: Value) => Value): ResolvedParams {
  const mapped = (node: ResolvedParams[string]): ResolvedParams[string] => {
    if (Array.isArray(node)) return node.map(mapped);
    return typeof (node as { kind?: unknown }).kind === 'string'
      ? change(node as Value)
      : mapLeaves(node as ResolvedParams, change);
  };
  return Object.fromEntries(Object.entries(params).map(([name, node]) => [name, mapped(node)]));
}

type OnceInput = Pick<ReturnType<typeof onceLeaves>[number], 'ref' | 'path' | 'parts'>;

/**
 * Refuses a line that would need an unavailable once-only value: its fingerprint is unknown, or a resource that takes it is missing, has
 * drifted or was written with another value. Reconciling cannot help, because there is no value to write.
 */
export async function onceRefusal(
  job: InspectContext,
  resources: readonly EvaluatedResource[],
  reading: Reading<unknown>,
): Promise<Problem | undefined> {
  const spent = unavailableOnceInputs(job.params);
  if (spent.length === 0) return undefined;
  const key = job.ports.keys.fingerprint;
  const asPending = job.op.diff(paramsForRead(job.params), reading, job.call.context);
  const refused = spent.flatMap((leaf) => {
    const input = fingerprintInput(key, leaf.parts);
    if (!input) return [{ ...leaf, why: 'there is no usable record of that value' }];
    return resourcesTaking(leaf.ref, asPending, resources).flatMap((resource) => {
      const why = describeMismatch(resource, input, key);
      return why === undefined ? [] : [{ ...leaf, why: `${resource.change.label} ${why}` }];
    });
  });
  return refused[0] && onceOutputUnavailable(job, refused, refused[0].why);
}

/** The resources with a field that waits for `ref`. All of them if the op's diff does not say. */
function resourcesTaking(
  ref: string,
  asPending: readonly ResourceChange[],
  resources: readonly EvaluatedResource[],
): readonly EvaluatedResource[] {
  const keys = asPending
    .filter(({ fields }) => fields.some(({ after }) => after.state === 'pending' && after.ref === ref))
    .map(({ key }) => key);
  const taking = resources.filter(({ change }) => keys.includes(change.key));
  return taking.length > 0 ? taking : resources;
}

/** Explains how a resource differs from one written with this input; undefined if it matches, or if a lost key hides the answer. */
function describeMismatch(
  { live, verdict, ownership: { entry } }: EvaluatedResource,
  input: Fingerprint,
  key: FingerprintKey,
): string | undefined {
  if (!live || verdict.do === 'replace') return 'would be created';
  if (!entry || entry.createdBy === 'intent') return 'was not written by this line';
  const same =
    entry.fingerprint &&
    entry.kept === live.kept &&
    compareFingerprints(entry.fingerprint, fingerprint(key, live.hash)) !== 'different';
  // The hash also changes when the plan sets other fields. The verdict has compared the recorded ones.
  const hasOtherFields =
    verdict.do === 'update' && !verdict.drift && JSON.stringify(entry.recall) !== JSON.stringify(live.recall);
  if (entry.id !== live.id || !(same || hasOtherFields)) return 'was changed outside Lockkeeper';
  return Object.values(entry.onceInputs ?? {}).some((recorded) => compareFingerprints(recorded, input) !== 'different')
    ? undefined
    : 'was written with another value';
}

/** Builds the OUTPUT_UNAVAILABLE problem. @param param the input that `why` explains. Default: the first. */
export async function onceOutputUnavailable(
  job: InspectContext,
  inputs: readonly OnceInput[],
  why: string,
  param?: string,
): Promise<Problem> {
  const line = job.line.spec.id;
  const explained = [inputs.find(({ path }) => path === param) ?? inputs[0] ?? []].flat();
  const ref = explained[0]?.ref ?? '';
  const producersOf = (some: readonly OnceInput[]): string[] => [
    ...new Set(
      some.flatMap(({ parts }) =>
        parts.flatMap((part) => (typeof part === 'string' || part.available ? [] : splitReference(part.ref).line)),
      ),
    ),
  ];
  const { advice, producers } = await recreateAdvice(job, producersOf(inputs));
  const message = `Line ${line} needs ${ref}, which was only available when ${listed(producersOf(explained), 'and')} was created: ${why}.`;
  return { code: 'OUTPUT_UNAVAILABLE', message, ...advised(...advice), details: { line, reference: ref, producers } };
}
