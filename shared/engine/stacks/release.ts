import { stackEntryOf } from '../../model/kinds/stack.ts';
import type { StackEntry, StackRecord } from '../../model/ledger/stack-entry.ts';
import { isTargeted } from '../../model/run/purpose/selection.ts';
import { encryptionKeyIdOf } from '../../secrets/encryption.ts';
import { relistState } from './state/accept-state.ts';
import { observedState } from './state/entry.ts';
import { encryptFormerSecrets } from './state/former-secrets.ts';
import { encryptInputs, hasInputs } from './state/inputs.ts';
import { type StackApplyContext, saveEntry } from './state/record.ts';

/**
 * Records a release that runs no tool, because a destroy has to see its commit and variables: `prevent_destroy` plans no change. Repeating a
 * release writes nothing, so that it does not make other approvals stale.
 */
export async function recordRelease(job: StackApplyContext): Promise<void> {
  const { ports, resolved, guard } = job;
  const entry = stackEntryOf(job.ledger, resolved.identity) as StackEntry;
  if (isTargeted(job.run, job.line.spec.id) || isReleased(job, entry)) return;
  const { version: _version, before: _before, secrets: _secrets, baseline, ...stack } = entry.record;
  const found = resolved.given.observed;
  const next: StackRecord = {
    ...stack,
    ...encryptInputs(ports, resolved),
    ...encryptFormerSecrets(job, resolved),
    ...(found && { observed: observedState(job, found) }),
    ...(found?.values && { values: found.values }),
    ...(baseline && { baseline: { commit: stack.commit, ...baseline } }),
  };
  await relistState(job, found);
  guard.beforeWrite(ports.timing.storeTimeout);
  await saveEntry(job, { ...entry, record: next });
}

const isReleased = ({ ports, resolved }: StackApplyContext, entry: StackEntry): boolean =>
  encryptionKeyIdOf(entry.record.sealed) === ports.keys.sealing.id && hasInputs(ports, entry, resolved);
