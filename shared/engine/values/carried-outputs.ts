/** In a rollback, a line can use the outputs of one that stays or that goes back after it. They are kept from the plan. */

import { definedFields } from '../../json/defined-fields.ts';
import type { Scalar } from '../../model/config/plan.ts';
import type { ShownChange } from '../../model/op/resource.ts';
import { type LineResult, wholePart } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { CarriedOutputs } from '../../model/run/purpose/rollback.ts';
import type { Ports } from '../../runtime/ports.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import { registerOutput } from './encrypted-outputs.ts';

type Secrets = Readonly<Record<string, Scalar>>;

const associatedData = ({ run, spec }: RunLine): string => `carried ${run} ${spec.id}`;

export const carryOutputs = (
  { keys }: Pick<Ports, 'keys'>,
  line: RunLine,
  changed: readonly string[],
  secret: Secrets | undefined,
): CarriedOutputs => ({
  changed,
  ...(secret && { sealed: encrypt(keys.sealing, JSON.stringify(secret), associatedData(line)) }),
});

/** The line as if it had ended unchanged. Masks its sensitive outputs from now on. @throws LockkeeperError SEAL_UNREADABLE */
export function plannedOutcome(
  ports: Pick<Ports, 'keys' | 'redactor'>,
  line: RunLine,
): { readonly result: LineResult; readonly secret: Secrets | undefined } {
  const { outputs = {}, structured, once, carried, stack, resources = [] } = line.spec.rollback?.planned ?? {};
  const secret =
    carried?.sealed === undefined
      ? undefined
      : (JSON.parse(decrypt(ports.keys.sealing, carried.sealed, associatedData(line))) as Secrets);
  for (const [name, value] of Object.entries(secret ?? {}))
    registerOutput(ports, value, `output ${line.spec.id}.${name}`);
  return {
    result: {
      status: 'unchanged',
      changes: asUnchanged(resources),
      outputs,
      ...definedFields({ structured, once }),
      ...(stack && wholePart(stack.key)),
    },
    secret,
  };
}

export const asUnchanged = (resources: readonly Pick<ShownChange, 'key' | 'label'>[]): ShownChange[] =>
  resources.map(({ key, label }) => ({ key, label, kind: 'unchanged', fields: [] }));

/** Reads a line for its outputs. One that a rollback has yet to apply appears as it was planned, and so do its dependencies. */
export async function readProducer(
  ports: Pick<Ports, 'table' | 'keys' | 'redactor'>,
  run: string,
  id: string,
): Promise<RunLine | undefined> {
  const line = await readRunLine(ports.table, run, id);
  if (!line?.spec.rollback?.planned || line.result) return line;
  const rollback = { ...line.spec.rollback, precedes: line.spec.needs, follows: [] };
  return { ...line, spec: { ...line.spec, awaits: [], rollback }, result: plannedOutcome(ports, line).result };
}
