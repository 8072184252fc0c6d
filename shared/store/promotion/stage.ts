import { definedFields } from '../../json/defined-fields.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Driver, Fate, Revert } from '../../model/promotion/position.ts';
import { type Candidate, type Evidence, isHeld, nextStepAt } from '../../model/promotion/promotion.ts';
import type { Mode } from '../../model/run/mode.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Repository } from '../../ports/code-host.ts';
import { absent, equal, type Item, type Table } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { assertReadableItem, isText } from '../../table/damaged.ts';
import { runKey, scopeKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';
import { isoTime } from '../../time/timestamps.ts';
import { runTtl } from '../runs/run-log.ts';

/** One plan in one environment, on the default branch. */
export interface StageAddress {
  readonly repository: Pick<Repository, 'id'>;
  readonly plan: { readonly name: string };
  readonly environment: string;
}

/** The promotion record of a plan in one environment of a chain (P14). Every change is a compare-and-swap. */
export interface Stage {
  readonly candidate?: Candidate | undefined;
  /** Commits that soaked here, oldest first. */
  readonly soaked: readonly Evidence[];
  /** The release that was admitted last. While it is open, it keeps newer commits waiting. */
  readonly admitted?: { readonly run: string; readonly commit: string; readonly at: string } | undefined;
  /** The newest release that had to wait. A new run replaces it when the environment is free. */
  readonly deferred?: { readonly run: string; readonly commit: string; readonly startedAt: string } | undefined;
  /** States of candidates that the downstream environments have yet to hear of, oldest first. */
  readonly news?: readonly Candidate[] | undefined;
  /** Users' downstream runs that wait for the running verification. */
  readonly waiters?: readonly string[] | undefined;
  /** The last release after which `fates` and `reverts` were brought up to date. */
  readonly settled?: string | undefined;
  /** Oldest first. These two only inform messages, and no gate reads them. */
  readonly fates?: readonly Fate[] | undefined;
  readonly reverts?: readonly Revert[] | undefined;
  /** Who wrote the record last, unless that was an installation. Readers cannot tell otherwise whether a timer runs. */
  readonly driver?: Exclude<Driver, 'installation'> | undefined;
}

/** A stage with the repository's current name, as its step needs it. */
export interface StageTarget extends StageAddress {
  readonly repository: Repository;
}

export function stageTargetOf(item: Item): StageTarget {
  const { repository, plan, environment } = item as unknown as StageTarget;
  return { repository, plan, environment };
}

export const isStageItem = (item: Item): boolean => item['item'] === 'stage';

/** The key of the scope that the stage belongs to. */
export const stageScope = ({ repository, plan, environment }: StageAddress): string =>
  scopeKey({ repository: repository.id, plan: plan.name, environment, scope: mainScope });

/** The record has a run's key, so that the sweep and a control message can wake it like one. */
export const stageId = (at: StageAddress): string => `stage-${sha256(stageScope(at)).slice(0, 32)}`;

/** @throws LockkeeperError RECEIPT_VERSION, RECEIPT_CORRUPT. */
function stageOf(item: Item | undefined): Stage {
  if (!item) return { soaked: [] };
  assertReadableItem(
    item,
    `Item ${item.pk} ${item.sk}`,
    1,
    ({ version, soaked }) => isText(version) && Array.isArray(soaked),
  );
  const { candidate, soaked, admitted, deferred, news, waiters, settled, fates, reverts, driver } =
    item as unknown as Stage;
  return {
    soaked,
    ...definedFields({ candidate, admitted, deferred, news, waiters, settled, fates, reverts, driver }),
  };
}

export const readStage = async (table: Table, at: StageAddress): Promise<Stage> =>
  stageOf(await table.get(runKey(stageId(at))));

/**
 * Changes the record, and repeats `change` on the newer one if another writer came first. Returns the result.
 * @param change returns the fields to replace, or undefined to leave the record alone.
 */
export async function updateStage(
  ports: Pick<Ports, 'table' | 'ids' | 'clock' | 'mode'>,
  at: StageTarget,
  change: (stage: Stage) => Partial<Stage> | undefined | Promise<Partial<Stage> | undefined>,
): Promise<Stage> {
  const id = stageId(at);
  const address = { item: 'stage', id, repository: at.repository, plan: { name: at.plan.name } };
  for (;;) {
    const item = await ports.table.get(runKey(id));
    const before = stageOf(item);
    const changed = await change(before);
    if (!changed) return before;
    const stage = { ...before, ...changed, driver: drivers[ports.mode] };
    const due = dueAt(stage, ports.clock.now());
    // Work that can never be done, as in a repository that is gone, expires like a run.
    const timer = due !== undefined && { status: 'waiting', since: isoTime(due), ttl: runTtl(due) };
    const stored = { format: 1, ...address, environment: at.environment, ...definedFields(stage), ...timer };
    const unchanged = item ? equal('version', item['version'] as string) : absent;
    if ((await write(ports, runKey(id), (version) => ({ put: { ...stored, version } }), unchanged)).won) return stage;
  }
}

/** What ends a soak, as it is stored. */
const drivers: Readonly<Record<Mode, Stage['driver']>> = {
  folder: 'folder',
  postgres: 'runners',
  installation: undefined,
};

/** The record stays in the sweep's index while it has work, so a crash or a lost message only delays that work. */
function dueAt({ candidate, deferred, news, waiters }: Stage, now: number): number | undefined {
  if (news?.length || waiters?.length) return now;
  if (candidate && isHeld(candidate)) return nextStepAt(candidate);
  return deferred ? now : undefined;
}
