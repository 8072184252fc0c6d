/** Finds the ledger entries that belong to another plan of the same scope than the one that holds them (P11). Writes nothing. */

import { posix } from 'node:path';
import { type Declaration, declaresKey, matchesPattern } from '../../engine/inspect/ownership/declaration.ts';
import { advised, type Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { countManaged, type Entry, type LedgerLine } from '../../model/ledger/entry.ts';
import { type PlanLineRef, scopeOfPlan } from '../../model/run/advice/run-steps.ts';
import { modeOf } from '../../model/run/mode.ts';
import { isRemoval, type PlanSource } from '../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { planWithPath } from '../../plan/plan-path.ts';
import { count } from '../../render/text/labels.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listHeads, readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { type ScopeAddress, scopeKey } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import type { ScopePlans } from '../plan/scope-plans.ts';
import { lastPlanFile, type OriginOf, originsInOwnLedger, originsInSharedLedger } from './last-plan-file.ts';

/** `entry` is as the target should record it. */
export interface Move {
  readonly from: PlanLineRef;
  readonly to: PlanLineRef;
  readonly entry: Entry;
}

export interface MoveSearch {
  readonly ports: Ports;
  readonly run: Run;
  readonly plans: ScopePlans;
  /** The other plans that have state in the scope, listed or not. */
  readonly others: readonly string[];
}

/** Undefined if nothing can move: the scope has only one plan, or the run's plan is not the one that policy lists. */
export async function beginMoveSearch(ports: Ports, run: Run, plans: ScopePlans): Promise<MoveSearch | undefined> {
  const own = run.request.options.plans
    ? plans.listed.find(({ name }) => name === run.plan.name)
    : planAt(plans, run.plan.path);
  if (own?.name !== run.plan.name) return undefined;
  const heads = await listHeads(ports.table, run.repository.id, run.scope);
  const addresses = heads.map((item) => item['address'] as ScopeAddress);
  const others = addresses
    .filter(
      ({ environment, scope, plan }) =>
        environment === run.environment && scope === run.scope && plan !== run.plan.name,
    )
    .map(({ plan }) => plan);
  return others.length === 0 && plans.listed.length === 1 ? undefined : { ports, run, plans, others };
}

/**
 * An entry stays while its plan declares it. Otherwise it moves to the plan that declares it now or, failing that, to the plan that has its
 * file, as after a rename. A removal follows only the file: it may have been started from an outdated checkout.
 * @returns the moves from and to the run's plan.
 */
export async function findMoves(search: MoveSearch): Promise<Move[]> {
  const { ports, run, plans, others } = search;
  const ledger = await readLedger(ports.table, runScope(run));
  const declared = isRemoval(run.request.intent) ? [] : await plans.declared(run.plan.name);
  const held = new Set(
    ledger.flatMap(({ line, entries }) =>
      entries.filter(({ use }) => !use).map(({ adapter, key }) => `${line} ${adapter} ${key}`),
    ),
  );
  const recorded = new Set(ledger.filter(({ entries }) => entries.length > 0).map(({ line }) => line));
  const isIncomplete =
    declared !== 'unreadable' &&
    declared.some(
      ({ line, adapter, keys }) => !recorded.has(line) || keys.some((key) => !held.has(`${line} ${adapter} ${key}`)),
    );
  const sources = others.filter((plan) => isIncomplete || followsFile(search, plan));
  const incoming = await inBatches(sources, async (plan) =>
    movesFrom(search, plan, await readLedger(ports.table, scopeKey(plans.address(plan)))),
  );
  return [
    ...incoming.flat().filter(({ to }) => to.plan === run.plan.name),
    ...(await movesFrom(search, run.plan.name, ledger)),
  ];
}

/** Local runs keep a path as it was typed. */
const planAt = ({ listed }: ScopePlans, path: string): PlanSource | undefined =>
  planWithPath(
    listed.map((plan) => ({ ...plan, path: posix.normalize(plan.path) })),
    posix.normalize(path),
  );

const isListed = ({ plans }: MoveSearch, plan: string): boolean => plans.listed.some(({ name }) => name === plan);

const mayBeShared = ({ ports }: MoveSearch, plan: string): boolean =>
  modeOf(ports).takesUnlistedPlans && plan === 'main';

const followsFile = (search: MoveSearch, plan: string): boolean => !isListed(search, plan) || mayBeShared(search, plan);

async function movesFrom(search: MoveSearch, plan: string, ledger: readonly LedgerLine[]): Promise<Move[]> {
  const { ports, run, plans } = search;
  const isOwn = plan === run.plan.name;
  const rivals = isRemoval(run.request.intent)
    ? []
    : isOwn
      ? plans.listed.map(({ name }) => name).filter((name) => name !== plan)
      : [run.plan.name];
  let origins: Promise<OriginOf> | undefined;
  async function targetOf(line: string, entry: Entry): Promise<Pick<Move, 'to' | 'entry'> | undefined> {
    const { orphan, ...declaredEntry } = entry;
    const isWanted = isOwn ? !orphan : (await declaringLines(plans, rivals, line, entry)).length > 0;
    if (!isWanted && !followsFile(search, plan)) return undefined;
    const declared = await plans.declared(plan);
    if (declared === 'unreadable' || (await findDeclaring(plans, declared, line, entry))) return undefined;
    const [only, ...more] = isWanted ? await declaringLines(plans, rivals, line, entry) : [];
    if (only && more.length === 0) return { to: only, entry: declaredEntry };
    if (!followsFile(search, plan)) return undefined;
    origins ??= (mayBeShared(search, plan) ? originsInSharedLedger : originsInOwnLedger)(
      ports.objects,
      plans.address(plan),
    );
    const origin = (await origins)(line, entry);
    const heir = origin && planAt(plans, origin.path);
    return heir && heir.name !== plan
      ? { to: { plan: heir.name, line }, entry: origin.isOrphan ? entry : declaredEntry }
      : undefined;
  }
  const moves: Move[] = [];
  for (const { line, entries } of ledger) {
    for (const entry of entries) {
      const target = await targetOf(line, entry);
      if (target) moves.push({ from: { plan, line }, ...target });
    }
  }
  return moves;
}

/** The first line that declares the entry, with whether its account is certain. A key that is only partly known counts for a line with the same id. */
async function findDeclaring(
  plans: ScopePlans,
  declared: readonly Declaration[],
  line: string,
  entry: Entry,
): Promise<{ readonly line: string; readonly isCertain: boolean } | undefined> {
  for (const one of declared) {
    if (!declaresKey(one, entry) && !(one.line === line && matchesPattern(one, entry))) continue;
    const isSame = await plans.isSameAccount(one, entry);
    if (isSame !== false) return { line: one.line, isCertain: isSame === true };
  }
  return undefined;
}

/** The first line of each of these plans that declares the entry. */
async function declaringLines(
  plans: ScopePlans,
  names: readonly string[],
  line: string,
  entry: Entry,
): Promise<PlanLineRef[]> {
  const found = await inBatches(names, async (plan): Promise<PlanLineRef[]> => {
    const declared = await plans.declared(plan);
    const declaring = declared === 'unreadable' ? undefined : await findDeclaring(plans, declared, line, entry);
    return declaring?.isCertain ? [{ plan, line: declaring.line }] : [];
  });
  return found.flat();
}

/**
 * Plans are promoted separately, so an older commit's release can come after the commit that moved one of its lines.
 * @param moves between the run's plan and one other.
 * @returns why the run must not take the line back, if that is so.
 */
export async function checkTakeBack(
  { ports, run, plans }: MoveSearch,
  moves: readonly Move[],
): Promise<string | undefined> {
  const move = moves.find(({ to }) => to.plan === run.plan.name);
  const last = move && (await readHead(ports.table, scopeKey(plans.address(move.from.plan))))?.history.at(-1)?.sha;
  if (!move || last === undefined || last === run.commit || !(await isOnBranch(ports, run, run.commit, last)))
    return undefined;
  const tip = await ports.codeHost.branchTip(run.repository, run.branch);
  if (tip === undefined || !(await isOnBranch(ports, run, last, tip))) return undefined;
  return `Commit ${run.commit.slice(0, 7)} is older than ${last.slice(0, 7)}, which plan ${move.from.plan} has applied. That plan manages ${move.entry.label} now.`;
}

/** Warns of plans that left the policy and still manage resources, since no run would mention them again. */
export async function leftBehindWarnings(search: MoveSearch): Promise<Problem[]> {
  const { ports, run, plans, others } = search;
  const unlisted = others.filter((plan) => !isListed(search, plan));
  const counted = await inBatches(unlisted, async (plan) => ({
    plan,
    managed: countManaged(await readLedger(ports.table, scopeKey(plans.address(plan)))),
  }));
  // A local ledger `main` is also that of a plan file that policy does not list.
  const left = counted.filter(({ plan, managed }) => managed > 0 && !mayBeShared(search, plan));
  return inBatches(left, async ({ plan, managed }): Promise<Problem> => {
    const path = await lastPlanFile(ports.objects, plans.address(plan));
    const heir = path === undefined ? undefined : planAt(plans, path);
    const move: Step = { verb: 'move-all', scope: scopeOfPlan(run, plan), flags: { to: (heir ?? run.plan).name } };
    return {
      code: 'PLAN_LEFT_BEHIND',
      message: `Plan ${plan} is no longer in lockkeeper.yaml, but still manages ${count(managed, 'resource')}.`,
      ...(heir && heir.name !== run.plan.name
        ? advised(`Plan ${heir.name} has its file now, and its next apply takes them over.`, {
            ...move,
            to: 'move them sooner',
          })
        : advised({
            ...move,
            to: 'move them to this plan',
            note: 'Resources that this plan does not declare then become orphans.',
          })),
    };
  });
}
