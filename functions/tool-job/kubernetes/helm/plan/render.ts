import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isSuccess } from '../../../process/run-tool.ts';
import type { Kubectl } from '../../objects/client.ts';
import { errorsOf, type Helm, helmFailed, helmOutput } from '../client/call.ts';
import { hasCrdFolder, type Inputs } from '../client/inputs.ts';
import { installation, isUnfinished } from '../release/history.ts';
import type { Release } from '../release/release.ts';
import { type Document, type Rendering, renderingOf, splitManifest } from '../release/rendering.ts';
import { releaseRecord } from '../release/revisions.ts';

export const releaseArgs = ({ job, cluster }: Release, archive: Uint8Array, values: Inputs['values']): string[] =>
  chartArgs(job.folder, cluster.name, archive, values);

/** Without `--reset-values`, a line that has lost its last value would get the previous revision's. */
export const upgrade = ['upgrade', '--install', '--reset-values', '--skip-crds'];

const isCrdFile = ({ source }: Document): boolean => /^[^/]+\/(?:charts\/[^/]+\/)*crds\//.test(source);

/**
 * Renders the next revision. `lookup` reads the cluster, and nothing is written.
 * @throws ToolFailed `plan-failed`, `busy`
 */
export async function render(release: Release, { chart, values }: Inputs): Promise<Rendering> {
  const archive = Buffer.from(chart, 'base64');
  const args = releaseArgs(release, archive, values);
  const latest = installation(await release.revisions()).at(-1);
  // Helm refuses even a dry run of an upgrade while the last operation is unfinished.
  const exact = latest && isUnfinished(latest) ? undefined : await dryRun(release, args);
  if (exact && !hasCrdFolder(archive)) return exact;
  const printed = await template(release, [...args, ...(latest ? ['--is-upgrade'] : [])]);
  const documents = printed.filter((document) => !isCrdFile(document));
  return { ...(exact ?? { documents, notes: '', isProvisional: true }), crds: printed.filter(isCrdFile) };
}

/** Undefined if the cluster lacks one of the kinds. */
async function dryRun({ run, log }: Release, args: readonly string[]): Promise<Rendering | undefined> {
  const end = await run({ program: 'helm', args: [...upgrade, ...args, '--dry-run=server', '--output=json'] });
  if (isSuccess(end)) return renderingOf(releaseRecord.parse(JSON.parse(end.stdout.toString('utf8'))));
  if (lacksKind.test(errorsOf(end))) return undefined;
  throw helmFailed(log, end, 'Rendering the chart', { cause: 'plan-failed' });
}

/** The release's name, its chart and its values as arguments. Values go in files, which keep types and secrets. */
export function chartArgs(folder: string, release: string, archive: Uint8Array, values: Inputs['values']): string[] {
  function written(name: string, body: Uint8Array | string): string {
    writeFileSync(join(folder, name), body, { mode: 0o600 });
    return join(folder, name);
  }
  const files = values.flatMap((text, index) => ['--values', written(`values-${index + 1}.yaml`, text)]);
  // Ownership is checked with the plan. The API server validates the objects.
  return [release, written('chart.tgz', archive), ...files, '--take-ownership', '--disable-openapi-validation'];
}

const lacksKind = /no matches for kind|ensure CRDs are installed/;

/** Only this command tells which subcharts' CRDs are enabled. For an unknown kind it must do without `lookup`. */
export async function template(
  release: Helm & { readonly kubectl: Kubectl },
  args: readonly string[],
): Promise<Document[]> {
  const { run, log, kubectl } = release;
  const command = ['template', ...args, '--include-crds'];
  const end = await run({ program: 'helm', args: [...command, '--dry-run=server'] });
  if (isSuccess(end)) return splitManifest(end.stdout.toString('utf8'));
  if (!lacksKind.test(errorsOf(end))) throw helmFailed(log, end, 'Rendering the chart', { cause: 'plan-failed' });
  const server = await kubectl.raw('/version');
  if (server.exit !== 0) throw kubectl.failure("read the cluster's version", server);
  const version = `--kube-version=${JSON.parse(server.stdout.toString('utf8')).gitVersion}`;
  const served = [...(await kubectl.kinds())].flatMap(([kind, { apiVersion }]) => [
    `--api-versions=${apiVersion}`,
    `--api-versions=${apiVersion}/${kind.split('.')[0]}`,
  ]);
  return splitManifest(await helmOutput(release, [...command, version, ...new Set(served)], 'plan-failed'));
}
