import { rawNumber } from '../../json/exact-json.ts';
import { ExactNumber, isList, isMap, type Json, type JsonMap, toPlainJson } from '../../json/json-value.ts';
import type { StackOutput } from '../../model/iac/tool-work.ts';

/** Outputs of lines are scalars, so a list or map becomes JSON text, marked so that another stack can receive it as a list or map. */
export const outputValue = (value: Json): Omit<StackOutput, 'sensitive'> =>
  isList(value) || isMap(value)
    ? { value: exactJson(value), structured: true }
    : { value: toPlainJson(value) as StackOutput['value'] };

/** Unlike plain `JSON.stringify`, keeps a large number a number. */
export const exactJson = (value: unknown): string => JSON.stringify(value, withDigits);

/** `value` has been through `toJSON`, which quotes an exact number; the holder has the original. */
function withDigits(this: JsonMap, key: string, value: unknown): unknown {
  const held = this[key];
  return held instanceof ExactNumber ? rawNumber(held.digits) : value;
}
