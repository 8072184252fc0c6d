/** The values that go into a command and come out of it. */

import { advised } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { type CommandAttempt, commandContext } from '../../../model/ledger/command-entry.ts';
import { declaredOutputs } from '../../../model/op/op.ts';
import { hashOfValue, type ResolvedParams } from '../../../model/op/value.ts';
import type { JobOutcome, LineResult } from '../../../model/run/lines/line-result.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { leaves } from '../../../plan/resolve.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { encrypt, tryDecrypt } from '../../../secrets/encryption.ts';
import { compareFingerprints, fingerprint } from '../../../secrets/fingerprint.ts';
import type { InspectContext } from '../../inspect/ownership/context.ts';
import { recreateStep, reseedStep } from '../../inspect/values/recreate-advice.ts';
import { registerOutput } from '../../values/encrypted-outputs.ts';
import { storeOutputs } from '../../values/outputs.ts';
import { withheldOutputs } from '../../values/secret-in-identity.ts';

export interface CommandValue {
  readonly value: string;
  readonly sensitive: boolean;
}

/** By parameter path, such as `env.DATABASE_URL`, or by output name. */
export type CommandValues = Readonly<Record<string, CommandValue>>;

type Holder = Pick<CommandAttempt, 'run' | 'sealed'>;

/** The contents of `sealed` in an attempt or teardown. */
export interface SealedValues {
  readonly variables: CommandValues;
  readonly outputs: CommandValues;
}

/** The known values of `env`, `setup_env` and `target`. `secret` is the address of one that is a whole secret. */
export const variablesOf = ({
  env = {},
  setup_env = {},
  target,
}: ResolvedParams): { path: string; secret: string | undefined; value: CommandValue }[] =>
  leaves({ env, setup_env, ...definedFields({ target }) }).flatMap(({ path, value }) => {
    if (value.kind !== 'known') return [];
    const secret = !value.parts && value.ref?.includes('://') ? value.ref : undefined;
    return [{ path, secret, value: { value: String(value.value), sensitive: value.sensitive } }];
  });

export function sealValues<A extends Holder>({ keys }: WorkerPorts, attempt: A, values: SealedValues): A {
  const isEmpty = Object.keys({ ...values.variables, ...values.outputs }).length === 0;
  return isEmpty
    ? attempt
    : { ...attempt, sealed: encrypt(keys.sealing, JSON.stringify(values), commandContext(attempt)) };
}

/** Masks the sensitive values from now on. Undefined if their key is lost or they are damaged. */
export function openValues(ports: WorkerPorts, attempt: Holder): SealedValues | undefined {
  if (attempt.sealed === undefined) return { variables: {}, outputs: {} };
  const text = tryDecrypt(ports.keys.sealing, attempt.sealed, commandContext(attempt));
  if (text === undefined) return undefined;
  const values = JSON.parse(text) as SealedValues;
  for (const [name, { value, sensitive }] of Object.entries({ ...values.variables, ...values.outputs }))
    if (sensitive) registerOutput(ports, value, `${name} of a command`);
  return values;
}

/** Adds the attempt's outputs to a result. A merge preview plans unreviewed code, so it gets no sensitive one. */
export function resultWithOutputs(
  job: Pick<InspectContext, 'ports' | 'run' | 'line' | 'op'>,
  attempt: CommandAttempt,
  result: LineResult,
): JobOutcome {
  const { ports, run, line, op } = job;
  const recorded = openValues(ports, attempt)?.outputs ?? {};
  // mutation-point: command.merge-preview-outputs
  const given = Object.entries(recorded).filter(([, output]) => !(output.sensitive && traitsOf(run).hasReadOnlyAccess));
  const stored = storeOutputs(
    ports,
    line.spec,
    op,
    Object.fromEntries(given.map(([name, output]) => [name, output.value])),
  );
  const lost = Object.keys(declaredOutputs(op, line.spec.params)).filter((name) => !Object.hasOwn(recorded, name));
  const problemOf = (name: string): Problem => ({
    code: 'OUTPUT_UNAVAILABLE',
    message: `The output \`${line.spec.id}.${name}\` is not stored: ${whyMissing(attempt, name)}.`,
    ...(op.command?.of(line.spec.params).once
      ? advised('Return the value from a separate line.', { ...reseedStep(line.spec.id, run), when: 'Alternatively' })
      : advised({ ...recreateStep([line.spec.id], run), to: 'run the command again' })),
  });
  const notes = { ...result.notes, ...withheldOutputs(stored.withheld) };
  return {
    result: {
      ...result,
      outputs: stored.outputs,
      ...(Object.keys(notes).length > 0 && { notes }),
      ...(lost.length > 0 && { unavailable: Object.fromEntries(lost.map((name) => [name, problemOf(name)])) }),
    },
    secret: stored.secret,
  };
}

const whyMissing = ({ outputs }: CommandAttempt, name: string): string =>
  outputs && !Object.hasOwn(outputs, name)
    ? 'it was added to `outputs` after the command ran'
    : 'its run ended before it was recorded, its stored value is damaged, or the sealing key was lost';

export const isPartOf = (part: CommandValues, whole: CommandValues): boolean =>
  Object.entries(part).every(([name, { value }]) => whole[name]?.value === value);

export const isSameValues = (a: CommandValues, b: CommandValues): boolean => isPartOf(a, b) && isPartOf(b, a);

/** Whether one of the attempt's variables or outputs has this value. Its variables are known only by their fingerprints. */
export function hasValue(ports: WorkerPorts, attempt: CommandAttempt | undefined, value: string): boolean {
  if (!attempt) return false;
  const wanted = fingerprint(ports.keys.fingerprint, hashOfValue(value));
  return (
    Object.values(openValues(ports, attempt)?.outputs ?? {}).some((output) => output.value === value) ||
    Object.values(attempt.env).some((variable) => compareFingerprints(variable, wanted) === 'same')
  );
}
