import { lstatSync, readFileSync } from 'node:fs';
import { parseExact } from '../../../shared/json/exact-json.ts';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import { tryParseJson } from '../../../shared/json/try-parse.ts';
import type { CommandWork } from '../../../shared/model/iac/command-work.ts';
import type { StackOutput } from '../../../shared/model/iac/tool-work.ts';
import { listed } from '../../../shared/text/quoted.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { ToolLog } from '../diagnostics/tool-log.ts';

/** Outputs are stored in the line's ledger item. */
const maxBytes = 32 * 1024;

/** The values by name, or why the file cannot be read. The reason never quotes the file. */
type Written = Map<string, string> | string;

/** Reads `NAME=value` lines, where the last of a name counts, or one JSON object. */
export function readOutputsFile(file: string): Written {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (!stats) return new Map();
  if (!stats.isFile()) return 'is not a regular file';
  if (stats.size > maxBytes) return `is larger than ${maxBytes / 1024} KB`;
  const text = new TextDecoder().decode(readFileSync(file));
  if (text.trimStart().startsWith('{')) return fromJson(text);
  const values = new Map<string, string>();
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(line) ?? [];
    if (name !== undefined) values.set(name, value);
    else if (line.trim() !== '')
      return `has no \`NAME=value\` in line ${index + 1}. Write JSON for a value of several lines`;
  }
  return values;
}

/** Numbers stay as written, because a long id would lose digits. */
function fromJson(text: string): Written {
  if (!isPlainMap(tryParseJson(text))) return 'is not valid JSON';
  const entries = Object.entries(parseExact(text) as object).filter(([, value]) => value !== null);
  return new Map(entries.map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)]));
}

/** Undeclared values are dropped. @throws ToolFailed `output-missing` */
export function declaredOutputs(
  declared: CommandWork['outputs'],
  written: Written,
  log: ToolLog,
): Record<string, StackOutput> {
  const names = Object.keys(declared);
  if (names.length === 0) return {};
  if (typeof written === 'string') throw missing(`the file \`$LOCKKEEPER_OUTPUT\` ${written}`);
  const absent = names.filter((name) => !written.has(name));
  if (absent.length > 0) throw missing(`it did not write ${listed(absent, 'and')} to the file \`$LOCKKEEPER_OUTPUT\``);
  return Object.fromEntries(
    names.map((name) => {
      const value = written.get(name) as string;
      return [name, { value, sensitive: declared[name]?.sensitive === true || log.mask(value) !== value }];
    }),
  );
}

const missing = (why: string): ToolFailed =>
  new ToolFailed({ cause: 'output-missing', message: `The command exited with status 0, but ${why}.` });
