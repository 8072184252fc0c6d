import { lostCreation, markingOf, markPrefix } from '../../engine/inspect/ownership/owner-mark.ts';
import { hasCode, type Problem, problemOf } from '../../errors/error.ts';
import type { ProviderBlock } from '../../model/config/plan.ts';
import { type Entry, entryOf, type HeldLease, type LedgerLine } from '../../model/ledger/entry.ts';
import { purposeIf, removedLine } from '../../model/run/purpose/purpose.ts';
import { type Run, runAddress, runScope } from '../../model/run/run.ts';
import { maskProblem, opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { recordAdoption } from '../../store/lease/adoption-record.ts';
import { takeClaim } from '../../store/lease/claim.ts';
import { ensureHead } from '../../store/ledger/head.ts';
import { createLedgerLine, readLedger, readLedgerLine, saveLedgerLine } from '../../store/ledger/ledger-line.ts';
import { endsTheRun } from '../plan/load-plan.ts';
import { verifyLedgerComplete } from '../start/verify-ledger.ts';
import { listUnrecorded, type PreviewPlace, type Unrecorded } from './list-unrecorded.ts';
import { judgeUnrecorded, type LostReason } from './lost-previews.ts';

/**
 * Puts a closed pull request's lost resources back in its ledger, so that the destroy removes them as any others.
 * Checks each proof again under the lease. Does nothing while the ledger has resources of its own. Safe to repeat.
 */
export async function recordLostResources(ports: Ports, run: Run, lease: HeldLease): Promise<void> {
  const scope = runScope(run);
  const ledger = await readLedger(ports.table, scope);
  if (ledger.some(({ entries }) => entries.some((entry) => entry.run !== lostCreation.run))) return;
  await verifyLedgerComplete(ports, run);
  await ensureHead(ports, runAddress(run), lease);
  for (const found of await listOwn(ports, run)) {
    if (ledger.some((line) => entryOf(line, found.identity))) continue;
    if ((await judgeUnrecorded(ports, placeOf(run), found)).reason === 'lost')
      await record(ports, run, lease, found, 'lockkeeper');
  }
}

/** A clean-up could remove these, now or after the close. */
const removable: ReadonlySet<LostReason> = new Set(['lost', 'active', 'unknown']);

/**
 * The lost resources that a `forget` is meant for, or a provider's refusal that no retry would end.
 * Only a preview with an empty ledger asks the providers.
 */
export async function lostToForget(ports: Ports, run: Run): Promise<Unrecorded[] | Problem> {
  const forget = purposeIf(run, 'forget');
  if (!forget || forget.orphans || !markingOf(ports, run).markFor) return [];
  if ((await readLedger(ports.table, runScope(run))).some(({ entries }) => entries.length > 0)) return [];
  const unrecorded = await listOwn(ports, run).catch((error: unknown) => {
    if (!hasCode(error, 'PROVIDER_AUTH', 'PROVIDER_NOT_FOUND', 'PROVIDER_INVALID')) throw error;
    return maskProblem(ports, problemOf(error));
  });
  if (!Array.isArray(unrecorded)) return unrecorded;
  const lost: Unrecorded[] = [];
  for (const found of unrecorded) {
    if ((removedLine(run) ?? found.line.id) !== found.line.id) continue;
    if (removable.has((await judgeUnrecorded(ports, placeOf(run), found)).reason)) lost.push(found);
  }
  return lost;
}

/** Names what a destroy leaves because the state lacks the preview. A provider that cannot be searched must not fail it. */
export async function lostWarnings(ports: Ports, run: Run): Promise<Problem[]> {
  if (!markingOf(ports, run).markFor) return [];
  const unrecorded = await listOwn(ports, run).catch((error: unknown) => maskProblem(ports, problemOf(error)));
  if (!Array.isArray(unrecorded)) return [notSearched(unrecorded)];
  return unrecorded
    .filter(({ resource }) => resource.mark?.startsWith(markPrefix(runAddress(run), resource.key)))
    .map(({ resource }) => ({
      code: 'STATE_MISSING',
      message: `${resource.label} was created for this preview, but is not in the state. It still exists.`,
      hint: 'Once the pull request is closed, the daily clean-up removes it or says why it stays.',
    }));
}

const notSearched = ({ message }: Problem): Problem => ({
  code: 'STATE_MISSING',
  message: `This preview is not in the state, and the providers could not be searched for it. ${message}`,
  hint: 'If the state was restored from a backup, its resources may still exist. The daily clean-up looks again.',
});

/** Records them as adopted, so that they also stay if the `forget` is interrupted or refused. */
export async function adoptLost(ports: Ports, run: Run, lease: HeldLease, lost: readonly Unrecorded[]): Promise<void> {
  await ensureHead(ports, runAddress(run), lease);
  const ledger = await readLedger(ports.table, runScope(run));
  for (const found of lost) {
    if (ledger.some((line) => entryOf(line, found.identity))) continue;
    await recordAdoption(ports, found.identity, found.resource.id);
    await record(ports, run, lease, found, 'adopted');
  }
}

const placeOf = ({ repository, plan, environment }: Run): PreviewPlace => ({ repository, plan, environment });

async function listOwn(ports: Ports, run: Run): Promise<Unrecorded[]> {
  const unrecorded = await listUnrecorded(ports, placeOf(run), runScope(run)).catch((error: unknown) => {
    // A broken plan file must not keep what the ledger has, or the scope's open runs. The next clean-up looks again.
    if (!endsTheRun(problemOf(error))) throw error;
    return [];
  });
  return unrecorded.filter(({ pullRequest }) => pullRequest === run.pullRequest);
}

/** The claim comes first, as in an apply (P4). */
async function record(
  ports: Ports,
  run: Run,
  lease: HeldLease,
  found: Unrecorded,
  createdBy: Entry['createdBy'],
): Promise<void> {
  const { id: line, adapter, op } = found.line;
  const scope = runScope(run);
  if (!(await takeClaim(ports, found.identity, scope, line)).ours) return;
  await createLedgerLine(ports, scope, lease, run.id, { line, adapter, op, needs: [] });
  const before = (await readLedgerLine(ports.table, scope, line)) as LedgerLine;
  await saveLedgerLine(ports, scope, lease, run.id, before, {
    entries: [...before.entries, { ...lostEntry(ports, found), createdBy }],
  });
}

const lostEntry = (ports: Ports, { line, identity, resource }: Unrecorded): Entry => ({
  kind: 'resource',
  ...identity,
  ...lostCreation,
  op: line.op,
  opVersion: opOf(ports, line).version,
  provider: line.provider as ProviderBlock,
  id: resource.id,
  label: resource.label,
  fingerprint: fingerprint(ports.keys.fingerprint, resource.hash),
  sequence: ports.ids.fresh(),
  ...(resource.recall && { recall: resource.recall }),
});
