/** Lists whose order and duplicates mean nothing. They are sent as written, and sorted only to be compared and hashed. */
import { z } from 'zod';
import { canonicalJson } from '../../json/canonical-json.ts';
import { isPlainMap } from '../../json/json-value.ts';
import { isWithin, parsePointer } from '../../json/pointer.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { partAt, toJsonValue } from '../../plan/params/value-tree.ts';
import { didYouMean } from '../../text/nearest.ts';
import { quoted } from '../../text/quoted.ts';
import { fieldName, type ParamIssue } from './request-params.ts';

export const sets = z
  .array(fieldName)
  .describe('Managed lists whose order does not matter. A pointer can reach inside a field, with `*` for every item.');

export interface WithSets {
  readonly sets?: readonly string[] | undefined;
}

export const setIssues = ({ sets: names = [] }: WithSets, fields: readonly string[]): ParamIssue[] =>
  names
    .filter((name) => !fields.some((field) => isWithin(name, field)))
    .map((name) => [
      ['sets'],
      `${quoted(name)} is not a field that the line manages${didYouMean(name, fields)}: correct or remove it`,
    ]);

/** For spreading into a recall, which has no `sets` unless the line does. */
export function setsOf(params: ResolvedParams): { sets?: string[] } {
  const names = toJsonValue(partAt(params, 'sets') ?? [], 'sets') as string[];
  return names.length === 0 ? {} : { sets: names };
}

/** A field's value with its sets sorted, the innermost first. A missing set is empty, because many APIs return an empty one as null. */
export const comparable = ({ sets: names = [] }: WithSets, field: string, value: unknown): unknown =>
  names
    .filter((name) => isWithin(name, field))
    .map((name) => parsePointer(name).slice(parsePointer(field).length))
    .sort((a, b) => b.length - a.length)
    .reduce(sortedAt, value);

function sortedAt(node: unknown, [step, ...rest]: readonly string[]): unknown {
  if (step === undefined) return Array.isArray(node) ? sorted(node) : (node ?? []);
  const visit = (inside: unknown, name: string | number): unknown =>
    step === '*' || step === String(name) ? sortedAt(inside, rest) : inside;
  if (Array.isArray(node)) return node.map(visit);
  if (!isPlainMap(node)) return node;
  const filled = step !== '*' && rest.length === 0 ? { [step]: null, ...node } : node;
  return Object.fromEntries(Object.entries(filled).map(([name, inside]) => [name, visit(inside, name)]));
}

const sorted = (items: readonly unknown[]): unknown[] =>
  [...new Set(items.map((item) => canonicalJson(item)))].sort().map((text) => JSON.parse(text));
