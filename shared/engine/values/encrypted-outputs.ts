import type { Scalar } from '../../model/config/plan.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { decrypt, encrypt, encryptionKeyIdOf } from '../../secrets/encryption.ts';
import type { EncryptionKey } from '../../secrets/keys.ts';

/** Encrypts sensitive outputs with the run's key, bound to this run and line. */
export const encryptOutputs = (
  key: EncryptionKey,
  run: string,
  line: string,
  outputs: Readonly<Record<string, Scalar>>,
): string => encrypt(key, JSON.stringify(outputs), encryptionContext(run, line));

/**
 * Decrypts a line's sensitive outputs and registers them with the redactor. Empty if there are none or the run's key was deleted.
 * @throws LockkeeperError SEAL_UNREADABLE
 */
export function decryptLineOutputs(
  ports: Pick<WorkerPorts, 'redactor'>,
  { ofOutputs }: { readonly ofOutputs: EncryptionKey },
  { run, spec, sealed }: Pick<RunLine, 'run' | 'spec' | 'sealed'>,
): Record<string, Scalar> {
  if (sealed === undefined || encryptionKeyIdOf(sealed) !== ofOutputs.id) return {};
  const outputs = JSON.parse(decrypt(ofOutputs, sealed, encryptionContext(run, spec.id))) as Record<string, Scalar>;
  for (const [name, value] of Object.entries(outputs)) registerOutput(ports, value, `output ${spec.id}.${name}`);
  return outputs;
}

/** Registers a sensitive output for masking. Booleans are skipped because `true` and `false` appear everywhere. */
export function registerOutput({ redactor }: Pick<WorkerPorts, 'redactor'>, value: Scalar, about: string): void {
  if (typeof value !== 'boolean') redactor.register(String(value), about);
}

const encryptionContext = (run: string, line: string): string => `outputs ${run} ${line}`;
