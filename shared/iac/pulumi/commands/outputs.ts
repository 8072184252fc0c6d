import { mapIn, rootNode } from '../../../json/json-node.ts';
import { type Json, type JsonMap, memberOf } from '../../../json/json-value.ts';
import type { StackOutput } from '../../../model/iac/tool-work.ts';
import type { OutputNames } from '../../values/output-check.ts';
import { outputValue } from '../../values/output-value.ts';
import { holdsSecret } from '../refresh/findings.ts';
import { holdsUnknown } from './state.ts';

/**
 * Combines `pulumi stack output --json` without and with `--show-secrets`. An output that is even partly masked in the former is sensitive.
 * Lists and maps become JSON text, because line outputs are scalars.
 * @throws UnreadableError
 */
export function outputsIn(masked: Json, plaintext: Json): Record<string, StackOutput> {
  const [marked, values] = [mapIn(rootNode(masked)), mapIn(rootNode(plaintext))];
  return Object.fromEntries(
    Object.entries(values).map(([name, value]): [string, StackOutput] => {
      const mark = memberOf(marked, name);
      return [name, { ...outputValue(value), sensitive: mark === undefined || holdsSecret(mark) }];
    }),
  );
}

/** Returns the preview's outputs that contain no secret or unknown value. */
export function knownOutputs(outputs: JsonMap): Record<string, StackOutput> {
  const known = Object.entries(outputs).filter(([, value]) => !holdsSecret(value) && !holdsUnknown(value));
  return Object.fromEntries(known.map(([name, value]) => [name, { ...outputValue(value), sensitive: false }]));
}

/** Undefined for a preview that lists none: a program can compute its whole map of outputs during the update. */
export function outputNamesOfPreview(outputs: JsonMap = {}): OutputNames | undefined {
  const declared = Object.keys(outputs);
  return declared.length === 0 ? undefined : { declared, nulls: declared.filter((name) => outputs[name] === null) };
}
