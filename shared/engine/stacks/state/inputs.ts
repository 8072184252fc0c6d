/** The inputs that a stack was released with, stored in the ledger so that a destroy can pass the same values. */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { codedError, LockkeeperError, orUndefined } from '../../../errors/error.ts';
import type { Scalar } from '../../../model/config/plan.ts';
import type { ClusterLine } from '../../../model/iac/cluster-work.ts';
import { isStackEntry, stackInputsContext } from '../../../model/kinds/stack.ts';
import type { Entry } from '../../../model/ledger/entry.ts';
import type { StackEntry, StackInputs } from '../../../model/ledger/stack-entry.ts';
import { scalar } from '../../../plan/value-forms.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { canDecrypt, decrypt, encrypt, tryDecrypt } from '../../../secrets/encryption.ts';
import type { ResolvedStack } from '../job/job.ts';

const variables = z.object({
  variables: z.record(z.string(), scalar),
  secretVariables: z.array(z.string()),
  structured: z.record(z.string(), z.object({ secrets: z.array(z.string()) })).exactOptional(),
  backend: z
    .object({ config: z.array(z.union([z.string(), z.record(z.string(), z.unknown())])), secrets: z.array(z.string()) })
    .exactOptional(),
  setup: z
    .object({
      text: z.union([z.string(), z.array(z.string())]),
      environment: z.record(z.string(), z.string()),
      secrets: z.array(z.string()),
    })
    .exactOptional(),
  cluster: z.custom<ClusterLine>((line) => typeof line === 'object').exactOptional(),
});

export function encryptInputs(
  { keys }: Pick<WorkerPorts, 'keys'>,
  { stack, identity, commit }: ResolvedStack,
): StackInputs {
  const { tool, version, root, ...inputs } = stack;
  return {
    tool,
    ...(version === undefined ? {} : { version }),
    root,
    commit,
    sealed: encrypt(keys.sealing, JSON.stringify(inputs), stackInputsContext(identity)),
  };
}

/** @throws LockkeeperError SEAL_UNREADABLE if the variables are damaged, or were encrypted with another key. */
export function readInputs({ keys }: Pick<WorkerPorts, 'keys'>, entry: StackEntry): z.infer<typeof variables> {
  const { sealed } = entry.record;
  // For a lost key, `decrypt` throws an error that names it.
  const open = canDecrypt(keys.sealing, sealed) ? tryDecrypt : decrypt;
  const text = open(keys.sealing, sealed, stackInputsContext(entry));
  if (text === undefined)
    throw codedError(
      'SEAL_UNREADABLE',
      `The stored variables of ${entry.label} are damaged.`,
      { verb: 'apply', to: 'store them again' },
      { verb: 'forget', when: 'Alternatively', first: 'remove the stack by hand' },
    );
  const { data } = variables.safeParse(JSON.parse(text));
  if (data) return data;
  throw new LockkeeperError({
    code: 'SEAL_UNREADABLE',
    message: `Cannot read the variables of ${entry.label}: they were encrypted by another version of Lockkeeper.`,
  });
}

/** Whether the entry has this commit and these inputs. @throws as `readInputs` does. */
export function hasInputs(ports: Pick<WorkerPorts, 'keys'>, entry: StackEntry, resolved: ResolvedStack): boolean {
  const { tool, version, root, commit } = entry.record;
  if (commit !== resolved.commit) return false;
  return isDeepStrictEqual(
    { tool, ...(version === undefined ? {} : { version }), root, ...readInputs(ports, entry) },
    resolved.stack,
  );
}

/** The address of the secret that a release's kubeconfig came from. The line's job reports inputs that cannot be read. */
export function kubeconfigSecret(ports: Pick<WorkerPorts, 'keys'>, entry: StackEntry): string | undefined {
  return entry.record.root.name === undefined
    ? undefined
    : orUndefined(() => readInputs(ports, entry))?.cluster?.secret;
}

/** A stack's variables that are not secret. Empty for any other entry, and if they cannot be read. */
export function plainVariables(ports: Pick<WorkerPorts, 'keys'>, entry: Entry): Readonly<Record<string, Scalar>> {
  const { variables = {}, secretVariables = [] } =
    (isStackEntry(entry) ? orUndefined(() => readInputs(ports, entry)) : undefined) ?? {};
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !secretVariables.includes(name)));
}
