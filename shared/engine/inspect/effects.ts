import {
  type Action,
  type Effect,
  type GivenOutputs,
  type PathEffect,
  sortEffects,
} from '../../model/approval/effect.ts';
import type { AcceptedDrift } from '../../model/approval/plan-document.ts';
import type { LiveResource, ResourceChange } from '../../model/op/resource.ts';
import { hashOfValue, outputsOf } from '../../model/op/value.ts';
import { leaves } from '../../plan/resolve.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { userPaths } from '../../store/lease/uses.ts';
import type { EvaluatedResource, InspectContext, Inspection } from './ownership/context.ts';
import { pendingReplacement } from './replace.ts';

export type EffectContext = Pick<InspectContext, 'ports' | 'op' | 'call'>;

/** The writes that a line would make, in the form used for approval. */
export function effectsOf(
  job: EffectContext & Pick<InspectContext, 'run'>,
  resources: readonly EvaluatedResource[],
): Effect[] {
  return sortEffects(
    resources.map(asApproved).flatMap(({ change, live, verdict, ownership, users = [] }) => {
      if (verdict.do === 'take' && live) return [takeEffect(job, change, live)];
      if (verdict.do === 'replace') {
        const effect = effectOf(job, change, 'replace', live);
        return [{ ...effect, paths: [...effect.paths, ...userPaths(users)] }];
      }
      if (verdict.do !== 'create' && verdict.do !== 'update') return [];
      const begun = verdict.do === 'create' ? pendingReplacement(job, ownership.entry) : undefined;
      if (begun) return [{ ...effectOf(job, change, 'replace'), ...(begun.before ? { before: begun.before } : {}) }];
      return [effectOf(job, change, verdict.do === 'update' && verdict.adopts ? 'adopt' : verdict.do, live)];
    }),
  );
}

/** Bound to the provider's id, so that the approval does not cover a later resource of the same name. */
const takeEffect = (job: EffectContext, change: ResourceChange, live: LiveResource): Effect => ({
  ...effectOf(job, { ...change, fields: [] }, 'move', live),
  after: fingerprint(job.ports.keys.fingerprint, hashOfValue(live.id)),
});

/** Repeating a create whose response was lost is still that create. */
const asApproved = (resource: EvaluatedResource): EvaluatedResource =>
  resource.verdict.do === 'replace' && resource.verdict.again
    ? { ...resource, live: undefined, verdict: { do: 'create' } }
    : resource;

/** Plan document entries for resources that the line reads but does not write. A refused line has none. */
export function readOnlyEffectsOf(job: EffectContext, resources: readonly EvaluatedResource[]): Effect[] {
  const key = job.ports.keys.fingerprint;
  return sortEffects(
    resources.flatMap(({ change, live, verdict }): Effect[] => {
      if (!live || ['create', 'update', 'replace', 'take', 'refuse'].includes(verdict.do)) return [];
      const action: Action = verdict.do === 'rely' || live.kept ? 'read' : 'no-op';
      const address = addressOf(job.op, job.call, change);
      return [{ address, action, paths: [], before: fingerprint(key, live.hash), waitsFor: [] }];
    }),
  );
}

/** Plan document entries for drift that a user has accepted. */
export function acceptedDriftOf(
  { op, call }: EffectContext,
  { accepted, resources }: Pick<Inspection, 'accepted' | 'resources'>,
): AcceptedDrift[] {
  const { until } = accepted ?? {};
  if (until === undefined) return [];
  const left = resources.filter(({ verdict }) => verdict.do === 'leave' && verdict.drift?.accepted);
  const all = left.map(({ change }) => ({
    address: addressOf(op, call, change),
    paths: change.fields.map(({ path }) => path).sort(),
    until,
  }));
  return all.sort((a, b) => (a.address < b.address ? -1 : 1));
}

/** A resource's address: adapter, account and key as JSON. */
export const addressOf = (op: InspectContext['op'], call: InspectContext['call'], change: ResourceChange): string =>
  JSON.stringify([op.adapter, Object.entries(call.identity).sort(), change.key]);

/** The resolved outputs and interpolated strings of a line, for matching against references that were pending at approval. */
export function givenOutputs({ ports, params }: Pick<InspectContext, 'ports' | 'params'>): GivenOutputs {
  const given = leaves(params)
    .flatMap(({ value }) => [value, ...outputsOf(value)])
    .flatMap((value) => (value.kind === 'known' && value.ref !== undefined ? [[value.ref, value.value] as const] : []));
  const key = ports.keys.fingerprint;
  return new Map(
    given.map(([ref, value]) => [ref, { text: String(value), fingerprint: fingerprint(key, hashOfValue(value)) }]),
  );
}

/** Converts a change to an effect. @param inName the pending outputs whose placeholders appear in the resource key. */
export function effectOf(
  { ports, op, call }: EffectContext,
  change: ResourceChange,
  action: Effect['action'],
  live?: LiveResource,
  inName: readonly string[] = [],
): Effect {
  const key = ports.keys.fingerprint;
  const paths = change.fields.map((field): PathEffect => {
    const { path, after, hashBefore, hashAfter, hashesKnown } = field;
    const before = hashBefore === undefined ? {} : { before: fingerprint(key, hashBefore) };
    const known = hashesKnown === undefined ? {} : { known: mapValues(hashesKnown, (hash) => fingerprint(key, hash)) };
    if (after.state === 'pending') return { path, ...before, waitsFor: after.ref, ...known };
    return { path, ...before, ...(hashAfter === undefined ? {} : { after: fingerprint(key, hashAfter) }) };
  });
  const inPaths = change.fields.flatMap(({ after }) => (after.state === 'pending' ? (after.on ?? [after.ref]) : []));
  const waitsFor = [...new Set([...inName, ...inPaths])].sort();
  return {
    address: addressOf(op, call, change),
    action,
    ...(action === 'replace' ? { order: ['delete', 'create'] as const } : {}),
    paths: paths.sort((a, b) => (a.path < b.path ? -1 : 1)),
    ...(live ? { before: fingerprint(key, live.hash) } : {}),
    ...(change.hash === undefined || waitsFor.length > 0 ? {} : { after: fingerprint(key, change.hash) }),
    waitsFor,
  };
}

const mapValues = <V, W>(map: Readonly<Record<string, V>>, change: (value: V) => W): Record<string, W> =>
  Object.fromEntries(Object.entries(map).map(([name, value]) => [name, change(value)]));

/**
 * Drops effects whose resource key contains a secret, so the rest can be stored. Such lines are normally refused earlier; a dropped effect
 * cannot be approved, so it is never applied. Adapter, account and attribute names are public and are not checked.
 */
export const withoutSecretNames = (
  { redactor }: Pick<InspectContext['ports'], 'redactor'>,
  effects: readonly Effect[],
): Effect[] =>
  effects.filter(({ address }) => !redactor.contains(String((JSON.parse(address) as readonly unknown[])[2])));
