import { lstatSync, readFileSync } from 'node:fs';
import { parseExact } from '../../../shared/json/exact-json.ts';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import { tryParseJson } from '../../../shared/json/try-parse.ts';
import type { CommandWork } from '../../../shared/model/iac/command-work.ts';
import type { StackOutput, ToolFailure } from '../../../shared/model/iac/tool-work.ts';
import { listed } from '../../../shared/text/quoted.ts';
import type { ToolLog } from '../diagnostics/tool-log.ts';

/** Outputs are stored in the line's ledger item. */
const maxBytes = 32 * 1024;

interface Written {
  /** What could be read, by name. */
  readonly values: ReadonlyMap<string, string>;
  /** Why the file is invalid. Never quotes it. */
  readonly fault?: string;
}

const unreadable = (fault: string): Written => ({ values: new Map(), fault });

/** Reads `NAME=value` lines, where the last of a name counts, or one JSON object. */
export function readOutputsFile(file: string): Written {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (!stats) return { values: new Map() };
  if (!stats.isFile()) return unreadable('is not a regular file');
  if (stats.size > maxBytes) return unreadable(`is larger than ${maxBytes / 1024} KB`);
  const text = new TextDecoder().decode(readFileSync(file));
  if (text.trimStart().startsWith('{')) return fromJson(text);
  const values = new Map<string, string>();
  let fault: string | undefined;
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(line) ?? [];
    if (name !== undefined) values.set(name, value);
    else if (line.trim() !== '')
      fault ??= `has no \`NAME=value\` in line ${index + 1}. Write JSON for a value of several lines`;
  }
  return { values, ...(fault && { fault }) };
}

/** Numbers stay as written, because a long id would lose digits. */
function fromJson(text: string): Written {
  if (!isPlainMap(tryParseJson(text))) return unreadable('is not valid JSON');
  const entries = Object.entries(parseExact(text) as object).filter(([, value]) => value !== null);
  return {
    values: new Map(entries.map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)])),
  };
}

/** The declared outputs that were written. Other values are dropped. */
export function declaredOutputs(
  declared: CommandWork['outputs'],
  { values }: Written,
  log: ToolLog,
): Record<string, StackOutput> {
  return Object.fromEntries(
    Object.entries(declared).flatMap(([name, { sensitive }]) => {
      const value = values.get(name);
      return value === undefined ? [] : [[name, { value, sensitive: sensitive || log.mask(value) !== value }]];
    }),
  );
}

/** Why a command that exited with status 0 has failed even so. */
export function outputFailure(
  declared: CommandWork['outputs'],
  { values, fault }: Written,
): Pick<ToolFailure, 'cause' | 'message'> | undefined {
  const names = Object.keys(declared);
  const absent = names.filter((name) => !values.has(name));
  if (names.length === 0 || (!fault && absent.length === 0)) return undefined;
  const why = fault
    ? `the file \`$LOCKKEEPER_OUTPUT\` ${fault}`
    : `it did not write ${listed(absent, 'and')} to the file \`$LOCKKEEPER_OUTPUT\``;
  return { cause: 'output-missing', message: `The command exited with status 0, but ${why}.` };
}
