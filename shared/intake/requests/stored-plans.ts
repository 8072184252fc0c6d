import type { CommandRecord } from '../../../events/command-record.ts';
import { codedError, problemOf } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { isOrphan } from '../../model/ledger/entry.ts';
import type { MoveTarget, PlanSource } from '../../model/run/purpose/purpose.ts';
import { planSpellings, planWithPath } from '../../plan/plan-path.ts';
import type { Item } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listEveryHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { latestKey } from '../../store/receipts/chain.ts';
import { tryParseReceipt } from '../../store/receipts/codec.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../table/keys.ts';
import { listed, quoted } from '../../text/quoted.ts';

/** A plan that has state in a scope, whether or not the policy still lists it. */
export interface StoredPlan {
  readonly name: string;
  /** The files that were applied under this name, newest first. Only a local ledger has had several at once. */
  readonly paths: readonly string[];
  /** The lines that have resources. */
  readonly lines: readonly string[];
  /** It has resources or open runs, or its ledger cannot be read. */
  readonly active: boolean;
  readonly hasReceipt: boolean;
}

type StatePorts = Pick<Ports, 'table' | 'objects'>;

/** Damaged state is listed too, so that `recover` can select it. */
export async function storedPlans(
  ports: StatePorts,
  { repository, environment, scope }: Omit<ScopeAddress, 'plan'>,
): Promise<StoredPlan[]> {
  const heads = await listEveryHead(ports.table, repository, scope);
  const found = heads.flatMap((head) => {
    const address = head['address'] as ScopeAddress | undefined;
    return address?.environment === environment && address.scope === scope ? [describe(ports, address, head)] : [];
  });
  return Promise.all(found);
}

async function describe(ports: StatePorts, address: ScopeAddress, head: Item): Promise<StoredPlan> {
  const ledger = await readLedger(ports.table, scopeKey(address)).catch((error: unknown) => {
    if (!['RECEIPT_CORRUPT', 'RECEIPT_VERSION'].includes(problemOf(error).code)) throw error;
    return undefined;
  });
  const lines = (ledger ?? []).filter(({ entries }) => entries.length > 0).map(({ line }) => line);
  // Files that share a ledger orphan each other's resources.
  const mayBeShared = ledger?.some(({ entries }) => entries.some(isOrphan)) === true;
  const active = !ledger || lines.length > 0 || head['openRuns'] !== undefined;
  const hasReceipt = head['receipt'] !== undefined;
  // The review role reads no receipts. Its copy of the head names the file instead.
  const { appliedFile } = head;
  const paths = typeof appliedFile === 'string' ? [appliedFile] : await appliedPaths(ports, address, mayBeShared);
  return { name: address.plan, paths, lines, active, hasReceipt };
}

const maxReceiptsRead = 50;

/** Reads only the receipts of applies: older versions gave other local runs the default path. */
async function appliedPaths({ objects }: StatePorts, address: ScopeAddress, all: boolean): Promise<string[]> {
  const key = latestKey(scopePath(address));
  const paths = new Set<string>();
  for (const { version } of (await objects.versions(key)).slice(0, maxReceiptsRead)) {
    const receipt = tryParseReceipt((await objects.get(key, version))?.body ?? '');
    if (receipt?.kind === 'apply' && receipt.plan?.name === address.plan) paths.add(receipt.plan.path);
    if (paths.size > 0 && !all) break;
  }
  return [...paths];
}

/** Whether two paths name the same plan file, in either spelling. */
export const isSameFile = (one: string, other: string): boolean =>
  planSpellings(one).includes(other) || planSpellings(other).includes(one);

/** The plan that last applied a file, else one that applied it earlier. Plans that still have resources come first. */
export function planThatApplied(stored: readonly StoredPlan[], path: string): StoredPlan | undefined {
  const rank = ({ paths, active }: StoredPlan): number =>
    (active ? 0 : maxReceiptsRead) + paths.findIndex((one) => isSameFile(one, path));
  return stored.filter(({ paths }) => paths.some((one) => isSameFile(one, path))).sort((a, b) => rank(a) - rank(b))[0];
}

/**
 * Finds a plan that left the policy, by its name or last path. Suggested commands repeat the returned path, so it is the plan's name if the
 * last path now selects another plan.
 */
export function formerPlan(
  listed: readonly PlanSource[],
  stored: readonly StoredPlan[],
  nameOrPath: string,
): PlanSource | undefined {
  const former = stored.filter(({ name }) => !listed.some((plan) => plan.name === name));
  const found = former.find(({ name }) => name === nameOrPath) ?? planThatApplied(former, nameOrPath);
  if (!found) return undefined;
  const [path = found.name] = found.paths;
  const isOwnPath = !planWithPath(listed, path) && planThatApplied(former, path) === found;
  return { name: found.name, path: isOwnPath ? path : found.name };
}

/** Finds a listed plan by its path or name. */
export function listedPlan(listed: readonly PlanSource[], nameOrPath: string): PlanSource | undefined {
  const found = planWithPath(listed, nameOrPath) ?? listed.find(({ name }) => name === nameOrPath);
  return found && { name: found.name, path: found.path };
}

/** The plan of a stored scope. Receipts and suggested commands repeat its path, so one that left the policy must not get another plan's. */
export async function planOfScope(
  ports: StatePorts,
  listed: readonly PlanSource[],
  address: ScopeAddress,
): Promise<PlanSource> {
  const { plan: name } = address;
  const found =
    listed.find((plan) => plan.name === name) ?? formerPlan(listed, await storedPlans(ports, address), name);
  return { name, path: found?.path ?? name };
}

/** Where a `move` transfers to. @throws LockkeeperError PLAN_MISSING */
export function moveTargetIn({ plans }: Policy, { to = '', as }: Pick<CommandRecord, 'to' | 'as'>): MoveTarget {
  const plan = listedPlan(plans, to);
  if (plan) return { plan, ...(as === undefined ? {} : { line: as }) };
  const message = `lockkeeper.yaml on the default branch has no plan ${quoted(to)}. It lists ${listed(plans.map(({ name }) => name))}.`;
  throw codedError('PLAN_MISSING', message, 'Pass a listed plan to --to, or add the file to `plans` first.');
}
