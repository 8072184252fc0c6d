import { posix } from 'node:path';
import { together } from '../../async/together.ts';
import { RetryLater } from '../../errors/error.ts';
import { countManaged, type HeldLease } from '../../model/ledger/entry.ts';
import { ledgerForReceipt } from '../../model/ledger/previous-value.ts';
import { modeOf } from '../../model/run/mode.ts';
import { type Run, runAddress, runScope } from '../../model/run/run.ts';
import type { Item } from '../../ports/table.ts';
import { buildReport } from '../../reporting/report/build-report.ts';
import { deadline } from '../../runtime/deadline.ts';
import type { Ports } from '../../runtime/ports.ts';
import { grantLease } from '../../store/lease/lease.ts';
import { ensureHead, finalizedBy, type Head, listHeads, readHead, saveHead } from '../../store/ledger/head.ts';
import { readLedger, removeLedgerLine } from '../../store/ledger/ledger-line.ts';
import { receiptKey, receiptsOf, storeReceipt } from '../../store/receipts/chain.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import { isoNow } from '../../time/timestamps.ts';
import { releaseAndWake } from '../control/run-lease.ts';
import { supersedeOpenRuns } from '../finish/supersede.ts';
import { branchScopeOf } from '../plan/default-names.ts';
import { plansOfRun } from '../plan/scope-plans.ts';
import { checkBranchState } from '../start/check-commit.ts';
import { verifyLedgerComplete } from '../start/verify-ledger.ts';
import { type LeasedScope, transferLine } from './transfer-line.ts';

/** Treated as default branches, in case the real default is unknown. */
const longLived: ReadonlySet<string> = new Set(['main', 'master']);

/**
 * The scope that a pull request's branch used before the pull request was opened. Never the default branch's, and none for a fork. The branch
 * is verified with GitHub because a webhook payload can be forged; local runs skip that check.
 */
export async function predecessorOf(ports: Ports, run: Run): Promise<ScopeAddress | undefined> {
  const { pullRequest, branch, repository } = run;
  if (pullRequest === undefined || branch === '' || branch === repository.defaultBranch || longLived.has(branch))
    return undefined;
  const own = { ...runAddress(run), scope: branchScopeOf(run) };
  const [head, heads] = await together([
    readHead(ports.table, scopeKey(own)),
    listHeads(ports.table, repository.id, own.scope),
  ]);
  const address = head ? own : await underFormerPlanName(ports, run, own, heads);
  return address && (await isHeadBranch(ports, run, pullRequest)) ? address : undefined;
}

/** The branch's scope in a plan that has left the policy and last applied the run's plan file, as after a rename (P11). */
async function underFormerPlanName(
  ports: Ports,
  run: Run,
  own: ScopeAddress,
  heads: readonly Item[],
): Promise<ScopeAddress | undefined> {
  const others = heads
    .map((item) => item['address'] as ScopeAddress)
    .filter(({ environment, scope }) => environment === own.environment && scope === own.scope);
  if (others.length === 0) return undefined;
  const listed = await plansOfRun(ports, run);
  for (const other of others.filter(({ plan }) => !listed.some(({ name }) => name === plan))) {
    const paths = new Set<string>();
    for await (const { plan } of receiptsOf(ports.objects, scopePath(other))) {
      paths.add(posix.normalize(plan.path));
      // A local ledger may hold the entries of several files.
      if (!modeOf(ports).takesUnlistedPlans) break;
    }
    if (paths.size === 1 && paths.has(posix.normalize(run.plan.path))) return other;
  }
  return undefined;
}

async function isHeadBranch(ports: Ports, { repository, branch }: Run, number: number): Promise<boolean> {
  if (!ports.codeHost.channels) return true;
  const pull = await ports.codeHost.pullRequest(repository, number);
  return pull?.open === true && !pull.head.fork && pull.head.branch === branch;
}

/**
 * Moves the resources of a pull request's branch scope into its own scope, under both leases, its own first (P4). Then ends the old scope's
 * paused runs and writes a receipt there. If the old scope is busy, the next run tries again. Idempotent.
 */
export async function transferOwnership(ports: Ports, run: Run, lease: HeldLease): Promise<void> {
  const from = await predecessorOf(ports, run);
  if (from) await verifyPredecessor(ports, run, from);
  if (!from || !(await isDue(ports, run, from))) return;
  const scope = scopeKey(from);
  const grant = await grantLease(ports, scope, run.id);
  if (!grant.granted)
    return logEvent(ports, run, 'inherited', {
      detail: `transfer from ${from.scope} postponed: run ${grant.current.holder} holds its lease`,
    });
  const moved = await transferLines(ports, run, { scope: runScope(run), lease }, { scope, lease: grant.lease });
  await supersedeOpenRuns(ports, run, ((await readHead(ports.table, scope)) as Head).openRuns, scope);
  await recordTransfer(ports, run, from, grant.lease);
  await releaseAndWake(ports, run, scope);
  await logEvent(ports, run, 'inherited', { detail: `${moved} resources of ${from.scope}` });
}

/** @throws LockkeeperError LEDGER_LOST, since the pull request would otherwise create again what the branch's ledger has lost. */
async function verifyPredecessor(ports: Ports, run: Run, from: ScopeAddress): Promise<void> {
  const { pullRequest: _pullRequest, ...rest } = run;
  const asBranch = { ...rest, scope: from.scope, plan: { ...run.plan, name: from.plan } };
  // A run in that scope may delete entries between our reads of its receipt and its ledger. That looks like a loss, so check again.
  await verifyLedgerComplete(ports, asBranch).catch(() => verifyLedgerComplete(ports, asBranch));
}

/**
 * Whether the old scope has entries or still lacks its transfer receipt. A round transfers only once, since its receipt is create-only; a
 * repeat just releases the lease.
 */
async function isDue(ports: Ports, run: Run, from: ScopeAddress): Promise<boolean> {
  const scope = scopeKey(from);
  const { supersededBy } = (await readHead(ports.table, scope)) as Head;
  const needsReceipt = supersededBy?.scope === run.scope && !supersededBy.hasReceipt;
  if (needsReceipt) return true;
  if (supersededBy?.run !== run.id || supersededBy.round !== run.round)
    return (await readLedger(ports.table, scope)).some((line) => line.entries.length > 0);
  await releaseAndWake(ports, run, scope);
  return false;
}

async function transferLines(ports: Ports, run: Run, to: LeasedScope, from: LeasedScope): Promise<number> {
  // mutation-point: transfer.deadline
  const guard = deadline(ports.clock, run.progress.step?.until ?? 0, to.lease.deadline, from.lease.deadline);
  const head = (await readHead(ports.table, from.scope)) as Head;
  guard.beforeWrite(ports.timing.storeTimeout);
  const supersededBy = {
    scope: run.scope,
    run: run.id,
    round: run.round,
    at: isoNow(ports.clock),
  };
  await saveHead(ports, from.scope, from.lease, head, { supersededBy });
  let moved = 0;
  for (const line of await readLedger(ports.table, from.scope))
    moved += await transferLine({ ports, run: run.id, from, to, guard }, line);
  return moved;
}

/** Writes the old scope's receipt, updates its head and deletes its empty lines. */
async function recordTransfer(ports: Ports, run: Run, from: ScopeAddress, lease: HeldLease): Promise<void> {
  const [scope, path] = [scopeKey(from), scopePath(from)];
  const ledger = await readLedger(ports.table, scope);
  const head = (await readHead(ports.table, scope)) as Head;
  const managed = countManaged(ledger);
  const problem = {
    code: 'SUPERSEDED',
    message: `Pull request #${run.pullRequest} took over what ${from.scope} managed.`,
  } as const;
  const report = buildReport(run, {
    status: 'superseded',
    lines: [],
    managed,
    finishedAt: isoNow(ports.clock),
    problem,
  });
  const receipt = {
    ...ports.redactor.maskJson({ ...report, scope: from.scope }),
    fence: lease.fence,
    ledger: ledgerForReceipt(ledger),
    history: head.history,
    supersededBy: run.scope,
  };
  if ((await storeReceipt(ports, { path, scope }, receipt)) === 'lost')
    throw new RetryLater(`the lease of ${from.scope} expired`, 1);
  const supersededBy = {
    scope: run.scope,
    run: run.id,
    round: run.round,
    at: receipt.finishedAt,
    hasReceipt: true,
  } as const;
  await saveHead(ports, scope, lease, head, {
    ...finalizedBy(head, run.id, lease.fence),
    receipt: receiptKey(path, run.id, run.round),
    supersededBy,
  });
  await inBatches(
    ledger.filter((line) => line.entries.length === 0),
    (line) => removeLedgerLine(ports, scope, lease, line),
  );
}

/**
 * Transfers ownership before a run plans for approval, so the transfer cannot make the plan stale. Holds the lease only briefly. If the lease
 * is busy, the next run transfers instead.
 */
export async function transferBeforePlanning(ports: Ports, run: Run): Promise<void> {
  if (!(await predecessorOf(ports, run))) return;
  const grant = await grantLease(ports, runScope(run), run.id);
  if (!grant.granted) return;
  await ensureHead(ports, runAddress(run), grant.lease);
  if ((await checkBranchState(ports, run)).is === 'apply') await transferOwnership(ports, run, grant.lease);
  await releaseAndWake(ports, run);
}
