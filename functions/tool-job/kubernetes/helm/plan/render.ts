import { isSuccess } from '../../../process/run-tool.ts';
import { errorsOf, helmFailed } from '../client/call.ts';
import { hasCrdFolder, type Inputs } from '../client/inputs.ts';
import { installation, isUnfinished } from '../release/history.ts';
import type { Release } from '../release/release.ts';
import { type Document, type Rendering, renderingOf } from '../release/rendering.ts';
import { releaseRecord } from '../release/revisions.ts';
import { chartArgs, lacksKind, template } from './template.ts';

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
