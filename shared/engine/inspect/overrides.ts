import type { Problem } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import { isAppliedWhole } from '../../model/run/lines/line-spec.ts';
import { heldBackLabel } from '../../model/run/report.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { bindAcceptance, type DriftedResource, endAcceptance, isAcceptRun } from '../../store/overrides/acceptance.ts';
import { isAdoptRun } from '../../store/overrides/adoption.ts';
import { type ObservedResources, storeObserved } from '../../store/overrides/observed.ts';
import type { Override } from '../../store/overrides/override.ts';
import { runTtl } from '../../store/runs/run-log.ts';
import { formatUtc } from '../../time/timestamps.ts';
import { storableIdAndLabel } from '../values/secret-in-identity.ts';
import type { EvaluatedResource, InspectContext, Inspection } from './ownership/context.ts';
import type { Evidence, Verdict } from './ownership/evaluate-resource.ts';
import { recordSwitch } from './record-switch.ts';

export const isRefusedForDrift = (verdict: Verdict): boolean =>
  verdict.do === 'refuse' && verdict.problem.code === 'DRIFT_CHANGED';

/** The identity and live fingerprint that an acceptance is bound to. */
export const driftSnapshotOf = (
  { ports, call }: Pick<InspectContext, 'ports' | 'call'>,
  { op, change, live }: Evidence,
): DriftedResource | undefined =>
  live && snapshotOf(ports, { adapter: op.adapter, account: call.identity, key: change.key }, live);

/** A promotion's hash is constant, so that its approval survives the promotion. Each switch of it is still another drift. */
export const driftHashOf = ({ hash, switched }: LiveResource): string =>
  switched ? sha256(`${hash} ${switched.deployment}`) : hash;

function snapshotOf(ports: InspectContext['ports'], identity: Identity, live: LiveResource): DriftedResource {
  const { id } = storableIdAndLabel(ports, live);
  const held = fingerprint(ports.keys.fingerprint, driftHashOf(live));
  return { identity: identityHash(identity), held, ...(id !== undefined && { id }) };
}

const foundIn = ({ ports }: InspectContext, resources: readonly EvaluatedResource[]): ObservedResources =>
  resources.flatMap(({ identity, live }) => (live ? [snapshotOf(ports, identity, live)] : []));

/**
 * Stores refused drift before it is shown, so that a later acceptance covers exactly that state. An acceptance given before anything was shown
 * is bound to what its run finds, or ended if there is no drift.
 */
export async function recordShownDrift(job: InspectContext, inspection: Inspection): Promise<void> {
  const { resources, refusal, accepted } = inspection;
  const { ports, scope, run, line } = job;
  await recordSwitch(job, resources);
  if (refusal?.code === 'NOTHING_TO_ACCEPT') return endAcceptance(ports, scope, run.id, line.spec.id);
  const refused = resources.filter(({ verdict }) => isRefusedForDrift(verdict));
  const until = runTtl(ports.clock.now());
  if (refused.length > 0)
    await storeObserved(ports, scope, line.spec.id, 'accept', { run: run.id, resources: foundIn(job, refused), until });
  const left = resources.filter(({ verdict }) => verdict.do === 'leave' && verdict.drift?.accepted);
  if (!refusal && accepted) await bindAcceptance(ports, scope, accepted, foundIn(job, left));
}

/**
 * Refuses to accept a line without drift, since that would cover future changes that no one has seen. Applies only to the first round; by
 * later rounds the drift may have been resolved.
 */
export function nothingToAccept({ run, line }: Pick<InspectContext, 'run' | 'line'>): Problem | undefined {
  if (!isAcceptRun(run, line.spec.id) || run.round > 1) return undefined;
  if (isAppliedWhole(line.spec))
    return {
      code: 'NOTHING_TO_ACCEPT',
      message: `Cannot accept drift on line ${line.spec.id}: drift does not block a Terraform or Pulumi stack.`,
      hint: 'To keep the edit, set it in the stack’s source files, or list it in `ignore_changes` or `ignoreChanges`. `drift.ignore` only stops the reports: the next apply still overwrites the edit.',
    };
  return {
    code: 'NOTHING_TO_ACCEPT',
    message: `Line ${line.spec.id} has no edited resource, so there is nothing to accept. A deletion cannot be accepted.`,
  };
}

/** Note for a line that was left unchanged because a user accepted its drift. @param unapplied its other changes, if any. */
export function acceptanceNote({ until = '', by, reason }: Override, unapplied: string): Record<string, string> {
  const others = unapplied === '' ? '' : `; ${heldBackLabel}: ${unapplied}`;
  return { accepted: `left unchanged until ${formatUtc(until)}, accepted by ${by.name}: ${reason}${others}` };
}

/** Whether the line overwrites an unmanaged resource, or would do so if a user allowed it. */
export const isAdoption = (verdict: Verdict | undefined): boolean =>
  (verdict?.do === 'update' && verdict.adopts === true) ||
  (verdict?.do === 'refuse' && verdict.problem.code === 'ADOPT_REQUIRED');

/** Stores the resources that need adoption before they are shown, so that a later override covers exactly that state. */
export async function recordShownAdoptions(job: InspectContext, { refusal, resources }: Inspection): Promise<void> {
  const { ports, scope, run, line } = job;
  if (refusal?.code !== 'ADOPT_REQUIRED') return;
  const found: ObservedResources = resources.flatMap(({ verdict, live, identity }) =>
    isAdoption(verdict) && live
      ? [{ identity: identityHash(identity), held: fingerprint(ports.keys.fingerprint, live.hash) }]
      : [],
  );
  const until = runTtl(ports.clock.now());
  await storeObserved(ports, scope, line.spec.id, 'lift', { run: run.id, resources: found, until });
}

/**
 * Refuses an adopt command for a line with nothing to adopt, instead of applying unrelated changes. Resources that this run adopted in an
 * earlier attempt or round still count.
 */
export function nothingToAdopt(job: InspectContext, resources: readonly EvaluatedResource[]): Problem | undefined {
  const { run, line, ledger } = job;
  if (!isAdoptRun(run, line.spec.id)) return undefined;
  if (resources.some(({ verdict }) => isAdoption(verdict) || verdict.do === 'adopt')) return undefined;
  const taken = ledger?.entries.some(
    (entry) => entry.createdBy === 'adopted' && (entry.run === run.id || entry.updatedBy === run.id),
  );
  return taken ? undefined : { code: 'NOTHING_TO_ADOPT', message: `Line ${line.spec.id} has nothing to adopt.` };
}
