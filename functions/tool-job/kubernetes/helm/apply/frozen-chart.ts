/**
 * A chart can render something else each time: random values, times, the results of `lookup`. So Helm never installs
 * the line's chart. It installs a copy whose templates are the rendering that was checked against the policy and
 * approved. The copy keeps the chart's metadata, default values and file names, so `helm get`, `helm history`,
 * `helm rollback` and `helm test` work as usual.
 */
import { parseDocument } from 'yaml';
import { packedFiles, type TarFile } from '../../../../../shared/iac/checkout/tar-file.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import { chartFiles } from '../client/inputs.ts';
import { type Document, isRewritten, type Rendering } from '../release/rendering.ts';

const literal = (text: string): string => text.replaceAll('{{', '{{"{{"}}');

/** Captures the subcharts' folders, and the rest of the path. */
const templatePath = /^[^/]+\/((?:charts\/[^/]+\/)*)(templates\/.+)$/;

/**
 * Trailing line breaks can be part of a value, and only a file's last document can differ from the others in them.
 * Before 4.2.4, Helm trims every document but the last. Since then it trims none, so only the last can lack them.
 */
function endsFile({ text }: Document, helmVersion: string): boolean {
  if (isRewritten(text)) return false;
  const trims = helmVersion.localeCompare('4.2.4', 'en', { numeric: true }) < 0;
  return trims ? /\s$/.test(text) : !text.endsWith('\n');
}

export function frozenChart(
  archive: Uint8Array,
  { documents, notes }: Pick<Rendering, 'documents' | 'notes'>,
  helmVersion: string,
): Buffer {
  const texts = new Map<string, string>();
  const { early = [], last = [] } = Object.groupBy(documents, (document) =>
    endsFile(document, helmVersion) ? 'last' : 'early',
  );
  for (const { source, text } of [...early, ...last]) {
    const [, folders = '', template] = templatePath.exec(source) ?? [];
    if (template === undefined)
      throw new ToolFailed({ cause: 'not-understood', message: 'Helm rendered a file that is not a template.' });
    const before = texts.get(folders + template)?.replace(/\n?$/, '\n---\n') ?? '';
    texts.set(folders + template, before + literal(text));
    for (const { 0: folder, 1: name, index } of folders.matchAll(/charts\/([^/]+)\//g))
      texts.set(
        `${folders.slice(0, index)}${folder}Chart.yaml`,
        JSON.stringify({ apiVersion: 'v2', name, version: '0.0.0' }),
      );
  }
  if (notes !== '') texts.set('templates/NOTES.txt', literal(notes));
  const own = chartFiles(archive).filter(({ path }) => path === 'Chart.yaml' || path === 'values.yaml');
  const rendered = [...texts].map(([path, text]) => ({ path, body: Buffer.from(text) }));
  return packedFiles([...own.map(withoutDependencies), ...rendered], 'chart');
}

/** The rendering already reflects their conditions and aliases. */
function withoutDependencies(file: TarFile): TarFile {
  if (file.path !== 'Chart.yaml') return file;
  const metadata = parseDocument(Buffer.from(file.body).toString('utf8'), { uniqueKeys: false });
  return metadata.delete('dependencies') ? { ...file, body: Buffer.from(metadata.toString()) } : file;
}
