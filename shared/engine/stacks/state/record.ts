/** Records the outcome of a stack's tool job in the ledger. */

import { orUndefined } from '../../../errors/error.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { maxDigestsLength } from '../../../model/iac/state-facts.ts';
import { isJobOpen, type ToolRecord } from '../../../model/iac/tool-record.ts';
import type { ToolWork } from '../../../model/iac/tool-work.ts';
import { isStackEntry, stackEntryOf } from '../../../model/kinds/stack.ts';
import { storedSize } from '../../../model/ledger/codec.ts';
import type { Entry, LedgerLine } from '../../../model/ledger/entry.ts';
import { identityHash } from '../../../model/ledger/identity.ts';
import { knownState, type StackEntry, type StackInputs } from '../../../model/ledger/stack-entry.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { dropClaim, readClaim } from '../../../store/lease/claim.ts';
import { maxLineBytes, saveLedgerLine } from '../../../store/ledger/ledger-line.ts';
import type { ApplyContext } from '../../inspect/ownership/context.ts';
import type { RunSecrets } from '../../values/run-secrets.ts';
import { stackFingerprintKey } from '../changes/effects.ts';
import type { ResolvedStack } from '../job/job.ts';
import { untouchedEntry, withEarlierJob } from './entry.ts';
import { hasInputs } from './inputs.ts';
import { latestStack } from './judge-state.ts';
import { withoutValues } from './unsaved.ts';

export interface StackApplyContext extends ApplyContext {
  readonly line: RunLine;
  readonly secrets: RunSecrets;
  readonly resolved: ResolvedStack;
}

export function saveEntry(
  { ports, scope, lease, run, ledger, line, resolved }: StackApplyContext,
  entry: StackEntry,
): Promise<LedgerLine> {
  const { adapter, op } = line.spec;
  return saveLedgerLine(ports, scope, lease, run.id, ledger, {
    entries: replaced(ledger, resolved, entry),
    adapter,
    op,
  });
}

function replaced(ledger: LedgerLine, resolved: ResolvedStack, entry: StackEntry | undefined): Entry[] {
  const wanted = identityHash(resolved.identity);
  return withRoomForValues([
    ...ledger.entries.filter((held) => identityHash(held) !== wanted),
    ...(entry ? [entry] : []),
  ]);
}

/**
 * Reverts the entry after a job that wrote nothing. If the stack was new in this run, removes its entry and claim.
 * @param released inputs that count as released all the same.
 */
export async function recordNoWrites(
  job: StackApplyContext,
  record: ToolRecord | undefined,
  released?: StackInputs,
): Promise<void> {
  const { ports, scope, run, line, resolved } = job;
  const isNew = (entry: StackEntry) =>
    entry.run === run.id && entry.cleanAt === undefined && entry.updatedBy === undefined;
  const entry = stackEntryOf(job.ledger, resolved.identity);
  const claim = entry && isNew(entry) ? await readClaim(ports, resolved.identity) : undefined;
  await recordJobEnd(job, record, (current) => (isNew(current) ? undefined : untouchedEntry(current, released)));
  if (claim?.scope === scope && claim.line === line.spec.id) await dropClaim(ports, resolved.identity, claim);
}

/**
 * Updates the entry and closes the job record in one atomic write, even when the deadline is near.
 * @param next returns the new entry, or undefined to remove it.
 */
export async function recordJobEnd(
  { ports, scope, lease, run, ledger, resolved }: StackApplyContext,
  record: ToolRecord | undefined,
  next: (entry: StackEntry) => StackEntry | undefined,
): Promise<void> {
  const entry = stackEntryOf(ledger, resolved.identity);
  const entries = entry ? { entries: replaced(ledger, resolved, next(entry)) } : {};
  const external = closedRecord(ports, record);
  if (Object.keys(entries).length === 0 && Object.keys(external).length === 0 && !ledger.left) return;
  await saveLedgerLine(ports, scope, lease, run.id, ledger, {
    ...entries,
    ...external,
    ...(ledger.left ? { left: null } : {}),
  });
}

export const closedRecord = (
  ports: StackApplyContext['ports'],
  record: ToolRecord | undefined,
): Partial<Pick<LedgerLine, 'external'>> =>
  record && isJobOpen(record) ? { external: { ...record, ended: ports.clock.now() } } : {};

interface Context {
  readonly ports: Pick<WorkerPorts, 'keys' | 'redactor'>;
  readonly run: { readonly id: string };
  readonly ledger: LedgerLine | undefined;
}

/**
 * Tells a job what Lockkeeper last applied, so that it can recognize an apply made outside.
 * Empty if Lockkeeper itself may have written to the state without recording the result.
 */
export function lastApplyOf({ ports, run, ledger }: Context, resolved: ResolvedStack): Pick<ToolWork, 'lastApply'> {
  const own = stackEntryOf(ledger, resolved.identity);
  const isBusy = isJobOpen(ledger?.external) && ledger.external.run !== run.id;
  if (!own || own.orphan || isBusy || latestStack(ledger, own) !== own) return {};
  const entry = withEarlierJob(ports, own, ledger);
  const { lineage, serial, unsure } = knownState(entry.record);
  const { values, unsaved } = entry.record;
  if (lineage === undefined || serial === undefined || unsure || (!values && (unsaved || !entry.cleanAt))) return {};
  const released = untouchedEntry(entry);
  const isReleased = orUndefined(() => hasInputs(ports, released, resolved));
  const previousKeys = ports.keys.fingerprint.previous?.map((key) => stackFingerprintKey(key, identityHash(own)).key);
  const state = { lineage, serial };
  return { lastApply: { state, ...definedFields({ values, previousKeys }), ...(isReleased && { isReleased }) } };
}

/** Gives up the digests if the item has no room for them, and for those of an abandoned job. */
export const withRoomForValues = (entries: Entry[]): Entry[] =>
  storedSize(entries) + maxDigestsLength > maxLineBytes
    ? entries.map((entry) => (isStackEntry(entry) ? withoutValues(entry) : entry))
    : entries;
