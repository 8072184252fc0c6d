/** What the scope's other lines declare in this commit. Nothing is read until an object may be moving. */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { releaseLocation } from '../../../../shared/iac/kubernetes/limits.ts';
import { valuesJson } from '../../../../shared/iac/kubernetes/line-values.ts';
import { ManifestError } from '../../../../shared/iac/kubernetes/manifest-yaml.ts';
import { ownerOfLine } from '../../../../shared/iac/kubernetes/manifests/object-owner.ts';
import { withValues } from '../../../../shared/iac/kubernetes/manifests/release-values.ts';
import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { helm } from '../../../../shared/iac/kubernetes/tools/tools.ts';
import type { ChartSource } from '../../../../shared/model/iac/cluster-work.ts';
import {
  type DeclaredRelease,
  isSameOwner,
  type RecordedRelease,
  type ScopeReleases,
  unknownValue,
} from '../../../../shared/model/iac/scope-releases.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { RunTool } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import type { Cluster } from '../access/open-cluster.ts';
import { fetchChart } from '../helm/client/fetch-chart.ts';
import { chartFiles, isSubchart, jsonAsYaml, readValues } from '../helm/client/inputs.ts';
import { chartArgs, template } from '../helm/plan/render.ts';
import { objectsIn } from '../helm/release/rendering.ts';
import { readManifests } from '../manifests/render.ts';
import type { Kubectl } from '../objects/client.ts';
import type { NeighbourJob, Neighbours, Rendered } from '../rollout/neighbours.ts';
import type { Rollout } from '../rollout/rollout.ts';
import { conditionalObjects } from './conditional-objects.ts';
import { readHolding, readReleased } from './holding.ts';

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

/** Renders another line's chart, only to learn the names of its objects. Nothing of it is logged. @throws ToolFailed */
async function renderNeighbour(
  job: StackContext,
  { run, kubectl }: { readonly run: RunTool; readonly kubectl: Kubectl },
  line: DeclaredRelease,
  chart: ChartSource,
): Promise<Pick<Rendered, 'mayHide'> & { readonly objects: readonly KubeObject[] }> {
  const { variables, structured = {}, valuesFiles: varFiles } = line;
  const work = { ...job.work, variables, structured, root: { ...job.work.root, varFiles } };
  const folder = mkdtempSync(join(job.folder, 'neighbour-'));
  const other = { ...job, work, folder, log: { ...job.log, append: () => {} }, warn: () => {} };
  const archive = await fetchChart(other, run, chart);
  const flags = [
    `--namespace=${line.namespace}`,
    '--no-hooks',
    '--skip-schema-validation',
    ...(line.location ? ['--is-upgrade'] : []),
  ];
  const render = async (values: readonly string[]): Promise<KubeObject[]> =>
    (
      await template({ run, kubectl, log: other.log }, [...chartArgs(folder, line.name, archive, values), ...flags])
    ).flatMap(objectsIn);
  const values = readValues(other);
  // A template may need a list or a number where the stand-in is text. The chart's default has the right type.
  const known = JSON.stringify(JSON.parse(valuesJson(work)), (_, value) =>
    value === unknownValue ? undefined : value,
  );
  const objects = await render(values).catch(() => render([...values.slice(0, -1), jsonAsYaml(known)]));
  return {
    objects,
    mayHide: conditionalObjects({ files: textsOf(archive), values, release: line, rendered: objects }),
  };
}

const textsOf = (archive: Uint8Array): [path: string, text: string][] =>
  chartFiles(archive).flatMap(({ path, body }) =>
    isSubchart(path) ? textsOf(body) : [[path, Buffer.from(body).toString()]],
  );
