/** What an upgrade, a rollback and an uninstall share. */

import { type KubeObject, refOf, serializeObjects } from '../../../../../shared/iac/kubernetes/object.ts';
import { hasGeneratedName } from '../../../../../shared/iac/kubernetes/parse-objects.ts';
import { whyUnready } from '../../../../../shared/iac/kubernetes/rollout/readiness.ts';
import { isNamespace } from '../../../../../shared/iac/kubernetes/rollout/retention.ts';
import type { StackOutput, ToolFailure } from '../../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import { isSuccess } from '../../../process/run-tool.ts';
import { makeClaims } from '../../objects/claim-fields.ts';
import { undoConflictingEdits } from '../../objects/conflicting-edits.ts';
import { readObjects } from '../../objects/read-objects.ts';
import { protectKept, type Removal } from '../../rollout/removal.ts';
import { isRollback } from '../../rollout/rollback.ts';
import { showWaiting } from '../../rollout/rollout.ts';
import { overtaken, rejectOverwritten } from '../../rollout/still-applied.ts';
import { notReady } from '../../rollout/unready.ts';
import { waitUntilReady } from '../../rollout/wait.ts';
import { errorsOf, failedHookEvent, helmFailed } from '../client/call.ts';
import type { Compared } from '../plan/compare.ts';
import { isAbandoned, isOurRevision, rejectOthersOperation } from '../release/history.ts';
import { type Release, stateOf } from '../release/release.ts';
import { hooksOf } from '../release/rendering.ts';
import { markFailed, type Revision } from '../release/revisions.ts';

export const keepPolicy = 'helm.sh/resource-policy';

/** Helm's default. */
const historyLimit = 10;

/** The last revision, if no one else is working on it. @throws ToolFailed `busy` */
export async function idleRevision(release: Release): Promise<Revision | undefined> {
  const { cluster, operator } = release;
  const latest = (await release.revisions()).at(-1);
  rejectOthersOperation(latest, operator, `${cluster.name} -n ${cluster.namespace}`);
  return latest;
}

/** Marks an interrupted operation of ours as failed, so that Helm accepts the next one. */
export async function recover(release: Release): Promise<void> {
  const latest = (await release.revisions()).at(-1);
  if (!latest || !isAbandoned(latest, release.operator)) return;
  const { version, info } = latest.record;
  release.log.append(`Revision ${version} was left ${info.status} by a job that has ended. Marking it as failed.`);
  release.forgetRevisions();
  await markFailed(release, latest, `Interrupted while ${info.status}`);
}

export const timeoutArg = ({ cluster }: Release): string => `--timeout=${cluster.timeoutMs}ms`;

/**
 * Runs an upgrade or a rollback, and waits for the objects. Conflicts are forced, because the plan has shown them.
 * @throws ToolFailed `busy`, `not-ready`, `apply-failed`, `timed-out`, `stopped`
 */
export async function rollOut(
  release: Release,
  args: readonly string[],
  compared: Compared,
): Promise<Record<string, StackOutput>> {
  const { run, log, cluster } = release;
  const waiting = cluster.waits ? ['--wait', '--wait-for-jobs'] : [];
  const hooks = isRollback(release) ? ['--no-hooks'] : [];
  const flags = ['--server-side=true', '--force-conflicts', `--history-max=${historyLimit}`, timeoutArg(release)];
  await protectKept(release, compared.removal);
  await makeClaims(release, compared.claims);
  const edited = compared.objects.filter(({ edits }) => edits.length > 0);
  const declared = (version: 'desired' | 'previous'): KubeObject[] => edited.flatMap((object) => object[version] ?? []);
  const declarations = { desired: declared('desired'), previous: declared('previous'), manager: 'helm' };
  await undoConflictingEdits(release.job, release.kubectl, declarations);
  const revision = ((await release.revisions()).at(-1)?.record.version ?? 0) + 1;
  const { objects } = compared.contents;
  showWaiting(release, objects, objects);
  const end = await sparing(release, compared.removal, () =>
    run({ program: 'helm', args: [...args, ...flags, ...hooks, ...waiting] }),
  );
  release.forgetRevisions();
  async function settle(): Promise<Record<string, StackOutput>> {
    // Helm asks less of an object than we do.
    const outputs = await waitUntilReady(release, objects).finally(() => rejectOvertaken(release, revision));
    await rejectOverwritten(release, compared.objects, 'helm');
    return outputs;
  }
  if (isSuccess(end))
    return settle().catch((error) => failRevision(release, error, 'The objects did not become ready'));
  const failure = helmFailed(log, end, `helm ${args[0]}`, { cause: 'apply-failed' });
  const event = failedHookEvent(errorsOf(end));
  if (event !== undefined) throw (await hookFailed(release, compared, event)) ?? failure;
  if (!/not ready|deadline exceeded/.test(errorsOf(end))) throw failure;
  // Helm names only the objects. One more look adds their conditions and events.
  await waitUntilReady({ ...release, hasWaited: true }, objects);
  const advice = /resource Job\/\S+ not ready\. status: NotFound/.test(errorsOf(end))
    ? ' It kept waiting for a Job that had been deleted. Set the Job’s `ttlSecondsAfterFinished` above the `timeout`.'
    : '';
  throw new ToolFailed({
    cause: 'not-ready',
    message: `Helm did not find the objects ready within the line's \`timeout\`.${advice}`,
  });
}

/** Helm lets a rollback or an uninstall pass a waiting upgrade, which then still calls its revision `deployed`. */
async function rejectOvertaken(release: Release, version: number): Promise<void> {
  release.forgetRevisions();
  const revisions = await release.revisions();
  const latest = revisions.at(-1);
  const isInstalled = latest !== undefined && !latest.record.info.status.startsWith('uninstall');
  if (isInstalled && latest.record.version === version && isOurRevision(latest)) return;
  const own = revisions.find((revision) => revision.record.version === version && isOurRevision(revision));
  if (own?.record.info.status === 'deployed') await markFailed(release, own, 'Overtaken by another operation');
  release.forgetRevisions();
  throw overtaken(
    isInstalled ? `Its last revision, ${latest.record.version}, is not this run’s` : 'It was uninstalled',
  );
}

/** Explains the event's unfinished Jobs and Pods. Undefined if there are none, as when their policy deleted them. */
async function hookFailed(release: Release, { contents }: Compared, event: string): Promise<ToolFailed | undefined> {
  const hooks = contents.hooks.filter((hook) => !hasGeneratedName(hook) && hooksOf([hook], event).length > 0);
  const { live } = await readObjects(release.kubectl, hooks);
  const laggards = [...live.values()].flatMap((object) => {
    const unready = ['Job', 'Pod'].includes(object.kind) && whyUnready(object, object);
    return unready ? [{ object, ...unready }] : [];
  });
  return laggards.length === 0 ? undefined : notReady(release, `A ${event} hook did not succeed.`, laggards);
}

/** A revision that stayed `deployed` would pass the next run unchanged. */
export async function failRevision(release: Release, error: unknown, description: string): Promise<never> {
  const latest = (await release.revisions()).at(-1);
  if (latest?.record.info.status === 'deployed' && isOurRevision(latest))
    await markFailed(release, latest, description);
  throw error;
}

/** Helm deletes every object that leaves the manifest, unless the live one has this annotation. */
async function sparing<T>({ kubectl }: Release, { staying, deleted }: Removal, work: () => Promise<T>): Promise<T> {
  const exposed = [...staying, ...deleted.filter(isNamespace)].filter(
    ({ metadata }) => metadata.annotations?.[keepPolicy] !== 'keep',
  );
  if (exposed.length === 0) return work();
  const input = serializeObjects(exposed.map(refOf));
  const marked = await kubectl.call(['annotate', '--overwrite', '--filename=-', `${keepPolicy}=keep`], { input });
  if (marked.exit !== 0) throw kubectl.failure('protect the objects that must stay', marked);
  const result = await work();
  // If this fails, the annotation only keeps them for longer.
  await kubectl.call(['annotate', '--filename=-', `${keepPolicy}-`], { input, readsBack: true }).catch(() => undefined);
  return result;
}

/** Runs the writes. If they fail, unlocks the release and adds what was done to the error. */
export async function reporting<T>(release: Release, compared: Compared, writes: () => Promise<T>): Promise<T> {
  try {
    return await writes();
  } catch (error) {
    release.forgetRevisions();
    if (!(error instanceof ToolFailed) || ['busy', 'state-moved'].includes(error.failure.cause)) throw error;
    throw new ToolFailed({ ...error.failure, ...(await aftermath(release, compared).catch(() => ({}))) });
  }
}

async function aftermath(release: Release, { objects }: Compared): Promise<Partial<ToolFailure>> {
  // An interrupt kills `helm rollback` at once, and a failed hook leaves it pending too.
  const latest = (await release.revisions()).at(-1);
  if (latest?.record.info.status.startsWith('pending-')) await recover(release);
  const changing = objects.filter(({ actions }) => actions.length > 0);
  const refs = changing.flatMap(({ desired, live }) => desired ?? live ?? []);
  const { live } = await readObjects(release.kubectl, refs, { readsBack: true });
  const versionOf = (object: KubeObject | undefined): unknown =>
    object?.metadata['generation'] ?? object?.metadata['resourceVersion'];
  const { done = [], notDone = [] } = Object.groupBy(changing, (object) =>
    (object.desired ? versionOf(live.get(object.address)) !== versionOf(object.live) : !live.has(object.address))
      ? 'done'
      : 'notDone',
  );
  const addresses = (list: typeof changing): string[] => list.map(({ address }) => address);
  return { done: addresses(done), notDone: addresses(notDone), ...stateOf(await release.revisions()) };
}
