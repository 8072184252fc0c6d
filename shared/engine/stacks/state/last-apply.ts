/** Tells a job what Lockkeeper last applied, so that it can recognize an apply made outside. */

import { orUndefined } from '../../../errors/or-undefined.ts';
import { definedFields } from '../../../json/defined-fields.ts';
import { maxDigestsLength } from '../../../model/iac/state-facts.ts';
import { isJobOpen } from '../../../model/iac/tool-record.ts';
import type { ToolWork } from '../../../model/iac/tool-work.ts';
import { isStackEntry, stackEntryOf } from '../../../model/kinds/stack.ts';
import { storedSize } from '../../../model/ledger/codec.ts';
import type { Entry, LedgerLine } from '../../../model/ledger/entry.ts';
import { identityHash } from '../../../model/ledger/identity.ts';
import { knownState } from '../../../model/ledger/stack-entry.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { maxLineBytes } from '../../../store/ledger/ledger-line.ts';
import { stackFingerprintKey } from '../changes/effects.ts';
import type { ResolvedStack } from '../job/job.ts';
import { untouchedEntry, withEarlierJob } from './entry.ts';
import { hasInputs } from './inputs.ts';
import { latestStack } from './judge-state.ts';
import { withoutValues } from './unsaved.ts';

interface Context {
  readonly ports: Pick<WorkerPorts, 'keys' | 'redactor'>;
  readonly run: { readonly id: string };
  readonly ledger: LedgerLine | undefined;
}

/** Empty if Lockkeeper itself may have written to the state without recording the result. */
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
