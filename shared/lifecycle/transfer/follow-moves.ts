/** Before a run writes, moves the entries of moved lines and renamed plans to the plan that they now belong to (P11). */

import type { Problem } from '../../errors/error.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { followsBranch, type Run, runScope } from '../../model/run/run.ts';
import { count } from '../../render/text/labels.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isLive, readLease } from '../../store/lease/lease.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import type { ScopeAddress } from '../../table/keys.ts';
import { releaseAndWake } from '../control/run-lease.ts';
import type { LoadedPlan } from '../plan/load-plan.ts';
import { plansOfRun, type ScopePlans, scopePlans } from '../plan/scope-plans.ts';
import { type BothWays, carryHolds, withOtherPlan } from './between-plans.ts';
import { beginMoveSearch, checkTakeBack, findMoves, leftBehindWarnings, type Move } from './find-moves.ts';
import { transferLine } from './transfer-line.ts';

export interface FollowedMoves {
  readonly run: Run;
  readonly warnings: readonly Problem[];
  /** Why the run is stale, if it would take a resource back from a plan that has applied a newer commit. */
  readonly stale?: string;
}

/**
 * @param isCurrent whether the run's commit may be applied. An outdated commit must not move anything.
 * @returns undefined if a lease is held; the step is then repeated later.
 */
export async function followMoves(
  ports: Ports,
  initial: Run,
  plans: ScopePlans,
  isCurrent: () => Promise<boolean>,
): Promise<FollowedMoves | undefined> {
  const search = await beginMoveSearch(ports, initial, plans);
  if (!search) return { run: initial, warnings: [] };
  const otherOf = ({ from, to }: Move): string => (from.plan === initial.plan.name ? to : from).plan;
  const due = new Set([
    ...(initial.progress.transferring === undefined ? [] : [initial.progress.transferring]),
    ...(await findMoves(search)).map(otherOf),
  ]);
  let run: Run | undefined = initial;
  let stale: string | undefined;
  for (const name of due) {
    if (await mustFailIfBusy(ports, run)) return { run, warnings: [] };
    run = await withOtherPlan(
      ports,
      run,
      plans.listed.find((plan) => plan.name === name) ?? { name },
      async (transfers) => {
        const moves = (await isCurrent()) ? (await findMoves(search)).filter((move) => otherOf(move) === name) : [];
        stale = await checkTakeBack(search, moves);
        if (stale !== undefined) return;
        for (const [from, to] of new Map(moves.map((move) => [move.from.plan, move.to.plan])))
          await carryHolds(ports, initial, { from, to, isRenamed: !plans.listed.some((plan) => plan.name === from) });
        for (const group of Map.groupBy(moves, ({ from, to }) => JSON.stringify([from, to])).values())
          await transferGroup(initial, transfers, group, moves);
        if (moves.length > 0)
          await logEvent(ports, initial, 'inherited', {
            detail: `${count(moves.length, 'resource')} moved between this plan and plan ${name}`,
          });
      },
    );
    if (!run) return undefined;
    if (stale !== undefined) break;
  }
  if (due.size > 0) await releaseAndWake(ports, run);
  return stale === undefined ? { run, warnings: await leftBehindWarnings(search) } : { run, warnings: [], stale };
}

/** A run that does not wait for its own lease goes on, and fails when it asks for it. */
async function mustFailIfBusy(ports: Ports, run: Run): Promise<boolean> {
  const lease = run.request.options.busy === 'fail' ? await readLease(ports, runScope(run)) : undefined;
  return isLive(lease, ports.clock.now()) && lease?.holder !== run.id;
}

/** @param all the moves between the two plans, which give the new ids of the line's dependencies. */
async function transferGroup(
  run: Run,
  { toOther, fromOther }: BothWays,
  moves: readonly Move[],
  all: readonly Move[],
): Promise<void> {
  const [{ from, to }] = moves as [Move];
  const transfer = from.plan === run.plan.name ? toOther : fromOther;
  const line = await readLedgerLine(transfer.ports.table, transfer.from.scope, from.line);
  if (!line) return;
  const needs = line.needs.flatMap((id) => {
    const moved = all.filter((move) => move.from.plan === from.plan && move.from.line === id);
    return moved.length > 0 ? moved.map((move) => move.to.line) : id;
  });
  await transferLine(
    transfer,
    { ...line, needs: [...new Set(needs)] },
    { entries: moves.map(({ entry }) => entry), as: to.line },
  );
}

/** For a destroy or prune that a user started. A closed pull request is destroyed in every plan anyway. */
export async function followMovesForRemoval(ports: Ports, run: Run): Promise<Run | undefined> {
  if (followsBranch(run) || hasPurpose(run, 'move')) return run;
  const policy = { plans: await plansOfRun(ports, run) };
  return (await followMoves(ports, run, scopePlans(ports, run, policy, run.commit), async () => true))?.run;
}

/** For a plan or scan, which moves nothing: the scope that an apply would take entries from. */
export async function sourceOfMoves(
  ports: Ports,
  run: Run,
  { policy, lines, leftOut = [] }: LoadedPlan,
): Promise<ScopeAddress | undefined> {
  const plans = scopePlans(ports, run, policy, run.commit, [...lines, ...leftOut]);
  const search = await beginMoveSearch(ports, run, plans);
  const move = search && (await findMoves(search)).find(({ to }) => to.plan === run.plan.name);
  return move && plans.address(move.from.plan);
}
