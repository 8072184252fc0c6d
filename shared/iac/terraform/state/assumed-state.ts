/** A state file that holds only the outputs which a plan would leave. */

import { inputBytes } from '../../../json/input-bytes.ts';
import { ExactNumber, isList, isMap, type Json, memberOf } from '../../../json/json-value.ts';
import { parseJson } from '../../../json/parse-json.ts';
import type { PlannedOutput } from '../../../model/iac/upstream.ts';
import { exactJson } from '../../values/output-value.ts';

export const parseOutputText = (text: string): Json => parseJson(inputBytes(Buffer.from(text)));

/** The output's value, with `filler` for each unknown part. */
export const filledOutput = ({ value, unknown = 'false' }: PlannedOutput, filler: Json): Json =>
  filled(parseOutputText(value), parseOutputText(unknown), filler);

function filled(value: Json, marks: Json | undefined, filler: Json): Json {
  if (marks === true) return filler;
  if (isList(marks)) return marks.map((mark, at) => filled((isList(value) ? value[at] : null) ?? null, mark, filler));
  if (!isMap(marks)) return value;
  const known = isMap(value) ? value : {};
  const parts = Object.entries(marks).map(([key, mark]) => [key, filled(memberOf(known, key) ?? null, mark, filler)]);
  return { ...known, ...Object.fromEntries(parts) };
}

/** @param filler gives what stands for an output's unknown parts. With null, an output that is unknown as a whole is left out. */
export function assumedState(outputs: Readonly<Record<string, PlannedOutput>>, filler: (name: string) => Json): string {
  const entries = Object.entries(outputs).flatMap(([name, output]) => {
    const value = filledOutput(output, filler(name));
    const type = output.type === undefined ? typeOf(value) : parseOutputText(output.type);
    return value === null ? [] : [[name, { value, type, sensitive: output.sensitive }] as const];
  });
  const header = { version: 4, terraform_version: '1.0.0', serial: 1, lineage: 'assumed' };
  return exactJson({ ...header, outputs: Object.fromEntries(entries), resources: [] });
}

function typeOf(value: Json): Json {
  if (isList(value)) return ['tuple', value.map(typeOf)];
  if (isMap(value))
    return ['object', Object.fromEntries(Object.entries(value).map(([key, one]) => [key, typeOf(one)]))];
  if (typeof value === 'number' || value instanceof ExactNumber) return 'number';
  return typeof value === 'boolean' ? 'bool' : 'string';
}
