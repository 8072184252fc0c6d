/** In a rollback, a line can use the outputs of one that stays or that goes back after it. They are kept from the plan. */

import { definedFields } from '../../json/defined-fields.ts';
import type { Scalar } from '../../model/config/plan.ts';
import type { CarriedOutputs } from '../../model/run/rollback.ts';
import type { LineResult, RunLine } from '../../model/run/run-line.ts';
import type { Ports } from '../../runtime/ports.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';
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
  const { outputs = {}, structured, once, carried } = line.spec.rollback?.planned ?? {};
  const secret =
    carried?.sealed === undefined
      ? undefined
      : (JSON.parse(decrypt(ports.keys.sealing, carried.sealed, associatedData(line))) as Secrets);
  for (const [name, value] of Object.entries(secret ?? {}))
    registerOutput(ports, value, `output ${line.spec.id}.${name}`);
  return { result: { status: 'unchanged', changes: [], outputs, ...definedFields({ structured, once }) }, secret };
}
