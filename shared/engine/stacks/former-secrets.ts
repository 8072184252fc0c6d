/** A state keeps a secret's old value until an apply replaces it, and for ever under `ignore_changes`. The entry remembers it for masking. */

import { z } from 'zod';
import { hasCode } from '../../errors/error.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import { traitsOf } from '../../model/run/purpose-traits.ts';
import { minSecretLength } from '../../redact/forms.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';
import { readInputs } from './inputs.ts';
import { nestedSecrets, type ResolvedStack, type StackContext, secretVariables } from './job.ts';

type Keys = Pick<WorkerPorts, 'keys'>;

export const formerSecretsContext = (identity: Identity): string => `secrets of stack ${identityHash(identity)}`;

/** They share the ledger item with the stack's variables. */
const maxCharacters = 32 * 1024;

const secretsOf = (stack: Omit<StackLine, 'tool' | 'root'>): string[] => [
  ...stack.secretVariables.map((name) => String(stack.variables[name])),
  ...nestedSecrets(stack),
];

function recordedSecrets(ports: Keys, entry: Entry): string[] {
  const sealed = entry.stack?.secrets;
  try {
    if (sealed === undefined) return entry.stack ? secretsOf(readInputs(ports, entry)) : [];
    return z.array(z.string()).parse(JSON.parse(decrypt(ports.keys.sealing, sealed, formerSecretsContext(entry))));
  } catch (error) {
    // After the loss of a key, an apply must still be able to record new inputs.
    if (hasCode(error, 'SEAL_UNREADABLE')) return [];
    throw error;
  }
}

/** Masks the entries' secrets in this process and in the stack's jobs. A value that the line now gives in plain text is no longer a secret. */
export function withFormerSecrets(
  { ports, run }: Pick<StackContext, 'ports' | 'run'>,
  resolved: ResolvedStack,
  entries: readonly Entry[],
): ResolvedStack {
  const { variables, secretVariables: names } = resolved.stack;
  const plain = new Set(
    Object.entries(variables).flatMap(([name, value]) => (names.includes(name) ? [] : [String(value)])),
  );
  const masks = entries
    .flatMap((entry) => recordedSecrets(ports, entry))
    .filter((secret) => secret.length >= minSecretLength && !plain.has(secret));
  for (const secret of masks) ports.redactor.register(secret, 'an earlier secret of a stack');
  // Unmerged code must not receive them.
  return traitsOf(run).hasReadOnlyAccess ? resolved : { ...resolved, masks };
}

/** Encrypts the current secrets and as many earlier ones as fit. Of the policy's secrets only input variables are kept, not the tool's credentials. */
export function encryptFormerSecrets(
  job: StackContext,
  { identity, stack, given, masks }: ResolvedStack,
): { readonly secrets?: string } {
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
  return kept.length === 0
    ? {}
    : { secrets: encrypt(job.ports.keys.sealing, JSON.stringify(kept), formerSecretsContext(identity)) };
}
