import type { WriteGuard } from '../engine/bind.ts';
import type { Tenure } from '../lease/lease.ts';
import type { LedgerLine } from '../ledger/entry.ts';
import { saveLedgerLine } from '../ledger/ledger-line.ts';
import type { Clock } from '../ports/clock.ts';
import { Again } from '../run/again.ts';
import type { RunLine } from '../run/items.ts';
import { all, equal, has, lacks } from '../table/condition.ts';
import { lineKey } from '../table/keys.ts';
import { type Writer, write } from '../table/write.ts';
import type { Keeping } from './kept-object.ts';
import { leftOf } from './left-job.ts';
import type { RecordPlace } from './tool-job.ts';
import type { ToolRecord } from './tool-record.ts';
import { keepUnsavedState } from './unsaved-state.ts';

interface PlaceWorld extends Writer {
  readonly clock: Clock;
  readonly timing: { readonly storeTimeout: number };
}

/** The lease and the ledger line, as last read, under which an apply job runs. */
export interface UnderLease {
  readonly scope: string;
  readonly line: Pick<RunLine, 'run' | 'round' | 'phase' | 'spec' | 'lockWait'>;
  readonly tenure: Tenure;
  readonly guard: WriteGuard;
  readonly ledger: LedgerLine;
  /** Identity hash of the stack, because a line may own several. */
  readonly stack?: string;
}

/** Stores an apply job's record on the ledger line, conditional on the fence and version (P4). */
export function ledgerPlace(world: PlaceWorld & Keeping, at: UnderLease): RecordPlace {
  const { scope, line, tenure, guard, ledger, stack } = at;
  async function put(change: Parameters<typeof saveLedgerLine>[5]): Promise<RecordPlace> {
    await guard.beforeWrite(world.timing.storeTimeout);
    return ledgerPlace(world, { ...at, ledger: await saveLedgerLine(world, scope, tenure, line.run, ledger, change) });
  }
  return {
    found: ledger.external,
    of: { run: line.run, round: line.round, phase: line.phase, fence: tenure.fence, ...(stack === undefined ? {} : { stack }) },
    order: line.spec.order,
    save: (external) => put({ external }),
    async leave(record, ended) {
      await keepUnsavedState(world, line.spec.id, record, ended);
      const now = world.clock.now();
      const left = leftOf(record, ended, now);
      return put({ external: { ...record, ended: now }, ...(left ? { left } : {}) });
    },
  };
}

/** Stores a plan job's record on the run line. No lease is needed; the first record in a round and phase wins. */
export function planPlace(world: PlaceWorld, line: RunLine): RecordPlace {
  async function save(tool: ToolRecord): Promise<RecordPlace> {
    const tries = line.again === undefined ? lacks('tries') : equal('tries', line.again.times);
    const sameWork = all(equal('round', line.round), equal('phase', line.phase), lacks('result'), tries);
    const unseen = tool.job === undefined ? lacks('tool') : has('tool');
    const saved = await write(world, lineKey(line.run, line.spec.id), { set: { tool } }, all(sameWork, unseen));
    if (!saved.won) throw new Again(`line ${line.spec.id} is already being planned`, 1);
    return planPlace(world, { ...line, tool });
  }
  const place: RecordPlace = {
    found: line.tool,
    of: { run: line.run, round: line.round, phase: line.phase },
    order: line.spec.order,
    save,
    // An abandoned plan job writes nothing and exits by itself, so there is nothing to record.
    leave: async () => place,
  };
  return place;
}
