import { barredApprovers, commitAuthorsOf } from '../../approvals/decisions/barred-approvers.ts';
import type { ProtectedRemoval } from '../../approvals/removal-gate.ts';
import { hasRestored, withRestoreRedeploys } from '../../engine/restore/redeploy.ts';
import { restoredByUndo } from '../../engine/restore/selection.ts';
import { problemOf } from '../../errors/error.ts';
import { releaseAndWake } from '../../lifecycle/control/run-lease.ts';
import { destroyLines } from '../../lifecycle/prepare/destroy-lines.ts';
import { prepareRemovalJobs, transferRemovedWork } from '../../lifecycle/prepare/prepare-removal-jobs.ts';
import { refuseOutOfOrder } from '../../lifecycle/prepare/prune-order.ts';
import { signingRolesOfRemoval } from '../../lifecycle/prepare/signing-roles.ts';
import { refuseStillDeclared } from '../../lifecycle/prepare/still-declared.ts';
import { storeRemovalSecrets } from '../../lifecycle/prepare/store-secrets.ts';
import { moveSelected } from '../../lifecycle/transfer/between-plans.ts';
import type { Effect } from '../../model/approval/effect.ts';
import { ledgerVersions } from '../../model/approval/plan-document.ts';
import type { Policy } from '../../model/config/policy.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import type { HeldLease, LedgerLine } from '../../model/ledger/entry.ts';
import { isKeptAfterMerge } from '../../model/op/resource.ts';
import { hasPurpose, removedLine, type WithPurpose } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { keepsResources, type Run } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import type { RunSettings } from '../../model/run/run-settings.ts';
import type { Ports } from '../../runtime/ports.ts';
import { storeHostSnapshot } from '../../store/runs/host-snapshot.ts';
import { enterPhase } from '../../store/runs/lines/enter-phase.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { planStateKey, setRunKind } from '../../store/runs/run-store.ts';
import { pruneFilter } from '../../store/runs/undo.ts';
import { approvalSettings } from './plan-for-approval.ts';

/**
 * The ledger entries to remove: all for a destroy, `forget` or `move`, orphans for a prune, and for an undo those the run created (or updated,
 * with `--restore`). Includes the lines that an interrupted `move` has already emptied.
 */
export function selectForRemoval(
  run: Partial<Pick<Run, 'id'>> & WithPurpose,
  ledger: readonly LedgerLine[],
): LedgerLine[] {
  const { id } = run;
  const isPrune = traitsOf(run).intent === 'prune';
  const only = removedLine(run);
  const lines = only !== undefined ? withWaitingTeardowns(ledger, only) : ledger;
  const [removes, restores] = [pruneFilter(run), restoredByUndo(run)];
  return lines
    .map((line) =>
      isPrune ? { ...line, entries: line.entries.filter((entry) => removes(entry) || restores(entry)) } : line,
    )
    .filter(
      ({ entries, undoOutcome }) =>
        entries.length > 0 || (hasPurpose(run, 'move') && id !== undefined && undoOutcome?.run === id),
    );
}

/** The named line, and the inherited teardowns that wait for it. They are pruned, forgotten or moved with it. */
function withWaitingTeardowns(ledger: readonly LedgerLine[], only: string): LedgerLine[] {
  const heirs = new Set<string | undefined>(
    ledger.find(({ line }) => line === only)?.entries.map(({ sequence }) => sequence),
  );
  return ledger.filter(
    ({ line, entries }) => line === only || entries.some((entry) => heirs.has(describeEntry(entry).awaits)),
  );
}

/** Plans a removal that requires approval (P7). Snapshots the ledger that was read under the lease, then releases the lease while approvers decide. */
export async function prepareRemovalForApproval(
  ports: Ports,
  initial: Run,
  kind: 'destroy' | 'prune',
  ledger: readonly LedgerLine[],
  gate: ProtectedRemoval,
): Promise<void> {
  const run = await setRunKind(ports, initial, kind, undefined);
  await ports.objects.put(planStateKey(run), JSON.stringify(ledgerVersions(ledger)), { ifAbsent: true });
  await releaseAndWake(ports, run);
  await planRemoval(ports, run, ledger, gate);
}

/** Queues every line for planning. Planning writes nothing, so the lines need no order. */
export async function planRemoval(
  ports: Ports,
  run: Run,
  ledger: readonly LedgerLine[],
  { policy, text, protects }: Pick<ProtectedRemoval, 'policy' | 'text' | 'protects'>,
): Promise<void> {
  const selected = selectForRemoval(run, ledger);
  const entries = selected.flatMap((line) => line.entries);
  const gate = await approvalSettings(ports, policy, protects, run);
  const removal = await removalLines(ports, changedRun(run, { settings: gate }), ledger, selected, { policy });
  const withTransfers = await transferRemovedWork('planTransfer', ports, run, selected);
  const lines = (withTransfers?.(removal.lines) ?? removal.lines).map(({ spec }) => ({ spec, after: [] }));
  const authors = await commitAuthorsOf(ports, run).catch(unlessCommitGone);
  const approval = {
    ...barredApprovers(ports, run, gate, authors ?? []),
    ...(authors && (await storeHostSnapshot(ports, run, text === undefined ? {} : { policy: text }, authors))),
  };
  const settings = { ...gate, ...removal.sources };
  const entered = await enterPhase(ports, run, { phase: 'planning', lines, change: { settings, approval }, fence: 0 });
  if (entered) await logEvent(ports, entered, 'prepared', { detail: `${entries.length} resources, approval required` });
}

/** If GitHub no longer has the commit, approval is still requested but break-glass is unavailable. */
function unlessCommitGone(error: unknown): undefined {
  if (!['CODE_HOST', 'PROVIDER_NOT_FOUND'].includes(problemOf(error).code)) throw error;
  return undefined;
}

type ApprovedEffects = ReadonlyMap<string, readonly Effect[]>;

/** Stores the secrets and sources that a removal needs, and builds its lines, dependants first. `forget` and `move` need no provider. */
async function removalLines(
  ports: Ports,
  run: Run,
  ledger: readonly LedgerLine[],
  selected: readonly LedgerLine[],
  { policy, approved }: { readonly policy?: Policy; readonly approved?: ApprovedEffects | undefined },
): Promise<{
  readonly lines: readonly PhaseLine[];
  readonly sources: Pick<RunSettings, 'sources' | 'awsRoles' | 'files'>;
}> {
  // A stack picks its saved plan by the approval. Without that, it would take the plan of a recheck.
  const withApproval = (lines: readonly PhaseLine[]): PhaseLine[] =>
    lines.map(({ spec, after }) => ({
      spec: { ...spec, ...(approved && { approved: approved.get(spec.id) ?? [] }) },
      after,
    }));
  if (keepsResources(run)) return { lines: withApproval(destroyLines(selected, () => true)), sources: {} };
  const jobs = await prepareRemovalJobs(ports, run, selected, policy);
  // The redeploy of what an earlier round restored needs credentials too.
  const entries = [...selected, ...ledger.filter((line) => hasRestored(run, line))].flatMap((line) => line.entries);
  await storeRemovalSecrets(ports, run, ledger, entries, jobs.secrets);
  const lines = refuseOutOfOrder(run, await jobs.configure(withApproval(destroyLines(selected))), ledger);
  const sources = { ...jobs.settings, ...(await signingRolesOfRemoval(ports, run, ledger, policy)) };
  return { lines: await refuseStillDeclared(ports, run, lines, selected), sources };
}

/** Asks the code host only if the answer decides about a resource. A local run has none to ask. */
async function mergeState(
  { codeHost }: Pick<Ports, 'codeHost'>,
  { kind, repository, pullRequest }: Run,
  selected: readonly LedgerLine[],
): Promise<Pick<RunSettings, 'merged'>> {
  const matters = selected.some(({ entries }) => entries.some(isKeptAfterMerge));
  if (!matters || kind !== 'destroy' || pullRequest === undefined) return {};
  const pull = codeHost.unverified ? undefined : await codeHost.pullRequest(repository, pullRequest);
  if (!pull) return { merged: 'unknown' };
  return pull.merged ? { merged: 'yes' } : {};
}

/**
 * Queues the removals under the lease. Returns false if another step continues, because time ran out or a transfer waits for another scope's lease.
 * @param approved the approved effects, if the run needed approval. A line without any deletes nothing.
 */
export async function startRemoval(
  ports: Ports,
  initial: Run,
  ledger: readonly LedgerLine[],
  { fence }: HeldLease,
  approved?: ApprovedEffects,
): Promise<boolean> {
  const selected = selectForRemoval(initial, ledger);
  const run = hasPurpose(initial, 'move') ? await moveSelected(ports, initial, selected) : initial;
  const withTransfers = run && (await transferRemovedWork('transfer', ports, run, selected));
  if (!run || !withTransfers) return false;
  const removal = await removalLines(ports, run, ledger, selected, { approved });
  const jobs = withRestoreRedeploys(run, withTransfers(removal.lines), ledger, restoredByUndo(run));
  const change = { settings: { ...removal.sources, ...(await mergeState(ports, run, selected)) } };
  const entered = await enterPhase(ports, run, { phase: 'applying', lines: jobs, change, fence });
  const detail = `${selected.flatMap((line) => line.entries).length} resources`;
  if (entered) await logEvent(ports, entered, entered.progress.tookOver ? 'took over' : 'prepared', { detail });
  return entered !== undefined;
}
