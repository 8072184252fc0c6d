/** Sets one value in a YAML file that a person has written, and keeps every other byte. */

import { isDeepStrictEqual } from 'node:util';
import { isCollection, isMap, isNode, type Node, parseDocument, type YAMLMap } from 'yaml';
import { orUndefined } from '../../../shared/errors/error.ts';
import type { PlanValue } from '../../../shared/model/config/plan.ts';
import type { Path } from '../../../shared/yaml/path.ts';
import { flow, scalarText } from './model/line-text.ts';

const read = (text: string) => parseDocument(text, { logLevel: 'silent', merge: true });

/** Undefined unless the result differs in exactly that value. An alias or a merge key on the path can prevent that. */
export function setValue(text: string, path: Path, value: PlanValue): string | undefined {
  return orUndefined(() => {
    const document = read(text);
    const edited = edit(text, document.contents, path, value);
    // A copy through JSON separates the values that an alias shares.
    const expected = withValue(JSON.parse(JSON.stringify(document.toJS())), path, value);
    if (edited === undefined) return undefined;
    const after = read(edited);
    // mutation-point: init.set-one-value
    if (after.errors.length > 0 || !isDeepStrictEqual(after.toJS(), expected)) return undefined;
    return edited;
  });
}

function withValue(data: unknown, [key, ...rest]: Path, value: PlanValue): PlanValue {
  if (key === undefined) return value;
  const parent = Object(data);
  parent[key] = withValue(parent[key], rest, value);
  return parent;
}

function edit(text: string, node: unknown, path: Path, value: PlanValue): string | undefined {
  if (!isNode(node)) return undefined;
  const [key, ...rest] = path;
  if (key === undefined || !isCollection(node)) return replace(text, node, flow(withValue({}, path, value)));
  if (node.has(key)) return edit(text, node.get(key, true), rest, value);
  return isMap(node) ? addEntry(text, node, path, value) : undefined;
}

function replace(text: string, { range }: Node, written: string): string | undefined {
  if (!range) return undefined;
  const start = range[0];
  const end = start + text.slice(start, range[1]).trimEnd().length;
  // A list in block style may be no deeper than its key, and an empty value has no space around it.
  const isOwnRow = /(^|\n) *$/.test(text.slice(0, start));
  const before = isOwnRow ? '  ' : text[start - 1] === ' ' ? '' : ' ';
  return `${text.slice(0, start)}${before}${written}${text[end] === '#' ? ' ' : ''}${text.slice(end)}`;
}

function addEntry(text: string, map: YAMLMap, path: Path, value: PlanValue): string | undefined {
  const [first, last] = [map.items[0]?.key, map.items.at(-1)?.value];
  const [key, ...rest] = path;
  const entry = `${scalarText(String(key))}: ${flow(withValue({}, rest, value))}`;
  if (map.flow && first === undefined) return replace(text, map, `{ ${entry} }`);
  if (!isNode(first) || !first.range || !isNode(last) || !last.range) return undefined;
  const end = text.slice(0, last.range[1]).trimEnd().length;
  if (map.flow) return `${text.slice(0, end)}, ${entry}${text.slice(end)}`;
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const column = text.slice(0, first.range[0]).replace(/^\uFEFF|^[\s\S]*\n/, '').length;
  const rows = blockRows(path, value).map((row) => `${newline}${' '.repeat(column)}${row}`);
  const endOfRow = end + text.slice(end).search(/\r?\n|$/);
  return `${text.slice(0, endOfRow)}${rows.join('')}${text.slice(endOfRow)}`;
}

const blockRows = ([key, ...rest]: Path, value: PlanValue): string[] =>
  rest.length === 0
    ? [`${scalarText(String(key))}: ${flow(value)}`]
    : [`${scalarText(String(key))}:`, ...blockRows(rest, value).map((row) => `  ${row}`)];
