import type { Problem } from '../../errors/error.ts';
import type { Scalar } from '../../model/config/plan.ts';
import { declaredOutputs, type Op } from '../../model/op/op.ts';
import type { OutputReasons, Outputs } from '../../model/op/resource.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { Ports } from '../../runtime/ports.ts';

/** `secret`: values to encrypt before storing. `withheld`: outputs that are not marked sensitive but contain a known secret. */
interface StoredOutputs {
  readonly outputs: Record<string, Scalar | null>;
  readonly secret: Record<string, Scalar> | undefined;
  readonly withheld: readonly string[];
}

/** Whether another line or the `exec` command may use the line's outputs. */
export const hasConsumers = (line: LineSpec): boolean => line.dependants.length > 0 || line.exported === true;

/** Prepares outputs for storage. Sensitive outputs become null, and their values are returned separately if something may use them. */
export function storeOutputs(ports: Pick<Ports, 'redactor'>, line: LineSpec, op: Op, outputs: Outputs): StoredOutputs {
  const declared = declaredOutputs(op, line.params);
  const isMarked = (name: string) => declared[name]?.sensitive === true || declared[name]?.once === true;
  const isSensitive = (name: string) => isMarked(name) || ports.redactor.contains(String(outputs[name]));
  const withheld = Object.keys(outputs).filter((name) => isSensitive(name) && !isMarked(name));
  const shown = Object.fromEntries(
    Object.entries(outputs).map(([name, value]) => [name, isSensitive(name) ? null : value]),
  );
  const secret = Object.fromEntries(Object.entries(outputs).filter(([name]) => isSensitive(name)));
  const isNeeded = Object.keys(secret).length > 0 && hasConsumers(line);
  return { outputs: shown, withheld, secret: isNeeded ? secret : undefined };
}

const unexplained: OutputReasons[string] = {
  message: 'The provider did not return it.',
  hint: 'Check the resource at the provider, and that the credential may read this value.',
};

/** Lists the immediate outputs that a finished line lacks. No event will bring them, so a line that needs one must not wait. */
export function unavailableOutputs(
  op: Op,
  line: LineSpec,
  outputs: Outputs,
  reasons: OutputReasons = {},
): Pick<LineResult, 'unavailable'> {
  if (!hasConsumers(line)) return {};
  const problems: [string, Problem][] = [];
  for (const [name, { available, once }] of Object.entries(declaredOutputs(op, line.params))) {
    if (available !== 'immediate' || once || Object.hasOwn(outputs, name)) continue;
    const { message: why, hint } = { ...unexplained, ...reasons[name] };
    const reference = `${line.id}.${name}`;
    const message = `Output ${reference} has no value. ${why}`;
    problems.push([name, { code: 'OUTPUT_UNAVAILABLE', message, ...(hint && { hint }), details: { reference } }]);
  }
  return problems.length === 0 ? {} : { unavailable: Object.fromEntries(problems) };
}
