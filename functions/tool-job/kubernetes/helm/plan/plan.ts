import { gunzipSync, gzipSync } from 'node:zlib';
import { fullDiff } from '../../../../../shared/iac/diff/full-diff.ts';
import { addressOf, byAddress, isCrd, type KubeObject } from '../../../../../shared/iac/kubernetes/object.ts';
import { isNamespace, isVolume, reasonToKeep } from '../../../../../shared/iac/kubernetes/rollout/retention.ts';
import { valueAt } from '../../../../../shared/json/attribute-path.ts';
import type { Json } from '../../../../../shared/json/json-value.ts';
import { sha256 } from '../../../../../shared/json/sha256.ts';
import type { StackAction, StackChange, StackPlan } from '../../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import type { TakenContent } from '../../objects/taken-content.ts';
import { namespaceMissing, readNamespace } from '../../rollout/namespaces.ts';
import { readOutputs, usedSources } from '../../rollout/outputs.ts';
import { isRollback } from '../../rollout/rollback.ts';
import { wouldWait } from '../../rollout/wait.ts';
import { chartVersion, type Inputs, inputsDigest } from '../client/inputs.ts';
import { hasSucceeded, inputsOf, installation, isOurRevision, isUnchecked } from '../release/history.ts';
import { keyed, keyedLabel, type Release, stateOf, withRevision } from '../release/release.ts';
import { isHook, type Rendering } from '../release/rendering.ts';
import type { Revision } from '../release/revisions.ts';
import { rollbackNoteOf, wholeRendering } from '../release/rollback-note.ts';
import { type Compared, compare } from './compare.ts';
import { describeHooks } from './hook-changes.ts';
import { render } from './render.ts';

/** Everything that an approval binds. */
export interface SavedRelease {
  readonly format: 1;
  readonly location: string;
  /** The lineage and number of the last revision, even an uninstalled one. */
  readonly base: string;
  readonly rollsBack?: true;
  /** Absent for a destroy. */
  readonly next?: { readonly inputs: Inputs; readonly rendering: Rendering };
  /** By address, a digest of each readable object's UID and drift. */
  readonly observed: Readonly<Record<string, string>>;
  readonly taken?: TakenContent;
}

export interface ReleasePlan {
  readonly plan: Omit<StackPlan, 'version'>;
  readonly saved: SavedRelease;
  readonly compared: Compared;
}

export const unpackSaved = (bytes: Uint8Array): SavedRelease => JSON.parse(gunzipSync(bytes).toString('utf8'));

export function baseOf(revisions: readonly Revision[]): string {
  const record = revisions.at(-1)?.record;
  return record ? `${record.info.first_deployed}#${record.version}` : '';
}

export const inputsLabel = ({ job }: Release, inputs: Inputs): string => keyedLabel(job, inputsDigest(inputs));

export const observedIn = ({ objects }: Compared): SavedRelease['observed'] =>
  Object.fromEntries(
    objects
      .filter(({ isUnreadable, desired, actions }) => !isUnreadable && (desired !== undefined || actions.length > 0))
      .map(({ address, live, edits }) => [address, sha256(JSON.stringify([live?.metadata.uid, edits]))]),
  );

/**
 * @param inputs undefined for a destroy.
 * @param earlier the approved plan that this one is compared with.
 */
export async function planRelease(release: Release, inputs?: Inputs, earlier?: SavedRelease): Promise<ReleasePlan> {
  const { job, location, log } = release;
  const revisions = await release.revisions();
  const [base, latest] = [baseOf(revisions), installation(revisions).at(-1)];
  const label = inputs && inputsLabel(release, inputs);
  const known = inputs && (await knownRendering(release, inputs, earlier));
  const rendering = inputs && (known ?? (await render(release, inputs)));
  const compared = await compare(release, rendering);
  if (inputs) usedSources(release, compared.contents.objects);
  if (inputs && !release.cluster.createsNamespace && (await readNamespace(release)) === 'missing')
    throw namespaceMissing(release);
  const live = compared.objects.flatMap((object) => (object.desired && object.live) ?? []);
  const rollsBack = isRollback(release);
  // Hooks and unused values are nothing to roll back. The release that follows a rollback runs what that skipped.
  const isCurrent =
    latest?.record.info.status === 'deployed' &&
    isOurRevision(latest) &&
    (rollsBack || (inputsOf(latest) === label && !rollbackNoteOf(latest))) &&
    !(isUnchecked(latest, release.cluster.recorded) && (await wouldWait(release, live)));

  const own = (action: StackAction, paths: string[] = []): StackChange[] => [
    { address: release.address, type: 'Release', actions: [action], paths },
  ];
  function unbound(): readonly StackChange[] {
    const { changes } = compared.plan;
    if (!inputs) return latest ? [...changes, ...own('delete')] : changes;
    if (changes.length > 0 || isCurrent) return changes;
    // Only hooks or unused values differ, or the last revision failed or is not ready.
    return latest ? own('update', [inputsOf(latest) === label ? 'status' : 'chart or values']) : own('create');
  }
  // A rendering may never repeat itself, so the fingerprints cover what it is made from.
  const changes = unbound().map((change) => ({
    ...change,
    after: keyed(job, [location, base, label, change.address, ...(rollsBack ? ['rollback'] : [])]),
  }));

  if (changes.length > 0) rejectLossByHook(release, compared);

  const next = inputs && rendering && { inputs, rendering };
  const saved: SavedRelease = {
    format: 1,
    location,
    base,
    ...(rollsBack && { rollsBack }),
    ...(next && { next }),
    observed: observedIn(compared),
    taken: compared.takenContent,
  };
  const bytes = gzipSync(JSON.stringify(saved));
  const outputs =
    latest && inputs && changes.length === 0
      ? withRevision(readOutputs(release, live), stateOf(revisions))
      : readOutputs(release, []);
  const released = compared.objects.flatMap(({ previous, live }) => (previous ? (live ?? previous) : []));
  const described = inputs && changes.length > 0 && !rollsBack ? describeHooks(job, compared) : {};
  const hooks = described.hooks ?? (changes.length > 0 ? compared.hooks : []);
  const diffs = [compared.plan.diff, releaseDiff(release, changes, latest, inputs), described.diff];
  const plan = {
    ...compared.plan,
    ...stateOf(revisions),
    changes,
    outputs,
    current: withRevision(readOutputs(release, released), stateOf(revisions)),
    saved: { bytes: bytes.toString('base64'), sha256: sha256(bytes) },
    ...described,
    ...(job.work.diff && { diff: diffs.filter(Boolean).join('\n\n') }),
    ...(hooks.length > 0 && { hooks: hooks.map((hook) => ({ ...hook, address: log.mask(hook.address) })) }),
    ...(compared.removal.kept.length > 0 && { kept: compared.removal.kept }),
  };
  return { plan, saved, compared };
}

/** The diff's entry for the release itself, if that is among the changes. */
function releaseDiff(
  { address, log }: Release,
  changes: readonly StackChange[],
  last?: Revision,
  next?: Inputs,
): string {
  const own = changes.filter((change) => change.address === address);
  if (own.length === 0) return '';
  const before = { chart: { version: valueAt(last?.record as Json, ['chart', 'metadata', 'version']) ?? null } };
  const after = next && { chart: { version: chartVersion(next) } };
  return fullDiff(own, new Map([[address, { before, after, unknown: undefined, sensitive: [] }]]), log.maskValue);
}

/**
 * The same chart and values keep the rendering that they were approved or installed with. Otherwise a random value, a
 * time or `.Release.Revision` would be a change in every plan, and repairing one object would rotate every password.
 */
async function knownRendering(
  release: Release,
  inputs: Inputs,
  earlier?: SavedRelease,
): Promise<Rendering | undefined> {
  const revisions = await release.revisions();
  const isSameBase = earlier?.location === release.location && earlier.base === baseOf(revisions);
  if (isSameBase && earlier.next && inputsDigest(earlier.next.inputs) === inputsDigest(inputs))
    return earlier.next.rendering;
  const ours = installation(revisions).findLast(
    (revision) => isOurRevision(revision) && (!isRollback(release) || hasSucceeded(revision)),
  );
  return ours && hasSucceeded(ours) && inputsOf(ours) === inputsLabel(release, inputs)
    ? wholeRendering(ours)
    : undefined;
}

/**
 * Before Helm runs a hook, it deletes the existing object of that name, even one that Lockkeeper would keep.
 * @throws ToolFailed `plan-failed`
 */
function rejectLossByHook(release: Release, { contents, hooks, objects }: Compared): void {
  const running = new Set(hooks.map(({ address }) => address));
  const deleting = byAddress(contents.hooks.filter((hook) => running.has(addressOf(hook)) && isDeletedByHelm(hook)));
  for (const { address, live } of objects) {
    const reason = live && deleting.has(address) ? reasonToSpare(release, live) : undefined;
    if (reason === undefined) continue;
    const message = `Helm would delete ${address} to run it as a hook, but ${reason}. Remove the hook annotation, or keep only \`pre-install\`.`;
    throw new ToolFailed({ cause: 'plan-failed', message: release.log.mask(message) });
  }
}

/** Without a policy, Helm uses `before-hook-creation`. It never deletes a CRD. */
function isDeletedByHelm(hook: KubeObject): boolean {
  const policy = hook.metadata.annotations?.['helm.sh/hook-delete-policy'];
  return !isCrd(hook) && (policy === undefined || /before-hook-creation|hook-succeeded|hook-failed/i.test(policy));
}

/** Charts commonly recreate a hook that has the `keep` annotation, so that counts only on an object that was no hook. */
function reasonToSpare({ cluster }: Release, live: KubeObject): string | undefined {
  if (isNamespace(live)) return 'that would delete everything in it';
  return isHook(live) && !isVolume(live) ? undefined : reasonToKeep(live, cluster);
}
