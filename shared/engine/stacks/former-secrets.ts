/**
 * A state keeps a secret's old value until an apply replaces it, and for ever under `ignore_changes`. The entry remembers it for masking, and so does a
 * saved plan, whose secrets may be rotated before it is approved.
 */

import { z } from 'zod';
import { hasCode } from '../../errors/error.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import { traitsOf } from '../../model/run/purpose-traits.ts';
import type { EncryptedArtifact, SavedPlanArtifact } from '../../model/run/run-line.ts';
import { minSecretLength } from '../../redact/forms.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';
import { readInputs } from './inputs.ts';
import { nestedSecrets, type ResolvedStack, type StackContext, secretVariables } from './job.ts';

type Keys = Pick<WorkerPorts, 'keys'>;
type Sealed = { readonly secrets?: string };

export const formerSecretsContext = (identity: Identity): string => `secrets of stack ${identityHash(identity)}`;

/** They share the ledger item with the stack's variables. */
const maxCharacters = 32 * 1024;

const secretsOf = (stack: Omit<StackLine, 'tool' | 'root'>): string[] => [
  ...stack.secretVariables.map((name) => String(stack.variables[name])),
  ...nestedSecrets(stack),
];

const plannedSecretsContext = ({ object }: EncryptedArtifact): string => `secrets of ${object}`;

const decryptSecrets = ({ keys }: Keys, sealed: string, context: string): string[] =>
  z.array(z.string()).parse(JSON.parse(decrypt(keys.sealing, sealed, context)));

function recordedSecrets(ports: Keys, entry: Entry): string[] {
  const sealed = entry.stack?.secrets;
  if (sealed === undefined) return entry.stack ? ifReadable(() => secretsOf(readInputs(ports, entry))) : [];
  return ifReadable(() => decryptSecrets(ports, sealed, formerSecretsContext(entry)));
}

function plannedSecrets(ports: Keys, saved: SavedPlanArtifact | undefined): string[] {
  const sealed = saved?.secrets;
  return saved && sealed ? ifReadable(() => decryptSecrets(ports, sealed, plannedSecretsContext(saved))) : [];
}

function ifReadable(read: () => string[]): string[] {
  try {
    return read();
  } catch (error) {
    // After the loss of a key, an apply must still be able to record new inputs.
    if (hasCode(error, 'SEAL_UNREADABLE')) return [];
    throw error;
  }
}

/** Masks the secrets of the entries and the saved plan in this process and in the stack's jobs. A value that the line now gives in plain text is no longer a secret. */
export function withFormerSecrets(
  { ports, run }: Pick<StackContext, 'ports' | 'run'>,
  resolved: ResolvedStack,
  entries: readonly Entry[],
): ResolvedStack {
  const { variables, secretVariables: names } = resolved.stack;
  const plain = new Set(
    Object.entries(variables).flatMap(([name, value]) => (names.includes(name) ? [] : [String(value)])),
  );
  const masks = plannedSecrets(ports, resolved.given.saved)
    .concat(entries.flatMap((entry) => recordedSecrets(ports, entry)))
    .filter((secret) => secret.length >= minSecretLength && !plain.has(secret));
  for (const secret of masks) ports.redactor.register(secret, 'an earlier secret of a stack');
  // Unmerged code must not receive them.
  return traitsOf(run).hasReadOnlyAccess ? resolved : { ...resolved, masks };
}

/** Encrypts the current secrets and as many earlier ones as fit. */
export const encryptFormerSecrets = (job: StackContext, resolved: ResolvedStack): Sealed =>
  encryptSecrets(job, resolved, formerSecretsContext(resolved.identity));

export const encryptPlannedSecrets = (job: StackContext, resolved: ResolvedStack, saved: EncryptedArtifact): Sealed =>
  encryptSecrets(job, { ...resolved, masks: [] }, plannedSecretsContext(saved));

/** Of the policy's secrets only input variables are kept, not the tool's credentials. */
function encryptSecrets(job: StackContext, { stack, given, masks }: ResolvedStack, context: string): Sealed {
  const inputs = Object.entries(secretVariables(job, given)).flatMap(([name, value]) =>
    name.startsWith('TF_VAR_') ? [value] : [],
  );
  let room = maxCharacters;
  const kept = [...new Set([...secretsOf(stack), ...inputs, ...masks])].filter((secret) => {
    const size = Buffer.byteLength(JSON.stringify(secret)) + 1;
    if (size > room) return false;
    room -= size;
    return true;
  });
  return kept.length === 0 ? {} : { secrets: encrypt(job.ports.keys.sealing, JSON.stringify(kept), context) };
}
