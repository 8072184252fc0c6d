import { definedFields } from '../../../json/defined-fields.ts';
import type { AppliedValues, StateFacts } from '../../../model/iac/state-facts.ts';
import { truncateAddresses } from '../../../model/iac/tool-record.ts';
import type { StateVersion } from '../../../model/iac/tool-work.ts';
import type { LedgerLine } from '../../../model/ledger/entry.ts';
import type {
  ObservedState,
  StackBaseline,
  StackEntry,
  StackInputs,
  StackRecord,
} from '../../../model/ledger/stack-entry.ts';
import type { StackLine } from '../../../model/op/kinds.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { isoNow } from '../../../time/timestamps.ts';
import type { ApplyContext } from '../../inspect/ownership/context.ts';
import { nestedSecrets, type ResolvedStack, type StackContext, stackLabel } from '../job/job.ts';
import { encryptFormerSecrets } from './former-secrets.ts';
import { encryptInputs, readInputs } from './inputs.ts';
import { afterLaterJob, withUnsaved } from './unsaved.ts';

export const observedState = (
  { ports, run }: Pick<StackContext, 'ports' | 'run'>,
  { values: _values, ...found }: StateFacts,
): ObservedState => ({
  ...found,
  sequence: ports.ids.fresh(),
  scope: run.scope,
});

/**
 * SHA-256 of the saved plan that this run has applied, if any. An earlier run's does not count: the same plan is made again
 * to revert a failed release, or to repeat a repair.
 */
export const planAppliedBy = (
  run: string,
  ledger: LedgerLine | undefined,
  entry: StackEntry | undefined,
): string | undefined => (ledger?.external?.run === run ? entry?.record.applied : undefined);

/** The entry for a stack about to be applied. No intent is needed, because the tool's state records what an interrupted apply created. */
export function begunEntry(
  job: ApplyContext & StackContext,
  resolved: ResolvedStack,
  before: StackEntry | undefined,
  isSettled: boolean,
): StackEntry {
  const { ports, op, line, run, lease } = job;
  const { identity, stack } = resolved;
  const known = before?.record.state;
  return {
    kind: 'stack',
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
    fence: before?.fence ?? lease.fence,
    sequence: before?.sequence ?? ports.ids.fresh(),
    ...definedFields({ updatedBy: before?.updatedBy, cleanAt: before?.cleanAt }),
    record: {
      ...encryptInputs(ports, resolved),
      ...encryptFormerSecrets(job, resolved),
      ...(before?.record.observed ? { observed: before.record.observed } : {}),
      ...(before?.record.succeeds ? { succeeds: before.record.succeeds } : {}),
      ...(isSettled ? {} : { unverified: true as const }),
      ...(known ? { state: known } : {}),
      ...definedFields({ applied: planAppliedBy(run.id, job.ledger, before) }),
      ...(before?.record.made ? { made: before.record.made } : {}),
      ...definedFields({ unsaved: before?.record.unsaved, values: before?.record.values }),
      ...definedFields({ created: before?.record.created }),
      ...(before?.record.fresh ? { fresh: true as const } : {}),
      ...(before?.record.previous?.run === run.id ? { previous: before.record.previous } : {}),
      begun: true,
      ...(before ? { before: before.record.before ?? destroyInputsOf(before.record) } : {}),
    },
  };
}

const destroyInputsOf = ({ tool, version, root, commit, sealed, observed }: StackRecord): StackInputs => ({
  tool,
  ...(version === undefined ? {} : { version }),
  root,
  commit,
  sealed,
  ...(observed && { observed }),
});

/** The entry after a job that wrote nothing. Reverts to the previous commit and variables, so that a destroy uses a configuration that was actually applied. */
export function untouchedEntry(entry: StackEntry, released?: StackInputs): StackEntry {
  const stack = entry.record;
  const {
    begun: _begun,
    takesOver: _takesOver,
    before,
    tool: _tool,
    version: _version,
    root: _root,
    commit: _commit,
    sealed: _sealed,
    observed: _observed,
    ...known
  } = stack;
  const { observed, ...inputs } = before ?? destroyInputsOf(stack);
  return { ...entry, record: { ...(released ?? inputs), ...(observed && { observed }), ...known } };
}

/**
 * Reverts to the released commit and variables after a failed apply, unless they can no longer destroy the state: it has moved, or has
 * resources of a provider configuration that they lack.
 */
export function withReleasedInputs(entry: StackEntry, found: StateFacts | undefined): StackEntry {
  const released = entry.cleanAt === undefined ? undefined : entry.record.before?.observed;
  const suffices =
    released &&
    found &&
    // A release is removed by its name, with the newest credential.
    !found.fixed &&
    released.location === found.location &&
    found.providers.every((provider) => released.providers.includes(provider));
  return suffices ? untouchedEntry(entry) : entry;
}

export interface StackJobFacts {
  readonly state?: StateVersion;
  /** The state as the job left it. Absent if it could not be read back. */
  readonly observed?: ObservedState | undefined;
  readonly values?: AppliedValues | undefined;
  /** The job imported a resource, or may have. Lockkeeper did not create it. */
  readonly imported?: boolean;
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
const mergeCreatedAddresses = (
  ports: Pick<WorkerPorts, 'redactor'>,
  before: readonly string[],
  more: readonly string[],
): string[] => truncateAddresses([...new Set([...before, ...more.map((address) => ports.redactor.mask(address))])]);

/**
 * The entry after an apply with a known outcome. Until one succeeds, the entry tracks what failed applies created. Anything else in the stack
 * existed before, and such a stack is never destroyed.
 */
export function finalizedEntry(
  ports: Pick<WorkerPorts, 'clock' | 'redactor'>,
  entry: StackEntry,
  { state, observed, values, imported, applied, made: more = [], fresh, by }: StackJobFacts,
): StackEntry {
  const {
    begun: _begun,
    before: _before,
    unverified: _unverified,
    takesOver: _takesOver,
    values: _values,
    made: before = [],
    ...stack
  } = entry.record;
  const made = mergeCreatedAddresses(ports, before, more);
  return {
    ...entry,
    ...createdIn(entry),
    ...(applied?.found || imported ? { createdBy: 'adopted' as const } : {}),
    ...(by === undefined ? {} : { updatedBy: by }),
    ...(applied ? { cleanAt: isoNow(ports.clock) } : {}),
    record: {
      ...stack,
      ...(state ? { state } : {}),
      ...(observed ? { observed } : unsure(stack)),
      ...definedFields({ values }),
      ...(applied?.plan === undefined ? {} : { applied: applied.plan }),
      ...(applied?.baseline ? { baseline: applied.baseline } : {}),
      ...(fresh ? { fresh: true as const } : {}),
      ...(applied || made.length === 0 ? {} : { made }),
    },
  };
}

/** The entry after an apply with an unknown outcome, which may have created unrecorded resources. */
export function unknownEntry(entry: StackEntry, by: string): StackEntry {
  const { before: _before, values: _values, ...stack } = entry.record;
  const next = { ...entry, ...createdIn(entry), updatedBy: by, record: { ...stack, ...unsureAfterJob(stack) } };
  if (stack.unsaved?.some(({ run }) => run === by)) return next;
  return stack.begun ? withUnsaved(afterLaterJob(next, {}), by, stack.commit) : afterLaterJob(next, {});
}

/** Marks the recorded state as possibly outdated. `deleting` stays until a job reports the state. */
export const unsure = (
  { observed }: Pick<StackRecord, 'observed'>,
  how: NonNullable<ObservedState['unsure']> = observed?.unsure ?? true,
): Pick<StackRecord, 'observed'> => (observed ? { observed: { ...observed, unsure: how } } : {});

/** Only an apply sets `begun`. A job without it was a destroy, which may have emptied the state. */
const unsureAfterJob = (stack: StackRecord): Pick<StackRecord, 'observed'> =>
  stack.begun ? unsure(stack) : unsure(stack, 'deleting');

/** A root that moved was not created by the run that moved it, so an undo of that run keeps it. */
const createdIn = ({ record: stack, run }: StackEntry): Pick<StackEntry, 'run'> => ({
  run: stack.succeeds?.run ?? run,
});

/**
 * For a stack that may hold resources from before its line, the only addresses that an apply may delete. A new line on a removed line's state
 * may just have a copied backend block, so it has moved only once it has applied without deleting anything.
 */
export function deletableAddresses(entry: StackEntry | undefined): readonly string[] | undefined {
  if (entry === undefined) return [];
  if (entry.record.observed?.fixed) return undefined;
  if (entry.record.succeeds?.isOtherLine && entry.cleanAt === undefined) return entry.record.made ?? [];
  return entry.createdBy === 'adopted' ? undefined : destroyableAddresses(entry);
}

/** For a stack that was never applied successfully, the addresses known to be ours. Undefined means that the whole stack may be destroyed. */
export const destroyableAddresses = ({ cleanAt, record: stack }: StackEntry): readonly string[] | undefined =>
  cleanAt === undefined && !stack.fresh ? (stack.made ?? []) : undefined;

/** Adds the resources created by a tool job that outlived its run, so that they do not count as pre-existing. */
export function withEarlierJob(
  ports: Pick<WorkerPorts, 'redactor'>,
  entry: StackEntry,
  ledger: LedgerLine | undefined,
): StackEntry {
  const left = ledger?.left;
  if (!left) return entry;
  if (left.did !== 'applied' && left.did !== 'failed') return unknownEntry(entry, left.run);
  const made = mergeCreatedAddresses(ports, entry.record.made ?? [], left.made ?? []);
  const { sequence, scope } = entry.record.observed ?? {};
  const { values: earlier, ...kept } = entry.record;
  const { values, ...found } = left.observed ?? ({} as StateFacts);
  const state = left.observed && sequence && scope ? { observed: { ...found, sequence, scope } } : unsureAfterJob(kept);
  const stack = {
    ...kept,
    ...state,
    ...definedFields({ values: values ?? (found.serial === kept.observed?.serial ? earlier : undefined) }),
    ...(left.state ? { state: left.state } : {}),
    ...(made.length > 0 ? { made } : {}),
  };
  const next = { ...entry, ...(left.imported ? { createdBy: 'adopted' as const } : {}), record: stack };
  const known = stack.unsaved?.some(({ run }) => run === left.run) ? next : afterLaterJob(next, {});
  return stack.begun && (left.unsavedState || left.mayBeUnsaved)
    ? withUnsaved(known, left.run, stack.commit, left.unsavedState && ledger.line)
    : known;
}

/** Whether the stack had resources before Lockkeeper first applied it. */
export function hadExistingResources(
  { redactor }: Pick<WorkerPorts, 'redactor'>,
  { createdBy, cleanAt, record: stack }: StackEntry,
  resources: readonly string[],
  made: readonly string[],
): boolean {
  if (createdBy !== 'lockkeeper' || cleanAt !== undefined || stack.fresh) return false;
  const ours = new Set([...made.map(redactor.mask), ...(stack.made ?? [])]);
  return resources.some((address) => !ours.has(redactor.mask(address)));
}

/** Rebuilds a stack's configuration from its entry. @throws LockkeeperError SEAL_UNREADABLE if its variables were encrypted with another key. */
export function stackOfEntry(
  { keys, redactor }: Pick<WorkerPorts, 'keys' | 'redactor'>,
  entry: StackEntry,
): StackLine & Pick<StackRecord, 'commit'> {
  const { tool, version, root, commit } = entry.record;
  const data = readInputs({ keys }, entry);
  for (const name of data.secretVariables)
    redactor.register(String(data.variables[name]), `variable ${name} of ${entry.label}`);
  for (const secret of nestedSecrets(data)) redactor.register(secret, `a secret of ${entry.label}`);
  return { tool, ...(version === undefined ? {} : { version }), root, commit, ...data };
}
