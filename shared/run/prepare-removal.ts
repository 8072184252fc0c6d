import type { Effect } from '../approvals/effect.ts';
import { stateOf } from '../approvals/plan-document.ts';
import { problemOf } from '../errors/error.ts';
import type { Tenure } from '../lease/lease.ts';
import type { LedgerLine } from '../ledger/entry.ts';
import { hasRestored, withRestoreRedeploys } from '../restore/redeploy.ts';
import { restoredByUndo } from '../restore/selection.ts';
import { destroyLines } from './destroy-lines.ts';
import { enterPhase } from './enter-phase.ts';
import type { Run } from './items.ts';
import { planStateKey } from './plan-state.ts';
import { askedAs } from './prepare-gated.ts';
import { releaseAndWake } from './release.ts';
import type { AskedRemoval } from './removal-gate.ts';
import { becomes } from './run-kind.ts';
import { logEvent } from './run-log.ts';
import { sealForRemoval } from './seal-secrets.ts';
import { storeSeen } from './seen.ts';
import { prunes } from './undo.ts';
import { stacksOfRemoval } from './with-stacks.ts';
import type { ControlWorld } from './world.ts';

/** The ledger entries to remove: all for a destroy, orphans for a prune, and for an undo those the run created (or updated, with `--restore`). */
export function takenBy(
  { kind, intent, options }: Pick<Run, 'intent' | 'options'> & { readonly kind?: Run['kind'] },
  ledger: readonly LedgerLine[],
): LedgerLine[] {
  const isPrune = (kind ?? intent) === 'prune';
  const lines = isPrune && options.only !== undefined ? ledger.filter(({ line }) => line === options.only) : ledger;
  const [removes, restores] = [prunes({ options }), restoredByUndo({ options })];
  return lines
    .map((line) => (isPrune ? { ...line, entries: line.entries.filter((entry) => removes(entry) || restores(entry)) } : line))
    .filter(({ entries }) => entries.length > 0);
}

/** Plans a removal that requires approval (P7). Snapshots the ledger that was read under the lease, then releases the lease while approvers decide. */
export async function askAboutRemoval(
  world: ControlWorld,
  unkinded: Run,
  kind: 'destroy' | 'prune',
  ledger: readonly LedgerLine[],
  gate: AskedRemoval,
): Promise<void> {
  const run = await becomes(world, unkinded, kind, undefined);
  await world.objects.put(planStateKey(run), JSON.stringify(stateOf(ledger)), { ifAbsent: true });
  await releaseAndWake(world, run);
  await planRemoval(world, run, ledger, gate);
}

/** Queues every line for planning. Planning writes nothing, so the lines need no order. */
export async function planRemoval(
  world: ControlWorld,
  run: Run,
  ledger: readonly LedgerLine[],
  { policy, text, protects }: Pick<AskedRemoval, 'policy' | 'text' | 'protects'>,
): Promise<void> {
  const taken = takenBy(run, ledger);
  const entries = taken.flatMap((line) => line.entries);
  const stacks = await stacksOfRemoval(world, run, taken, policy);
  await sealForRemoval(world, run, ledger, entries, stacks.tools);
  const lines = await stacks.give(destroyLines(taken).map(({ spec }) => ({ spec, after: [] })));
  const seen = await storeSeen(world, run, text === undefined ? {} : { policy: text }).catch(withoutGlass);
  const change = { gated: true, ...askedAs(world, policy, protects, run), ...seen, ...stacks.sources } as const;
  const entered = await enterPhase(world, run, { phase: 'planning', lines, change, fence: 0 });
  if (entered) await logEvent(world, entered, 'prepared', { detail: `${entries.length} resources, approval required` });
}

/** If GitHub no longer has the commit, approval is still requested but break-glass is unavailable. */
function withoutGlass(error: unknown): Record<string, never> {
  if (!['CODE_HOST', 'PROVIDER_NOT_FOUND'].includes(problemOf(error).code)) throw error;
  return {};
}

/**
 * Queues the approved removals, dependants first. A line without approved effects deletes nothing. Returns false if time ran out and another
 * step continues.
 */
export async function removeApproved(
  world: ControlWorld,
  run: Run,
  ledger: readonly LedgerLine[],
  { fence }: Tenure,
  approved: ReadonlyMap<string, readonly Effect[]>,
): Promise<boolean> {
  const taken = takenBy(run, ledger);
  const entries = taken.flatMap((line) => line.entries);
  const stacks = await stacksOfRemoval(world, run, taken);
  // The redeploy of what an earlier round restored needs credentials too.
  const restored = ledger.filter((line) => hasRestored(run, line)).flatMap((line) => line.entries);
  await sealForRemoval(world, run, ledger, [...entries, ...restored], stacks.tools);
  const lines = await stacks.give(destroyLines(taken).map(({ spec, after }) => ({ spec: { ...spec, approved: approved.get(spec.id) ?? [] }, after })));
  const jobs = withRestoreRedeploys(run, lines, ledger, restoredByUndo(run));
  const entered = await enterPhase(world, run, { phase: 'applying', lines: jobs, change: stacks.sources, fence });
  if (entered) await logEvent(world, entered, entered.tookOver ? 'took over' : 'prepared', { detail: `${entries.length} resources` });
  return entered !== undefined;
}
