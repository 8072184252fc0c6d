import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import { truncateAddresses } from '../../model/iac/tool-record.ts';
import type { StateVersion } from '../../model/iac/tool-work.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { type Identity, identityHash } from '../../model/ledger/identity.ts';
import type { StackBaseline, StackEntry, StackInputs } from '../../model/ledger/stack-entry.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import { scalar } from '../../plan/value-forms.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { decrypt, encrypt } from '../../secrets/encryption.ts';
import type { ApplyContext } from '../inspect/context.ts';
import { nestedSecrets, stackLabel } from './job.ts';

/** The stack inputs stored in the ledger, so that a destroy can pass the same values. */
const variables = z.object({
  variables: z.record(z.string(), scalar),
  secretVariables: z.array(z.string()),
  structured: z.record(z.string(), z.object({ secrets: z.array(z.string()) })).exactOptional(),
  backend: z.object({ config: z.array(z.union([z.string(), z.record(z.string(), z.unknown())])), secrets: z.array(z.string()) }).exactOptional(),
});

const encryptionContext = (identity: Identity): string => `variables of stack ${identityHash(identity)}`;

/** The entry for a stack about to be applied. No intent is needed, because the tool's state records what an interrupted apply created. */
export function begunEntry({ ports, op, line, run, tenure }: ApplyContext, identity: Identity, stack: StackLine, before: Entry | undefined): Entry {
  const { tool, version, root, ...inputs } = stack;
  const known = before?.stack?.state;
  return {
    adapter: op.adapter,
    op: op.name,
    opVersion: op.version,
    provider: line.spec.provider,
    account: identity.account,
    key: identity.key,
    id: identity.key,
    label: stackLabel(stack),
    createdBy: before?.createdBy === 'adopted' ? 'adopted' : 'lockkeeper',
    run: before?.run ?? run.id,
    fence: before?.fence ?? tenure.fence,
    sequence: before?.sequence ?? ports.ids.fresh(),
    ...(before?.updatedBy === undefined ? {} : { updatedBy: before.updatedBy }),
    ...(before?.cleanAt === undefined ? {} : { cleanAt: before.cleanAt }),
    stack: {
      tool,
      ...(version === undefined ? {} : { version }),
      root,
      commit: run.commit,
      sealed: encrypt(ports.keys.sealing, JSON.stringify(inputs), encryptionContext(identity)),
      ...(known ? { state: known } : {}),
      ...(before?.stack?.applied === undefined ? {} : { applied: before.stack.applied }),
      ...(before?.stack?.made ? { made: before.stack.made } : {}),
      ...(before?.stack?.fresh ? { fresh: true as const } : {}),
      begun: true,
      ...(before?.stack ? { before: before.stack.before ?? destroyInputsOf(before.stack) } : {}),
    },
  };
}

const destroyInputsOf = ({ tool, version, root, commit, sealed }: StackEntry): StackInputs => ({
  tool,
  ...(version === undefined ? {} : { version }),
  root,
  commit,
  sealed,
});

/** The entry after a job that wrote nothing. Reverts to the previous commit and variables, so that a destroy uses a configuration that was actually applied. */
export function untouchedEntry(entry: Entry): Entry {
  const { begun: _begun, before, tool, version, root, commit, sealed, ...known } = entry.stack as StackEntry;
  return { ...entry, stack: { ...(before ?? destroyInputsOf({ tool, ...(version === undefined ? {} : { version }), root, commit, sealed })), ...known } };
}

export interface StackJobFacts {
  readonly state?: StateVersion;
  /** Set after a successful apply. `found`: the stack has resources that Lockkeeper did not create. `plan`: SHA-256 of the saved plan. */
  readonly applied?: { readonly found: boolean; readonly plan?: string; readonly baseline?: StackBaseline | undefined };
  /** The interrupted apply started with no state, so Lockkeeper created everything in the stack. */
  readonly fresh?: boolean;
  /** Addresses that an interrupted apply is known to have created. */
  readonly made?: readonly string[];
  /** The run that wrote, or may have written, to the stack. */
  readonly by?: string;
}

/** Merges the addresses created by interrupted applies, masking secrets and truncating to fit the entry. */
const mergeCreatedAddresses = (ports: Pick<WorkerPorts, 'redactor'>, before: readonly string[], more: readonly string[]): string[] =>
  truncateAddresses([...new Set([...before, ...more.map((address) => ports.redactor.mask(address))])]);

/**
 * The entry after an apply with a known outcome. Until one succeeds, the entry tracks what failed applies created. Anything else in the stack
 * existed before, and such a stack is never destroyed.
 */
export function finalizedEntry(
  ports: Pick<WorkerPorts, 'clock' | 'redactor'>,
  entry: Entry,
  { state, applied, made: more = [], fresh, by }: StackJobFacts,
): Entry {
  const { begun: _begun, before: _before, made: before = [], ...stack } = entry.stack as StackEntry;
  const made = mergeCreatedAddresses(ports, before, more);
  return {
    ...entry,
    ...(applied?.found ? { createdBy: 'adopted' as const } : {}),
    ...(by === undefined ? {} : { updatedBy: by }),
    ...(applied ? { cleanAt: new Date(ports.clock.now()).toISOString() } : {}),
    stack: {
      ...stack,
      ...(state ? { state } : {}),
      ...(applied?.plan === undefined ? {} : { applied: applied.plan }),
      ...(applied?.baseline ? { baseline: applied.baseline } : {}),
      ...(fresh ? { fresh: true as const } : {}),
      ...(applied || made.length === 0 ? {} : { made }),
    },
  };
}

/** The entry after an apply with an unknown outcome, which may have created unrecorded resources. */
export function unknownEntry(entry: Entry, by: string): Entry {
  const { before: _before, ...stack } = entry.stack as StackEntry;
  return { ...entry, updatedBy: by, stack };
}

/** For a stack that was never applied successfully, the addresses known to be ours. Undefined means that the whole stack may be destroyed. */
export const destroyableAddresses = ({ cleanAt, stack }: Entry): readonly string[] | undefined =>
  cleanAt === undefined && !stack?.fresh ? (stack?.made ?? []) : undefined;

/** Adds the resources created by a tool job that outlived its run, so that they do not count as pre-existing. */
export function withEarlierJob(ports: Pick<WorkerPorts, 'redactor'>, entry: Entry, left: LedgerLine['left']): Entry {
  if (!left || !entry.stack) return entry;
  if (left.did !== 'applied' && left.did !== 'failed') return unknownEntry(entry, left.run);
  const made = mergeCreatedAddresses(ports, entry.stack.made ?? [], left.made ?? []);
  return { ...entry, stack: { ...entry.stack, ...(left.state ? { state: left.state } : {}), ...(made.length > 0 ? { made } : {}) } };
}

/** Whether the stack had resources before Lockkeeper first applied it. */
export function hadExistingResources(
  { redactor }: Pick<WorkerPorts, 'redactor'>,
  { createdBy, cleanAt, stack }: Entry,
  resources: readonly string[],
  made: readonly string[],
): boolean {
  if (createdBy !== 'lockkeeper' || cleanAt !== undefined || stack?.fresh) return false;
  const ours = new Set([...made.map(redactor.mask), ...(stack?.made ?? [])]);
  return resources.some((address) => !ours.has(redactor.mask(address)));
}

/** Rebuilds a stack's configuration from its entry. @throws LockkeeperError SEAL_UNREADABLE if its variables were encrypted with another key. */
export function stackOfEntry({ keys, redactor }: Pick<WorkerPorts, 'keys' | 'redactor'>, entry: Entry): StackLine & Pick<StackEntry, 'commit'> {
  const { tool, version, root, commit, sealed } = entry.stack as StackEntry;
  const { data } = variables.safeParse(JSON.parse(decrypt(keys.sealing, sealed, encryptionContext(entry))));
  if (!data)
    throw new LockkeeperError({
      code: 'SEAL_UNREADABLE',
      message: `Cannot read the variables of ${entry.label}: they were encrypted by another version of Lockkeeper.`,
    });
  for (const name of data.secretVariables) redactor.register(String(data.variables[name]), `variable ${name} of ${entry.label}`);
  for (const secret of nestedSecrets(data)) redactor.register(secret, `a secret of ${entry.label}`);
  return { tool, ...(version === undefined ? {} : { version }), root, commit, ...data };
}
