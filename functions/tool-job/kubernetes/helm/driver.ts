import { readFileSync } from 'node:fs';
import { addressOf, byAddress } from '../../../../shared/iac/kubernetes/object.ts';
import { withShownValues } from '../../../../shared/iac/values/compare-changes.ts';
import { type StateFacts, sampleResources } from '../../../../shared/model/iac/state-facts.ts';
import type { StackChange, StackPlan } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { ApplyResult, PlanToApply, StackDriver } from '../../stack/driver.ts';
import { splitSavedPlan } from '../../stack/generated-files.ts';
import { rejectBlockedPlan } from '../../stack/in-cluster.ts';
import { toolVersion } from '../access/version.ts';
import type { LiveObjects } from '../objects/read-objects.ts';
import { changedSincePlan } from '../objects/taken-content.ts';
import type { NeighbourJob, OpenNeighbours } from '../rollout/neighbours.ts';
import { isRollback } from '../rollout/rollback.ts';
import { waitUntilReady } from '../rollout/wait.ts';
import { idleRevision, recover } from './apply/operation.ts';
import { uninstallRelease } from './apply/uninstall.ts';
import { restoreRelease, upgradeRelease } from './apply/upgrade.ts';
import { fetchChart, isDownloaded } from './client/fetch-chart.ts';
import { chartDigest, type Inputs, readValues } from './client/inputs.ts';
import { type Compared, compare } from './plan/compare.ts';
import { baseOf, observedIn, planRelease, type ReleasePlan, type SavedRelease, unpackSaved } from './plan/plan.ts';
import { openRelease, type Release, resultOf, stateOf } from './release/release.ts';

const seenIn = ({ objects }: Compared): LiveObjects => ({
  live: byAddress(objects.flatMap(({ live }) => live ?? [])),
  forbidden: new Set(),
  unserved: new Set(),
});

const stale = (why: string): ToolFailed =>
  new ToolFailed({ cause: 'state-moved', message: `${why} Nothing was applied.` });

export function helmDriver(job: NeighbourJob, openNeighbours: OpenNeighbours): StackDriver {
  const { work } = job;
  const { cluster } = work;
  if (!cluster?.chart) throw new ToolFailed({ cause: 'source-unusable', message: 'The line names no chart.' });
  const { chart } = cluster;
  let release: Release;
  let helmVersion = '';
  /** The plan that this job created, if any. */
  let own: ReleasePlan | undefined;

  async function readState(): Promise<StateFacts> {
    const { location, address } = release;
    const { state } = stateOf(await release.revisions());
    const marks = state ? [{ address, ids: [location, state.lineage], provider: 'helm' }] : [];
    return { location, ...state, ...sampleResources(marks) };
  }

  async function plan(version: string): Promise<StackPlan> {
    const { destroys, generatedBy } = work;
    await idleRevision(release);
    // Helm renders the next revision exactly only once the last one has ended.
    if (work.do !== 'plan' && !destroys) await recover(release);
    const values = destroys ? undefined : readValues(job);
    const inputs = values && { values, chart: (await fetchChart(job, release.run, chart)).toString('base64') };
    // Without the approved plan the chart is rendered again, and the comparison with the approved changes decides.
    const earlier = await (generatedBy &&
      job
        .load(generatedBy, 'plan-altered', 'the saved plan')
        .then((bytes) => unpackSaved(splitSavedPlan(bytes).plan))
        .catch(() => undefined));
    own = await planRelease(release, inputs, earlier);
    return { ...own.plan, version };
  }

  async function apply({ file, changes }: PlanToApply): Promise<ApplyResult> {
    const { saved, compared } = own ?? (await verified(unpackSaved(readFileSync(file ?? '')), changes));
    const described = withShownValues(changes, compared.plan.changes);
    return saved.next
      ? upgradeRelease(release, saved.next, compared, described)
      : uninstallRelease(release, compared, described);
  }

  async function leaveAsIs(): Promise<ApplyResult> {
    const { compared } = own as ReleasePlan;
    const { objects } = compared.contents;
    // An unchanged release waits only for the addresses that other lines use.
    const unchanged = { ...release, cluster: { ...release.cluster, waits: false } };
    return resultOf(release, objects, await waitUntilReady(unchanged, objects, seenIn(compared)));
  }

  /** @throws ToolFailed `state-moved`, `busy` */
  async function verified(
    saved: SavedRelease,
    changes: readonly StackChange[],
  ): Promise<{ readonly saved: SavedRelease; readonly compared: Compared }> {
    if (saved.location !== release.location) throw stale('The plan was made for another cluster.');
    if ((saved.rollsBack ?? false) !== isRollback(release))
      throw stale(`The plan was made for a ${saved.rollsBack ? 'rollback' : 'release'}.`);
    await idleRevision(release);
    if (saved.base !== baseOf(await release.revisions()))
      throw stale('The release has a newer revision than the plan.');
    if (saved.next && (await hasMoved(saved.next.inputs))) throw stale('The chart was republished with other content.');
    const compared = await compare(release, saved.next?.rendering);
    const planned = new Set(changes.map(({ address }) => address));
    const moved = [
      ...Object.entries(observedIn(compared)).flatMap(([address, now]) =>
        (saved.observed[address] ?? now) === now ? [] : [address],
      ),
      ...changedSincePlan(saved.taken, compared.takenContent),
      ...compared.removal.deleted.map(addressOf).filter((address) => !planned.has(address)),
    ];
    if (moved.length > 0) throw stale(job.log.mask(`${moved[0]} has changed since the plan was created.`));
    // The engine could not judge the objects that the plan's role was unable to read.
    const isUnseen = ({ address }: { readonly address: string }): boolean => !(address in saved.observed);
    const { changes: fresh, drift } = compared.plan;
    const unseen = { changes: fresh.filter(isUnseen), drift: drift.filter(isUnseen), outputs: {}, version: '' };
    const { mustAdopt: _, ...line } = release.cluster;
    rejectBlockedPlan({ ...work, cluster: line }, {}, unseen);
    return { saved, compared };
  }

  async function hasMoved(inputs: Inputs): Promise<boolean> {
    if (!isDownloaded(job, chart)) return false;
    try {
      return (
        chartDigest(await fetchChart(job, release.run, chart)) !== chartDigest(Buffer.from(inputs.chart, 'base64'))
      );
    } catch (error) {
      if (!(error instanceof ToolFailed) || error.failure.cause !== 'init-failed') throw error;
      job.warn({
        code: 'TOOL_WARNING',
        message: 'The chart cannot be downloaded again, so the approved copy is used.',
      });
      return false;
    }
  }

  return {
    async version() {
      helmVersion = await toolVersion(job);
      return helmVersion;
    },
    async prepare() {
      release = await openRelease(job, cluster, helmVersion, openNeighbours);
    },
    readState: () => readState().catch(() => undefined),
    plan,
    apply: (approved) => apply(approved).finally(release.labelNamespaces),
    leaveAsIs,
    restore: (to) => restoreRelease(release, to),
  };
}
