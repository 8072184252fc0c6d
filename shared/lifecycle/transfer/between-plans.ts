/** Transfers entries between the run's plan and another plan of its scope, under both leases (P11). */

import { together } from '../../async/together.ts';
import { type Problem, RetryLater } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { countManaged, type HeldLease, type LedgerLine } from '../../model/ledger/entry.ts';
import { ledgerForReceipt } from '../../model/ledger/previous-value.ts';
import { type PurposeOf, purposeIf } from '../../model/run/purpose/purpose.ts';
import { type Run, runAddress, runScope } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import { deadline } from '../../runtime/deadline.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type HoldPorts, readHolds, setHold } from '../../store/holds/holds.ts';
import { grantLease } from '../../store/lease/lease.ts';
import { ensureHead, type Head, readHead, saveHead } from '../../store/ledger/head.ts';
import { readLedger, readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { readLatestReceipt, receiptKey, storeReceipt } from '../../store/receipts/chain.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../table/keys.ts';
import { isoNow } from '../../time/timestamps.ts';
import { pollForLease, releaseAndWake } from '../control/run-lease.ts';
import { supersedeOpenRuns } from '../finish/supersede.ts';
import { type LeasedScope, type Transfer, transferLine } from './transfer-line.ts';

/** The same transfer in either direction. */
export interface BothWays {
  readonly toOther: Transfer;
  readonly fromOther: Transfer;
}

/**
 * Runs `work` under both leases, then writes the other plan's receipt and releases its lease. The run keeps its own. Safe to repeat.
 * @param other the plan's name, and its path if policy lists it.
 * @returns undefined if a lease is held. The run then holds neither, and its step is repeated later.
 */
export async function withOtherPlan(
  ports: Ports,
  initial: Run,
  other: { readonly name: string; readonly path?: string | undefined },
  work: (transfers: BothWays) => Promise<void>,
): Promise<Run | undefined> {
  const address = { ...runAddress(initial), plan: other.name };
  const theirs = scopeKey(address);
  const run = await saveRunOrRetry(ports, initial, { progress: { transferring: other.name } });
  const transfers = await takeBothLeases(ports, run, theirs);
  if (!transfers) return undefined;
  const { from: own, to: foreign, guard } = transfers.toOther;
  guard.beforeWrite(ports.timing.storeTimeout);
  await together([ensureHead(ports, runAddress(run), own.lease), ensureHead(ports, address, foreign.lease)]);
  await work(transfers);
  await recordInOtherPlan(ports, run, address, foreign.lease, other.path);
  await releaseAndWake(ports, run, theirs);
  return saveRunOrRetry(ports, run, {}, ['progress.transferring']);
}

/** @returns undefined if a lease is held. The run then holds neither, and its step is repeated later. */
export async function takeBothLeases(ports: Ports, run: Run, theirs: string): Promise<BothWays | undefined> {
  const ours = runScope(run);
  const held = new Map<string, LeasedScope>();
  // In one order, so that two runs do not keep turning each other away.
  for (const scope of [ours, theirs].sort()) {
    const grant = await grantLease(ports, scope, run.id, scope === ours ? { ttl: run.settings.leaseTtlMs } : {});
    if (!grant.granted) {
      for (const one of [ours, theirs]) await releaseAndWake(ports, run, one);
      return void (await pollForLease(ports, run, grant.current));
    }
    held.set(scope, { scope, lease: grant.lease });
  }
  const [own, foreign] = [held.get(ours), held.get(theirs)] as [LeasedScope, LeasedScope];
  const guard = deadline(ports.clock, run.progress.step?.until ?? 0, own.lease.deadline, foreign.lease.deadline);
  const job = { ports, run: run.id, guard };
  return { toOther: { ...job, from: own, to: foreign }, fromOther: { ...job, from: foreign, to: own } };
}

/** Recovery rebuilds a ledger from its latest receipt, so the other plan needs one too. */
async function recordInOtherPlan(
  ports: Ports,
  run: Run,
  address: ScopeAddress,
  lease: HeldLease,
  listedPath: string | undefined,
): Promise<void> {
  const [scope, path] = [scopeKey(address), scopePath(address)];
  const ledger = await readLedger(ports.table, scope);
  const head = (await readHead(ports.table, scope)) as Head;
  const plan = {
    name: address.plan,
    path: listedPath ?? (await readLatestReceipt(ports.objects, path))?.plan.path ?? run.plan.path,
  };
  // An apply must not count as a release of the other plan.
  const status = purposeIf(run, 'move')?.to.plan.name === plan.name ? 'complete' : 'superseded';
  const problem: Problem = {
    code: 'SUPERSEDED',
    message: `Resources moved between this plan and plan ${run.plan.name}.`,
    hint: 'No action needed.',
  };
  const finishedAt = isoNow(ports.clock);
  const report = buildReport(
    { ...run, plan, progress: { ...run.progress, warnings: [] } },
    { status, lines: [], managed: countManaged(ledger), finishedAt, problem },
  );
  const snapshot = ledgerForReceipt(ledger);
  const { triggeredBy, options } = run.request;
  const receipt = {
    ...ports.redactor.maskJson({ ...report, ...definedFields({ triggeredBy, localUser: options.localUser }) }),
    fence: lease.fence,
    ledger: snapshot,
    history: head.history,
    ...(head.tombstone && { tombstone: head.tombstone }),
  };
  if ((await storeReceipt(ports, { path, scope }, receipt)) === 'lost')
    throw new RetryLater(`the lease of plan ${address.plan} expired`, 1);
  await saveHead(ports, scope, lease, head, { receipt: receiptKey(path, run.id, run.round) });
  // Policy no longer lists the plan, so nothing else would end its paused runs.
  if (listedPath === undefined && countManaged(ledger) === 0) await supersedeOpenRuns(ports, run, head.openRuns, scope);
}

/**
 * The `move` command: transfers the selected lines, and stores with each what its job will report.
 * @returns undefined if the step must be repeated later.
 */
export function moveSelected(ports: Ports, run: Run, selected: readonly LedgerLine[]): Promise<Run | undefined> {
  const { to, line: only } = run.request.purpose as PurposeOf<'move'>;
  const { plan, line: renamed } = to;
  return withOtherPlan(ports, run, plan, async ({ toOther }) => {
    await carryHolds(ports, run, { from: run.plan.name, to: plan.name, isRenamed: false });
    for (const { line: id } of selected) {
      const line = await readLedgerLine(ports.table, toOther.from.scope, id);
      if (!line) continue;
      // Teardowns that wait for the line move with it, under their own ids.
      const as = (id === (only ?? id) && renamed) || id;
      const kept = line.entries.map(({ label }) => `${label} (moved to line ${as} of plan ${plan.name})`);
      const entries = line.entries.map(({ orphan: _declaredThere, ...entry }) => entry);
      await transferLine(toOther, line, {
        entries,
        as,
        undoOutcome: { run: run.id, destroyed: [], changedOutside: [], kept },
      });
    }
  });
}

/**
 * Gives a plan the holds of the one whose resources it is about to receive, so that renaming a plan or moving a line
 * escapes none. The old plan keeps its own. Safe to repeat.
 * @param isRenamed the policy no longer lists `from`, so the default branch's holds follow from any scope.
 */
export async function carryHolds(
  ports: HoldPorts,
  { repository, environment, scope }: Run,
  { from, to, isRenamed }: { readonly from: string; readonly to: string; readonly isRenamed: boolean },
): Promise<void> {
  for (const one of await readHolds(ports.table, { repository: repository.id, plan: from, environment })) {
    const binds = one.state !== 'ended' || one.refused.length > 0;
    if (binds && (one.scope === scope || (isRenamed && one.scope === mainScope)))
      await setHold(ports, repository.id, { ...one, plan: to });
  }
}
