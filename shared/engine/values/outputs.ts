import type { Scalar } from '../../model/config/plan.ts';
import { declaredOutputs } from '../../model/op/declared-outputs.ts';
import type { Op } from '../../model/op/op.ts';
import type { Outputs } from '../../model/op/resource.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import type { Ports } from '../../runtime/ports.ts';

/** `secret`: values to encrypt before storing. `withheld`: outputs that are not marked sensitive but contain a known secret. */
export interface StoredOutputs {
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
