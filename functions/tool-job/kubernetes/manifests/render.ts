import { posix } from 'node:path';
import { resolvePath, type SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import { ManifestError } from '../../../../shared/iac/kubernetes/manifest-yaml.ts';
import { isReserved } from '../../../../shared/iac/kubernetes/manifests/inventory.ts';
import { withValues } from '../../../../shared/iac/kubernetes/manifests/release-values.ts';
import { addressOf, type KubeObject } from '../../../../shared/iac/kubernetes/object.ts';
import { parseObjects } from '../../../../shared/iac/kubernetes/parse-objects.ts';
import { maxBytes } from '../../../../shared/input/limits.ts';
import { imagePrefix } from '../../../../shared/model/iac/cluster-work.ts';
import { compareTexts } from '../../../../shared/text/compare.ts';
import { listed } from '../../../../shared/text/quoted.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { rejectGaps } from '../../stack/check-source.ts';
import { checkKustomization, checkSize, fileText, kustomizationNames } from '../access/kustomization.ts';
import type { Rollout } from '../rollout/rollout.ts';

const unusable = (message: string): ToolFailed => new ToolFailed({ cause: 'source-unusable', message });

/** The objects that the line declares, with its values and images. @throws ToolFailed `source-unusable` */
export async function renderManifests(rollout: Rollout, tree: SourceTree): Promise<readonly KubeObject[]> {
  const { job, cluster } = rollout;
  const { objects, unused } = await readManifests(rollout, tree, cluster.manifests ?? '.')
    .then((read) => withValues(read, job.work.variables))
    .catch((error: unknown) => {
      throw error instanceof ManifestError ? unusable(error.message) : error;
    });
  const images = unused.flatMap((name) => (name.startsWith(imagePrefix) ? [name.slice(imagePrefix.length)] : []));
  // Going on would release whatever tag the files happen to name.
  if (images.length > 0)
    throw unusable(
      `No container uses ${listed(images)}. In \`images\`, name each image as the manifests do, without its tag.`,
    );
  if (unused.length > 0)
    job.warn({ code: 'TOOL_WARNING', message: `No manifest uses the line’s \`values\` ${listed(unused)}.` });
  const reserved = objects.find(isReserved);
  if (reserved)
    throw unusable(`Rename ${job.log.mask(addressOf(reserved))}: Lockkeeper keeps its inventories under such names.`);
  return objects;
}

/** Without the line's values. @throws ToolFailed, ManifestError */
export async function readManifests({ kubectl, job }: Rollout, tree: SourceTree, given: string): Promise<KubeObject[]> {
  const named = resolvePath(tree, '.', given) ?? given;
  const path = kustomizationNames.includes(posix.basename(named)) ? posix.dirname(named) : named;
  if (!hasAny(tree, path, kustomizationNames)) {
    const files = new Set(tree.files.has(path) ? [path] : manifestFiles(tree, path, new Set()));
    if (files.size === 0) throw unusable(`The commit has no .yaml, .yml or .json file in ${given}. Correct \`path\`.`);
    const bodyOf = (file: string): Uint8Array => tree.files.get(file)?.body ?? new Uint8Array();
    const size = [...files].reduce((sum, file) => sum + bodyOf(file).length, 0);
    checkSize(`The content of ${given}`, size, maxBytes.manifests, splitAdvice);
    return [...files].flatMap((file) => parseObjects(manifestText(job, bodyOf(file), file), file));
  }
  checkKustomization(tree, path);
  const output = await kubectl.call(['kustomize', `./${path}`]);
  kubectl.log.append(output.stderr);
  if (output.exit !== 0)
    throw new ToolFailed({ cause: 'plan-failed', message: `kubectl could not build the kustomization in ${path}.` });
  checkSize(`The output of the kustomization in ${path}`, output.stdout.length, maxBytes.manifests, splitAdvice);
  return parseObjects(output.stdout.toString(), `the output of the kustomization in ${path}`);
}

const splitAdvice = 'Split the manifests between several lines.';

/** kubectl, too, replaces the bytes that are not UTF-8. */
function manifestText(job: Rollout['job'], bytes: Uint8Array, file: string): string {
  const { text, damagedLine } = fileText(bytes, file);
  if (damagedLine !== undefined) {
    const message = `${file} is not UTF-8 at line ${damagedLine}, so some characters become U+FFFD. Save it as UTF-8.`;
    job.warn({ code: 'TOOL_WARNING', message });
  }
  return text.replace(/^\uFEFF/, '');
}

const hasAny = (tree: SourceTree, folder: string, names: readonly string[]): boolean =>
  names.some((name) => tree.folders.get(folder)?.has(name));

/**
 * The files in a folder and below it, by name. A file that is skipped would be planned as a deletion, so a gap is an
 * error.
 */
function manifestFiles(tree: SourceTree, folder: string, seen: Set<string>): string[] {
  const gap = tree.gaps.get(folder);
  if (gap) rejectGaps([gap]);
  if (seen.has(folder)) return [];
  seen.add(folder);
  if (hasAny(tree, folder, kustomizationNames))
    throw unusable(`${folder} is a kustomization. Set \`path\` to it, or to a kustomization that lists it.`);
  if (hasAny(tree, folder, ['Chart.yaml']))
    throw unusable(`${folder} is a Helm chart. Release it with a \`helm.release\` line, and leave it out of \`path\`.`);
  const names = [...(tree.folders.get(folder) ?? [])].filter((name) => !name.startsWith('.')).sort(compareTexts);
  return names.flatMap((name) => {
    const path = resolvePath(tree, folder, name) ?? '';
    const isManifest = /\.(?:ya?ml|json)$/.test(name);
    if (isManifest && tree.files.has(path)) return [path];
    if (isManifest && !tree.folders.has(path) && !tree.gaps.has(path))
      throw unusable(`${posix.join(folder, name)} is a link to a file that the commit lacks.`);
    return isManifest || tree.folders.has(path) || tree.gaps.get(path)?.folder ? manifestFiles(tree, path, seen) : [];
  });
}
