/** Runs `helm template` against the cluster. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isSuccess } from '../../../process/run-tool.ts';
import type { Kubectl } from '../../objects/client.ts';
import { errorsOf, type Helm, helmFailed, helmOutput } from '../client/call.ts';
import type { Inputs } from '../client/inputs.ts';
import { type Document, splitManifest } from '../release/rendering.ts';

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

export const lacksKind = /no matches for kind|ensure CRDs are installed/;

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
