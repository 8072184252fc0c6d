import { posix } from 'node:path';
import type { ToolWork } from '../../model/iac/tool-work.ts';
import { patternOf } from '../checkout/globs.ts';
import { expand, matchPaths, resolvePath, type SourceTree } from '../checkout/tree.ts';

/**
 * The files that name other files: a chart's `file://` dependencies, and a kustomization's bases, patches and
 * generators.
 */
const indexFile = /(?:^|\/)(?:(?:Chart|requirements)\.yaml|kustomization\.ya?ml|Kustomization)$/;

export type ClusterSource = Pick<NonNullable<ToolWork['cluster']>, 'chart' | 'manifests'>;

/**
 * The files and gaps that a release or a set of manifests may read. Any word of an index file that is a path counts.
 */
export function clusterFiles(tree: SourceTree, source: ClusterSource, valuesFiles: readonly string[]): Set<string> {
  const paths = new Set([...ownPaths(source), ...valuesFiles].flatMap((path) => expand(tree, path)));
  for (const path of paths)
    for (const found of namedBy(tree, path).flatMap((target) => expand(tree, target))) paths.add(found);
  return paths;
}

const ownPaths = ({ chart, manifests }: ClusterSource): string[] => [
  ...(chart && 'folder' in chart ? [chart.folder] : []),
  ...(manifests === undefined ? [] : [manifests]),
];

/** The paths that the words of an index file would name. They need not exist. */
function namedBy(tree: SourceTree, path: string): string[] {
  if (!indexFile.test(path)) return [];
  const text = textOf(tree, path).replace(/(?<!\S)#.*/g, '');
  const quoted = text.match(/(?<=["'])[^"'\n]+(?=["'])/g) ?? [];
  return [...text.split(/[\s"',=[\]{}]+/), ...quoted]
    .filter((word) => /^[^/]/.test(word))
    .flatMap((word) => resolvePath(tree, posix.dirname(path), word.replace(/^file:\/\//, '')) ?? []);
}

const textOf = (tree: SourceTree, path: string): string => new TextDecoder().decode(tree.files.get(path)?.body);

/** Those of {@link clusterFiles} that Helm, kustomize or the reader of a plain folder do load. */
export function loadedByCluster(tree: SourceTree, source: ClusterSource, valuesFiles: readonly string[]): string[] {
  const paths = new Set([...ownPaths(source), ...valuesFiles].map((path) => resolvePath(tree, '.', path) ?? path));
  for (const path of paths)
    for (const found of tree.folders.has(path) ? loadedFrom(tree, path) : namedBy(tree, path)) paths.add(found);
  return [...paths];
}

function loadedFrom(tree: SourceTree, folder: string): string[] {
  const matching = (patterns: readonly string[]): string[] => patterns.flatMap((one) => matchPaths(tree, folder, one));
  const index = matching(['*']).filter((path) => indexFile.test(path));
  if (index.length === 0)
    return expand(tree, folder).filter(
      (path) => /\.(?:ya?ml|json)$/.test(path) && !/(?:^|\/)\./.test(posix.relative(folder, path)),
    );
  if (!index.some((path) => path.endsWith('Chart.yaml'))) return index;
  const templates = matching(['templates/**', 'crds/**']).filter((path) => tree.files.has(path));
  const read = templates.flatMap((path) => textOf(tree, path).match(/(?<=\.Files\.\w+ +")[^"]+/g) ?? []);
  // An archive in `charts` is a dependency that Helm downloads again.
  const subcharts = matching(['charts/*']).filter((path) => tree.folders.has(path));
  const files = matching(['values.yaml', 'values.schema.json', ...read.map(patternOf)]);
  return [...index, ...templates, ...subcharts, ...files.flatMap((path) => expand(tree, path))];
}
