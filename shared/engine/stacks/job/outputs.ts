import type { Problem } from '../../../errors/error.ts';
import { nullOutputsMessage } from '../../../iac/values/output-check.ts';
import type { Scalar } from '../../../model/config/plan.ts';
import type { StackOutput, ToolWork } from '../../../model/iac/tool-work.ts';
import { asStackSpec } from '../../../model/kinds/stack.ts';
import { declaredOutputs, type Op } from '../../../model/op/op.ts';
import type { LineResult } from '../../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { listed } from '../../../text/quoted.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { registerOutput } from '../../values/encrypted-outputs.ts';
import { hasConsumers } from '../../values/outputs.ts';

/** A stack's outputs prepared for storage, and the names of those that cannot be passed on. */
export interface StoredStackOutputs {
  readonly result: Pick<LineResult, 'outputs' | 'structured'>;
  readonly secret: Record<string, Scalar> | undefined;
  /** Used by another line, but null. A state does not record null outputs. */
  readonly missing: readonly string[];
  readonly tooLarge: readonly string[];
}

/** Limit for all outputs of a line together, which must fit in its item. */
const maxOutputCharacters = 64 * 1024;

/**
 * Prepares a line's declared outputs for storage. Outputs that are marked sensitive or contain a secret become null, and their values are
 * returned separately if the line has dependents. Registers marked outputs for masking.
 */
export function storeStackOutputs(
  ports: Pick<Ports, 'redactor' | 'sensitiveOutputs'>,
  op: Op,
  line: LineSpec,
  found: Readonly<Record<string, StackOutput>>,
): StoredStackOutputs {
  const names = Object.keys(declaredOutputs(op, line.params));
  for (const [name, { value, sensitive }] of Object.entries(found)) {
    if (!sensitive || value === null) continue;
    registerOutput(ports, value, `${op.adapter}.${op.name} ${name}`);
    if (names.includes(name)) ports.sensitiveOutputs?.set(name, value);
  }
  let room = maxOutputCharacters;
  const given = names.flatMap((name): [string, Scalar, boolean][] => {
    const output = Object.hasOwn(found, name) ? found[name] : undefined;
    if (!output || output.value === null) return [];
    room -= String(output.value).length;
    if (room < 0) return [];
    return [[name, output.value, output.sensitive || ports.redactor.contains(String(output.value))]];
  });
  const secret = Object.fromEntries(given.flatMap(([name, value, isSecret]) => (isSecret ? [[name, value]] : [])));
  const outputs = Object.fromEntries(given.map(([name, value, isSecret]) => [name, isSecret ? null : value]));
  const structured = Object.keys(outputs).filter((name) => found[name]?.structured);
  const hasValue = (name: string): boolean => Object.hasOwn(found, name) && found[name]?.value !== null;
  return {
    result: { outputs, ...(structured.length > 0 ? { structured } : {}) },
    secret: Object.keys(secret).length > 0 && hasConsumers(line) ? secret : undefined,
    missing: (asStackSpec(line)?.links?.usedOutputs ?? names).filter((name) => !hasValue(name)),
    tooLarge: names.filter((name) => hasValue(name) && !given.some(([is]) => is === name)),
  };
}

/** The outputs of a stack that is not applied. One that it lacks blocks only the lines that use it. @param why completes "line app is …". */
export function currentOutputs(
  { ports, op, line: { spec } }: Pick<InspectContext, 'ports' | 'op' | 'line'>,
  found: Readonly<Record<string, StackOutput>>,
  { why, hint }: { readonly why: string; readonly hint: string },
): Pick<StoredStackOutputs, 'secret'> & {
  readonly result: Pick<LineResult, 'outputs' | 'structured' | 'unavailable'>;
} {
  const { result, secret, missing, tooLarge } = storeStackOutputs(ports, op, spec, found);
  const unavailable = [...missing, ...tooLarge].map((name): [string, Problem] => [
    name,
    {
      code: 'OUTPUT_UNAVAILABLE',
      message: `The output \`${spec.id}.${name}\` cannot be read, because line ${spec.id} is ${why}.`,
      hint,
    },
  ]);
  return {
    result: { ...result, ...(unavailable.length > 0 && { unavailable: Object.fromEntries(unavailable) }) },
    secret,
  };
}

/** The outputs that the job must find in its plan before it applies. */
export function wantedOutputs(op: Op, spec: LineSpec): Pick<ToolWork, 'outputs'> {
  const named = Object.keys(declaredOutputs(op, spec.params));
  return named.length === 0 ? {} : { outputs: { named, used: asStackSpec(spec)?.links?.usedOutputs ?? named } };
}

/** Fails a line whose outputs cannot be passed on: other lines would wait for them for ever. */
export function missingOutputs({ missing, tooLarge }: StoredStackOutputs): Problem | undefined {
  if (tooLarge.length > 0)
    return {
      code: 'PARAM_INVALID',
      message: `The line's outputs exceed 64 KB at ${listed(tooLarge)}. List fewer in \`outputs\`.`,
    };
  return missing.length === 0 ? undefined : { code: 'PARAM_INVALID', message: nullOutputsMessage(missing) };
}
