/**
 * Kustomize fetches URLs, clones repositories and follows bases out of the checkout, and has no flag that stops it. So
 * every path that it would load is checked first.
 * https://kubectl.docs.kubernetes.io/references/kustomize/kustomization/
 */

import { posix } from 'node:path';
import { type ParseOptions, parseAllDocuments } from 'yaml';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { resolvePath, type SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import { readDocuments } from '../../../../shared/iac/kubernetes/manifest-yaml.ts';
import { decodeText, encodingOf } from '../../../../shared/input/decode.ts';
import { formatSize, maxBytes } from '../../../../shared/input/limits.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';

interface Traversal {
  readonly tree: SourceTree;
  /** The kustomization's folder, without links. */
  readonly folder: string;
  /** The file that messages name. */
  readonly file: string;
  readonly visited: Set<string>;
}

export const kustomizationNames = ['kustomization.yaml', 'kustomization.yml', 'Kustomization'];

/** The fields that name files, in a kustomization and in the configuration of a built-in generator or transformer. */
const generatorFields = ['files', 'envs', 'env'];
const fileFields = [
  ...['crds', 'configurations', 'openapi.path', 'patchesStrategicMerge', 'patches', 'patches.path'],
  ...['patchesJson6902.path', 'replacements.path'],
  ...generatorFields.flatMap((name) => [`configMapGenerator.${name}`, `secretGenerator.${name}`]),
];
const builtinFileFields = ['path', 'paths', 'targetFilePath', 'replacements.path', ...generatorFields];

const helmHint = 'which runs Helm. Release the chart with a `helm.release` line.';

const refused = ({ file }: Traversal, problem: string): ToolFailed =>
  new ToolFailed({ cause: 'source-unusable', message: `${file} ${problem}` });

/**
 * Checks the kustomization in `folder`, if there is one, and all that it includes.
 * @throws ToolFailed `source-unusable` for a plugin, a Helm chart, a URL or a path outside the repository.
 */
export function checkKustomization(tree: SourceTree, folder: string): void {
  const start = { tree, folder: '.', file: 'The line', visited: new Set<string>() };
  checkFolder(start, localPath(start, folder));
}

function checkFolder(from: Traversal, folder: string): void {
  if (from.visited.has(folder)) return;
  from.visited.add(folder);
  // Some file systems ignore case.
  const names = [...(from.tree.folders.get(folder) ?? [])];
  for (const name of names.filter((one) => kustomizationNames.some((known) => folded(known) === folded(one)))) {
    const traversal = { ...from, folder, file: posix.join(folder, name) };
    for (const content of readKustomization(traversal, localPath(traversal, name))) checkContent(traversal, content);
  }
}

/** Unlike in a plugin's configuration, which Kustomize parses in two ways, a repeated key means its last value. */
function readKustomization(traversal: Traversal, path: string): unknown[] {
  const bytes = traversal.tree.files.get(path)?.body ?? new Uint8Array();
  checkSize(traversal.file, bytes.length, maxBytes.kustomization, 'Move its patches to files.');
  const { text, damagedLine } = fileText(bytes, traversal.file);
  if (damagedLine !== undefined) throw refused(traversal, `is not UTF-8 at line ${damagedLine}. Save it as UTF-8.`);
  return documentsOf(traversal, text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n'), { uniqueKeys: false });
}

function checkContent(traversal: Traversal, content: unknown): void {
  for (const field of ['helmCharts', 'helmChartInflationGenerator'])
    if (valuesAt(content, field).length > 0) throw refused(traversal, `has \`${field}\`, ${helmHint}`);
  checkFiles(traversal, content, fileFields);
  for (const entry of textsAt(traversal, content, ['resources', 'bases', 'components']))
    checkFolder(traversal, existingPath(traversal, entry));
  for (const entry of textsAt(traversal, content, ['generators', 'transformers', 'validators']))
    checkPlugins(traversal, entry);
}

/** @param entry a file, or the configuration itself. */
function checkPlugins(traversal: Traversal, entry: string): void {
  const path = isInline(entry) ? undefined : existingPath(traversal, entry);
  // A kustomization could patch the configurations after they were checked.
  if (path !== undefined && traversal.tree.folders.has(path))
    throw refused(traversal, `takes generators or transformers from the folder ${path}. List their files instead.`);
  for (const config of documentsOf(traversal, path === undefined ? entry : textOf(traversal, path))) {
    const [versions, kinds] = [valuesAt(config, 'apiVersion'), valuesAt(config, 'kind')];
    if (versions.join() !== 'builtin' || valuesAt(config, 'items').length > 0)
      throw refused(
        traversal,
        'uses a Kustomize plugin. Only `apiVersion: builtin` is allowed: commit its output instead.',
      );
    if (kinds.includes('HelmChartInflationGenerator')) throw refused(traversal, `has a chart generator, ${helmHint}`);
    checkFiles(traversal, config, builtinFileFields);
  }
}

function checkFiles(traversal: Traversal, content: unknown, fields: readonly string[]): void {
  for (const field of fields)
    for (const value of valuesAt(content, field)) {
      // A patch may be written in place of its path, and a generator's file may have a key: `key=path`.
      if (typeof value !== 'string' || (isInline(value) && !isUrl(value))) continue;
      localPath(traversal, field.endsWith('files') ? value.replace(/^[^=]*=/, '') : value);
    }
}

const isInline = (text: string): boolean => /\n|^\s*\{/.test(text);
const isUrl = (text: string): boolean => /^(?:https?:|[a-z][\w+.-]*:\/\/)/i.test(text);

/** The entry is not quoted, because a URL can hold a token. */
const remote = (traversal: Traversal): ToolFailed =>
  refused(traversal, 'loads a URL or another repository, which an approval cannot bind. Commit a copy of those files.');

function localPath(traversal: Traversal, path: string): string {
  // mutation-point: cluster.kustomize-url
  if (isUrl(path)) throw remote(traversal);
  // Kustomize removes `..` before it follows links.
  const found = path.startsWith('/') ? undefined : resolvePath(traversal.tree, '.', posix.join(traversal.folder, path));
  if (found === undefined) throw refused(traversal, `names ${path}, which is outside the repository.`);
  const gap = traversal.tree.gaps.get(found);
  if (gap) throw refused(traversal, `needs ${gap.path}, ${gap.reason}`);
  return found;
}

function existingPath(traversal: Traversal, entry: string): string {
  // Kustomize clones these even if a folder has the same name.
  if (/^(?:github\.com[/:]|git::|[a-z][a-z0-9-]*@)/i.test(entry)) throw remote(traversal);
  const path = localPath(traversal, entry);
  checkSize(
    path,
    traversal.tree.files.get(path)?.body.length ?? 0,
    maxBytes.manifests,
    'Split it between several lines.',
  );
  if (traversal.tree.files.has(path) || traversal.tree.folders.has(path)) return path;
  throw /[:@?]/.test(entry) ? remote(traversal) : refused(traversal, `names ${entry}, which is not in the commit.`);
}

const textOf = ({ tree }: Traversal, path: string): string => new TextDecoder().decode(tree.files.get(path)?.body);

/** Tags such as `!!binary` would hide a path from this check. So would a `<<`, so it is read both as specified and as Go does. */
function documentsOf(traversal: Traversal, text: string, options: ParseOptions = {}): unknown[] {
  const documents = parseAllDocuments(text, { ...options, merge: true, logLevel: 'error', resolveKnownTags: false });
  const isValid = documents.every(({ errors, warnings }) => errors.length + warnings.length === 0);
  const readings = (): unknown[] => [
    ...documents.map((one): unknown => one.toJS()),
    ...(text.includes('<<') ? readDocuments(text, traversal.file).map(({ value }) => value) : []),
  ];
  const contents = isValid ? orUndefined(readings) : undefined;
  if (!contents || /[\0\u0085\u2028\u2029]|\r(?!\n)/.test(text))
    throw refused(traversal, 'is not plain YAML. Check it for syntax errors, repeated keys and tags.');
  return contents.filter((content) => content !== null);
}

/** Kustomize matches field names as Go does, without regard to case. */
const folded = (name: string): string => name.toUpperCase().toLowerCase();

/** The values at a dotted path. A list at any step stands for its items. */
const valuesAt = (content: unknown, path: string): unknown[] =>
  path
    .split('.')
    .reduce<unknown[]>(
      (values, step) =>
        values
          .flatMap((value) => (typeof value === 'object' && value !== null ? Object.entries(value) : []))
          .flatMap(([name, value]) => (folded(name) === folded(step) ? (value ?? []) : [])),
      [content],
    );

function textsAt(traversal: Traversal, content: unknown, fields: readonly string[]): string[] {
  const values = fields.flatMap((field) => valuesAt(content, field));
  if (values.every((value) => typeof value === 'string')) return values;
  throw refused(traversal, `has an entry in ${fields.join(', ')} that is not a string. Put it in quotes.`);
}

interface FileText {
  /** Keeps a UTF-8 byte order mark, which the digest of an installed release covers. */
  readonly text: string;
  /** The first line with bytes that are not UTF-8. `text` has U+FFFD in their place. */
  readonly damagedLine?: number;
}

/**
 * Decodes a values file, manifest or kustomization.
 * @throws ToolFailed `source-unusable` unless the file is UTF-16, or UTF-8 with at most some damage.
 */
export function fileText(bytes: Uint8Array, file: string): FileText {
  const exact = decodeText(bytes);
  const text = encodingOf(bytes) === 'utf-8' ? Buffer.from(bytes).toString('utf8') : exact;
  if (text === undefined || text.includes('\0'))
    throw new ToolFailed({
      cause: 'source-unusable',
      message: `${file} is not UTF-8 or UTF-16 text. Save it as UTF-8.`,
    });
  if (exact !== undefined) return { text };
  return { text, damagedLine: text.slice(0, text.indexOf('\uFFFD')).split('\n').length };
}

/** @param what starts the message. @throws ToolFailed `source-unusable` */
export function checkSize(what: string, bytes: number, limit: number, advice: string): void {
  if (bytes <= limit) return;
  throw new ToolFailed({ cause: 'source-unusable', message: `${what} is larger than ${formatSize(limit)}. ${advice}` });
}
