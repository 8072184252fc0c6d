/**
 * A state keeps a secret's old value until an apply replaces it, and for ever under `ignore_changes`. The entry remembers it for masking, and so does a
 * saved plan, whose secrets may be rotated before it is approved.
 */

import { z } from 'zod';
import { hasCode } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import type { EncryptedArtifact } from '../../../model/iac/encrypted-artifact.ts';
import { formerSecretsContext } from '../../../model/kinds/stack.ts';
import type { StackEntry } from '../../../model/ledger/stack-entry.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import type { SavedPlanArtifact } from '../../../model/run/lines/stack-job.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { minSecretLength } from '../../../redact/forms.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { decrypt, encrypt } from '../../../secrets/encryption.ts';
import { nestedSecrets, type ResolvedStack, type StackContext, secretVariables } from '../job/job.ts';
import { readInputs } from './inputs.ts';

type Keys = Pick<WorkerPorts, 'keys'>;
type PlannedKind = 'secrets' | 'credentials';

/** Limit for the stored secrets, which share the ledger item with the stack's variables. */
const maxCharacters = 32 * 1024;

const secretsOf = (stack: Omit<StackLine, 'tool' | 'root'>): string[] => [
  ...stack.secretVariables.map((name) => String(stack.variables[name])),
  ...nestedSecrets(stack),
];

const plannedContext = (kind: PlannedKind, { object }: EncryptedArtifact): string => `${kind} of ${object}`;

const decryptSecrets = ({ keys }: Keys, sealed: string, context: string): string[] =>
  z.array(z.string()).parse(JSON.parse(decrypt(keys.sealing, sealed, context)));

function recordedSecrets(ports: Keys, entry: StackEntry): string[] {
  const sealed = entry.record.secrets;
  if (sealed === undefined) return ifReadable(() => secretsOf(readInputs(ports, entry)));
  return ifReadable(() => decryptSecrets(ports, sealed, formerSecretsContext(entry)));
}

function plannedSecrets(ports: Keys, kind: PlannedKind, saved: SavedPlanArtifact | undefined): string[] {
  const sealed = saved?.[kind];
  return saved && sealed ? ifReadable(() => decryptSecrets(ports, sealed, plannedContext(kind, saved))) : [];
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
  entries: readonly StackEntry[],
): ResolvedStack {
  const { variables, secretVariables: names } = resolved.stack;
  const plain = new Set(
    Object.entries(variables).flatMap(([name, value]) => (names.includes(name) ? [] : [String(value)])),
  );
  const masks = plannedSecrets(ports, 'secrets', resolved.given.saved)
    .concat(entries.flatMap((entry) => recordedSecrets(ports, entry)))
    .filter((secret) => secret.length >= minSecretLength && !plain.has(secret));
  const plannedCredentials = plannedSecrets(ports, 'credentials', resolved.given.saved);
  for (const secret of [...masks, ...plannedCredentials])
    ports.redactor.register(secret, 'an earlier secret of a stack');
  // Unmerged code must not receive the earlier secrets.
  return traitsOf(run).hasReadOnlyAccess ? resolved : { ...resolved, masks, plannedCredentials };
}

/** Encrypts the current secrets and as many earlier ones as fit. */
export function encryptFormerSecrets(job: StackContext, resolved: ResolvedStack): { readonly secrets?: string } {
  const all = [...inputSecrets(job, resolved), ...resolved.masks];
  return definedFields({ secrets: encryptSecrets(job, all, formerSecretsContext(resolved.identity)) });
}

export function encryptPlannedSecrets(
  job: StackContext,
  resolved: ResolvedStack,
  saved: EncryptedArtifact,
): Pick<SavedPlanArtifact, PlannedKind> {
  const inputs = inputSecrets(job, resolved);
  const others = Object.values(secretVariables(job, resolved.given)).filter((value) => !inputs.includes(value));
  return definedFields({
    secrets: encryptSecrets(job, inputs, plannedContext('secrets', saved)),
    credentials: encryptSecrets(job, others, plannedContext('credentials', saved)),
  });
}

/** Of the policy's secrets only input variables count, not the tool's credentials. */
const inputSecrets = (job: StackContext, { stack, given }: ResolvedStack): string[] => [
  ...secretsOf(stack),
  ...Object.entries(secretVariables(job, given)).flatMap(([name, value]) =>
    name.startsWith('TF_VAR_') ? [value] : [],
  ),
];

/** Leaves out those that do not fit. Undefined for none. */
function encryptSecrets({ ports }: StackContext, secrets: readonly string[], context: string): string | undefined {
  let room = maxCharacters;
  const kept = [...new Set(secrets)].filter((secret) => {
    const size = Buffer.byteLength(JSON.stringify(secret)) + 1;
    if (size > room) return false;
    room -= size;
    return true;
  });
  return kept.length === 0 ? undefined : encrypt(ports.keys.sealing, JSON.stringify(kept), context);
}
