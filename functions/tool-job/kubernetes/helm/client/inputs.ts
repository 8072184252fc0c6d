import { readFileSync } from 'node:fs';
import { Lexer, parseDocument } from 'yaml';
import { readTar, TarError, type TarFile } from '../../../../../shared/iac/checkout/tar-file.ts';
import { valuesJson } from '../../../../../shared/iac/kubernetes/line-values.ts';
import { maxBytes } from '../../../../../shared/input/limits.ts';
import { sha256, sha256OfParts } from '../../../../../shared/json/sha256.ts';
import { unicodeEscape } from '../../../../../shared/text/invisible.ts';
import { pathInSource } from '../../../checkout/source.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import type { StackContext } from '../../../stack/driver.ts';
import { checkSize, fileText } from '../../access/kustomization.ts';

/** Everything that the line gives Helm. */
export interface Inputs {
  /** The chart's archive, in base64. */
  readonly chart: string;
  /** The texts of the values files, and last the line's `values`. */
  readonly values: readonly string[];
}

/** JSON allows these in a string, but YAML rejects them or takes them for line breaks. */
const notYaml = /[\u007f-\u009f\u2028\u2029\ufffe\uffff]/g;

export const jsonAsYaml = (json: string): string => json.replace(notYaml, unicodeEscape);

/** @throws ToolFailed `source-unusable` */
export const readValues = (job: Pick<StackContext, 'work' | 'source' | 'warn'>): string[] =>
  [...job.work.root.varFiles.map((path) => readValuesFile(job, path)), jsonAsYaml(valuesJson(job.work))].map(
    withReadableEnd,
  );

/** @throws ToolFailed `init-failed` */
export function chartFiles(archive: Uint8Array): TarFile[] {
  try {
    return readTar(archive).files;
  } catch (error) {
    if (!(error instanceof TarError)) throw error;
    throw new ToolFailed({ cause: 'init-failed', message: `The chart cannot be read: ${error.message}.` });
  }
}

/** A digest of the chart's files. The archive's own bytes and lock files hold timestamps, so they do not count. */
export const chartDigest = (archive: Uint8Array): string =>
  sha256OfParts(
    chartFiles(archive)
      .filter(({ path }) => !/(?:^|\/)(?:Chart|requirements)\.lock$/.test(path))
      .map(({ path, body }) => `${path}\0${isSubchart(path) ? chartDigest(body) : sha256(body)}\0`)
      .sort(),
  );

export function chartVersion({ chart }: Inputs): string {
  const file = chartFiles(Buffer.from(chart, 'base64')).find(({ path }) => path === 'Chart.yaml');
  return String(parseDocument(Buffer.from(file?.body ?? []).toString('utf8'), { uniqueKeys: false }).get('version'));
}

export const isSubchart = (path: string): boolean => /^(?:charts\/[^/]+\/)*charts\/[^/]+\.tgz$/.test(path);

export const hasCrdFolder = (archive: Uint8Array): boolean =>
  chartFiles(archive).some(({ path, body }) =>
    isSubchart(path) ? hasCrdFolder(body) : /^(?:charts\/[^/]+\/)*crds\//.test(path),
  );

export const inputsDigest = ({ chart, values }: Inputs): string =>
  sha256(JSON.stringify([chartDigest(Buffer.from(chart, 'base64')), values]));

/** The text of one of a line's `values_files`. Only Helm parses it. @throws ToolFailed `source-unusable` */
function readValuesFile({ source, warn }: Pick<StackContext, 'source' | 'warn'>, path: string): string {
  const bytes = readFileSync(pathInSource(source, source, path, 'file'));
  checkSize(path, bytes.length, maxBytes.valuesFile, 'Keep only the values that differ from the chart’s defaults.');
  const { text, damagedLine } = fileText(bytes, path);
  if (damagedLine === undefined) return text;
  const message = `${path} is not UTF-8 at line ${damagedLine}. Save it as UTF-8.`;
  // Helm would refuse the file, but a damaged comment changes no value.
  const isHarmless = [...new Lexer().lex(text)].every((token) => token.startsWith('#') || !token.includes('\uFFFD'));
  if (!isHarmless) throw new ToolFailed({ cause: 'source-unusable', message });
  warn({ code: 'TOOL_WARNING', message });
  return text;
}

/**
 * Helm 4 silently drops a last line that has no line break and exactly fills its read buffers of 4,096 bytes. Other
 * texts stay as they are, because a new digest would render every installed release again.
 */
function withReadableEnd(text: string): string {
  const last = Buffer.byteLength(text.slice(text.lastIndexOf('\n') + 1));
  return last > 0 && last % 4096 === 0 ? `${text}\n` : text;
}
