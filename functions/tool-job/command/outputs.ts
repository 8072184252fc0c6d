import { closeSync, lstatSync, openSync, readSync } from 'node:fs';
import { parseExact } from '../../../shared/json/exact-json.ts';
import { isPlainMap, tryParseJson } from '../../../shared/json/json-value.ts';
import type { CommandWork } from '../../../shared/model/iac/command-work.ts';
import type { StackOutput, ToolFailure } from '../../../shared/model/iac/tool-work.ts';
import { listed } from '../../../shared/text/quoted.ts';
import type { ToolLog } from '../diagnostics/tool-log.ts';

/** Outputs are stored in the line's ledger item. */
const maxBytes = 32 * 1024;

interface Written {
  /** What could be read, by name. */
  readonly values: ReadonlyMap<string, string>;
  /** Values that contradict each other, each with its name. They are only masked. */
  readonly ambiguous?: readonly (readonly [string, string])[];
  /** Values that a later line replaced, each with its name. */
  readonly replaced?: readonly (readonly [string, string])[];
  /** Why the file is invalid. Never quotes it. */
  readonly fault?: string;
}

/** Reads `NAME=value` lines, where the last of a name counts, or one JSON object. An invalid file keeps what is whole in it. */
export function readOutputsFile(file: string): Written {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (!stats) return { values: new Map() };
  if (!stats.isFile()) return { values: new Map(), fault: 'is not a regular file' };
  const text = readStart(file);
  const isJson = text.trimStart().startsWith('{');
  if (stats.size <= maxBytes) return (isJson ? fromJson : fromLines)(text);
  const start = isJson ? fromJson(text) : fromLines(text.slice(0, text.lastIndexOf('\n') + 1));
  return { ...start, fault: `is larger than ${maxBytes / 1024} KB` };
}

function readStart(file: string): string {
  const [buffer, descriptor] = [Buffer.alloc(maxBytes), openSync(file, 'r')];
  try {
    return new TextDecoder().decode(buffer.subarray(0, readSync(descriptor, buffer)));
  } finally {
    closeSync(descriptor);
  }
}

/** After an invalid line, the rest may be the text of a value. It cannot replace a value, which is then unknown. */
function fromLines(text: string): Written {
  const [values, ambiguous] = [new Map<string, string>(), [] as [string, string][]];
  const replaced: [string, string][] = [];
  let [fault, blockEnd]: (string | undefined)[] = [];
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(line) ?? [];
    if (blockEnd !== undefined) blockEnd = line === blockEnd ? undefined : blockEnd;
    else if (name === undefined && line.trim() !== '') {
      fault ??= `has no \`NAME=value\` in line ${index + 1}. Write JSON for a value of several lines`;
      // The form of GitHub Actions for several lines.
      blockEnd = /^\w+<<(.+)$/.exec(line)?.[1];
    } else if (name !== undefined) {
      const earlier = values.get(name) ?? value;
      if (fault && earlier !== value) ambiguous.push([name, earlier], [name, value]);
      else if (earlier !== value) replaced.push([name, earlier]);
      values.set(name, value);
    }
  }
  for (const [name] of ambiguous) values.delete(name);
  return { values, ambiguous, replaced, ...(fault && { fault }) };
}

/** Numbers stay as written, because a long id would lose digits. What follows the object may be an error, so it gives no values. */
function fromJson(text: string): Written {
  const object = firstObject(text);
  const entries = Object.entries(object ? (parseExact(object) as object) : {}).filter(([, value]) => value !== null);
  return {
    values: new Map(entries.map(([name, value]) => [name, typeof value === 'string' ? value : JSON.stringify(value)])),
    ...(object !== text.trimEnd() && { fault: 'is not valid JSON' }),
  };
}

function firstObject(text: string): string | undefined {
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"|[{}]/g)) {
    depth += Number(token === '{') - Number(token === '}');
    if (depth > 0) continue;
    const object = text.slice(0, index + 1);
    return isPlainMap(tryParseJson(object)) ? object : undefined;
  }
  return undefined;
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

/** A script that failed in a loop may have written the id of each thing that it made under one name. */
export function withEarlierValues(
  outputs: Readonly<Record<string, StackOutput>>,
  { replaced = [] }: Written,
  log: ToolLog,
): Record<string, StackOutput> {
  return Object.fromEntries(
    Object.entries(outputs).map(([name, one]) => {
      const others = replaced.flatMap(([other, value]) => (other === name && value !== one.value ? value : []));
      const earlier = [...new Set(others)].filter(Boolean).map((value) => log.mask(value));
      return [name, earlier.length > 0 ? { ...one, earlier } : one];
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
