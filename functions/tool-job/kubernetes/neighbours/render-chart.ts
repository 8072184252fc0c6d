/** Renders another line's chart, only to learn the names of its objects. Nothing of it is logged. */

import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { valuesJson } from '../../../../shared/iac/kubernetes/line-values.ts';
import type { KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import type { ChartSource } from '../../../../shared/model/iac/cluster-work.ts';
import { type DeclaredRelease, unknownValue } from '../../../../shared/model/iac/scope-releases.ts';
import type { RunTool } from '../../process/run-tool.ts';
import type { StackContext } from '../../stack/driver.ts';
import { fetchChart } from '../helm/client/fetch-chart.ts';
import { chartFiles, isSubchart, jsonAsYaml, readValues } from '../helm/client/inputs.ts';
import { chartArgs, template } from '../helm/plan/template.ts';
import { objectsIn } from '../helm/release/rendering.ts';
import type { Kubectl } from '../objects/client.ts';
import type { Rendered } from '../rollout/neighbours.ts';
import { conditionalObjects } from './conditional-objects.ts';

/** @throws ToolFailed */
export async function renderNeighbour(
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
