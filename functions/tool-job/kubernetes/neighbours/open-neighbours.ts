/** What the scope's other lines declare in this commit. Nothing is read until an object may be moving. */

import { releaseLocation } from '../../../../shared/iac/kubernetes/limits.ts';
import { ManifestError } from '../../../../shared/iac/kubernetes/manifest-yaml.ts';
import { ownerOfLine } from '../../../../shared/iac/kubernetes/manifests/object-owner.ts';
import { withValues } from '../../../../shared/iac/kubernetes/manifests/release-values.ts';
import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { helm } from '../../../../shared/iac/kubernetes/tools/tools.ts';
import {
  type DeclaredRelease,
  isSameOwner,
  type RecordedRelease,
  type ScopeReleases,
} from '../../../../shared/model/iac/scope-releases.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { Cluster } from '../access/open-cluster.ts';
import { readManifests } from '../manifests/render.ts';
import type { NeighbourJob, Neighbours, Rendered } from '../rollout/neighbours.ts';
import type { Rollout } from '../rollout/rollout.ts';
import { readHolding, readReleased } from './holding.ts';
import { renderNeighbour } from './render-chart.ts';

export function openNeighbours(
  job: NeighbourJob,
  { run, uid }: Pick<Cluster, 'run' | 'uid'>,
  rollout: Rollout,
): Neighbours {
  const { cluster, kubectl } = rollout;
  const rendered = new Map<DeclaredRelease, Promise<Rendered | undefined>>();
  let listed: Promise<ScopeReleases> | undefined;
  let helmInstalled: Promise<void> | undefined;
  const isAt = ({ location, namespace, name }: DeclaredRelease | RecordedRelease): boolean =>
    location === releaseLocation(uid, namespace, name);
  const isHere = (line: DeclaredRelease): boolean =>
    isAt(line) || (line.secret !== undefined && line.secret === cluster.secret);

  async function load(): Promise<ScopeReleases> {
    if (!job.work.releases) return { declared: [], recorded: [], unreadable: [] };
    const bytes = await job.load(job.work.releases, 'source-unusable', 'the list of the scope’s releases');
    const { declared, recorded, unreadable }: ScopeReleases = JSON.parse(bytes.toString());
    const others = declared.filter((one) => !isSameOwner(one, ownerOfLine(cluster)));
    return {
      declared: others.filter((one) => isHere(one) || !one.location),
      recorded: recorded.filter(isAt),
      unreadable,
    };
  }

  async function objectsOfLine(line: DeclaredRelease): ReturnType<typeof renderNeighbour> {
    if (!line.chart)
      return {
        ...withValues(await readManifests(rollout, job.tree, line.manifests ?? '.'), line.variables),
        mayHide: () => false,
      };
    if (!cluster.chart) helmInstalled ??= job.install?.(helm);
    await helmInstalled;
    return renderNeighbour(job, { run, kubectl }, line, line.chart);
  }

  async function render(line: DeclaredRelease): Promise<Rendered | undefined> {
    try {
      const { objects, mayHide } = await objectsOfLine(line);
      return { addresses: (await kubectl.locate(objects, line.namespace)).map(addressOf), mayHide };
    } catch (error) {
      const isOfLine = error instanceof ToolFailed && !['timed-out', 'stopped'].includes(error.failure.cause);
      if (isOfLine || error instanceof ManifestError) return undefined;
      throw error;
    }
  }

  function list(): Promise<ScopeReleases> {
    listed ??= load();
    return listed;
  }

  return {
    list,
    isHere,
    holdingOf: (owner, object) => readHolding(rollout, owner, object),
    async released() {
      const objects: KubeObject[] = [];
      for (const owner of (await list()).recorded)
        if (!isSameOwner(owner, ownerOfLine(cluster))) objects.push(...(await readReleased(rollout, owner)));
      return objects;
    },
    render(line) {
      const result = rendered.get(line) ?? render(line);
      rendered.set(line, result);
      return result;
    },
  };
}
