import type { Scalar } from '../plan/types.ts';
import type { RunLine } from '../run/items.ts';
import type { World } from '../run/world.ts';
import type { SealingKey } from '../secrets/keys.ts';
import { open, seal, sealedUnder } from '../secrets/seal.ts';

/** Encrypts sensitive outputs with the run's key, bound to this run and line. */
export const sealOutputs = (key: SealingKey, run: string, line: string, outputs: Readonly<Record<string, Scalar>>): string =>
  seal(key, JSON.stringify(outputs), placeOf(run, line));

/**
 * Decrypts a line's sensitive outputs and registers them with the redactor. Empty if there are none or the run's key was deleted.
 * @throws LockkeeperError SEAL_UNREADABLE
 */
export function openSealed(
  world: Pick<World, 'redactor'>,
  { ofOutputs }: { readonly ofOutputs: SealingKey },
  { run, spec, sealed }: Pick<RunLine, 'run' | 'spec' | 'sealed'>,
): Record<string, Scalar> {
  if (sealed === undefined || sealedUnder(sealed) !== ofOutputs.id) return {};
  const outputs = JSON.parse(open(ofOutputs, sealed, placeOf(run, spec.id))) as Record<string, Scalar>;
  for (const [name, value] of Object.entries(outputs)) registerOutput(world, value, `output ${spec.id}.${name}`);
  return outputs;
}

/** Registers a sensitive output for masking. Booleans are skipped because `true` and `false` appear everywhere. */
export function registerOutput({ redactor }: Pick<World, 'redactor'>, value: Scalar, about: string): void {
  if (typeof value !== 'boolean') redactor.register(String(value), about);
}

const placeOf = (run: string, line: string): string => `outputs ${run} ${line}`;
