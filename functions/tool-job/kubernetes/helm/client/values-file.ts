import { readFileSync } from 'node:fs';
import { Lexer } from 'yaml';
import { maxBytes } from '../../../../../shared/input/limits.ts';
import { pathInSource } from '../../../checkout/source.ts';
import { ToolFailed } from '../../../diagnostics/tool-failed.ts';
import type { StackContext } from '../../../stack/driver.ts';
import { checkSize, fileText } from '../../access/file-text.ts';

/** The text of one of a line's `values_files`. Only Helm parses it. @throws ToolFailed `source-unusable` */
export function readValuesFile({ source, warn }: Pick<StackContext, 'source' | 'warn'>, path: string): string {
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
export function withReadableEnd(text: string): string {
  const last = Buffer.byteLength(text.slice(text.lastIndexOf('\n') + 1));
  return last > 0 && last % 4096 === 0 ? `${text}\n` : text;
}
