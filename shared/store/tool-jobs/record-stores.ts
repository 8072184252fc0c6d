import { RetryLater } from '../../errors/error.ts';
import type { WriteGuard } from '../../http/request.ts';
import type { ObjectStorePorts } from '../../iac/jobs/stored-object.ts';
import type { ToolRecordStore } from '../../iac/jobs/tool-job.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import type { HeldLease, LedgerLine } from '../../model/ledger/entry.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import type { Clock } from '../../ports/clock.ts';
import { all, equal, has, lacks } from '../../ports/table.ts';
import { lineKey } from '../../table/keys.ts';
import { type Writer, write } from '../../table/write.ts';
import { saveLedgerLine } from '../ledger/ledger-line.ts';
import { summarizeAbandonedJob } from './stop-recorded-jobs.ts';
import { storeUnsavedState } from './unsaved-state.ts';

interface RecordStorePorts extends Writer {
  readonly clock: Clock;
  readonly timing: { readonly storeTimeout: number };
}

/** The lease and the ledger line, as last read, under which an apply job runs. */
export interface LeasedLine {
  readonly scope: string;
  readonly line: RunLine;
  readonly lease: HeldLease;
  readonly guard: WriteGuard;
  readonly ledger: LedgerLine;
  /** Identity hash of the stack, because a line may own several. */
  readonly stack?: string;
  /** Replace the line's entries in the write that records the job. */
  readonly entries?: LedgerLine['entries'];
}

/** Stores an apply job's record on the ledger line, conditional on the fence and version (P4). */
export function ledgerRecordStore(ports: RecordStorePorts & ObjectStorePorts, leased: LeasedLine): ToolRecordStore {
  const { scope, line, lease, guard, ledger, stack, entries } = leased;
  async function put(change: Parameters<typeof saveLedgerLine>[5]): Promise<ToolRecordStore> {
    await guard.beforeWrite(ports.timing.storeTimeout);
    return ledgerRecordStore(ports, {
      ...leased,
      ledger: await saveLedgerLine(ports, scope, lease, line.run, ledger, change),
    });
  }
  return {
    found: ledger.external,
    of: {
      run: line.run,
      round: line.round,
      phase: line.phase,
      fence: lease.fence,
      ...(stack === undefined ? {} : { stack }),
    },
    order: line.spec.order,
    save: (external) => put({ external, ...(entries && { entries }) }),
    async saveAbandoned(record, ended) {
      await storeUnsavedState(ports, line.spec.id, record, ended);
      const now = ports.clock.now();
      const left = summarizeAbandonedJob(record, ended, now);
      return put({ external: { ...record, ended: now }, ...(left ? { left } : {}) });
    },
  };
}

/** Stores a plan job's record on the run line. No lease is needed; the first record in a round and phase wins. */
export function planRecordStore(ports: RecordStorePorts, line: RunLine): ToolRecordStore {
  async function save(tool: ToolRecord): Promise<ToolRecordStore> {
    const tries = line.again === undefined ? lacks('tries') : equal('tries', line.again.times);
    const sameWork = all(equal('round', line.round), equal('phase', line.phase), lacks('result'), tries);
    const expectedRecord = tool.job === undefined ? lacks('tool') : has('tool');
    const saved = await write(ports, lineKey(line.run, line.spec.id), { set: { tool } }, all(sameWork, expectedRecord));
    if (!saved.won) throw new RetryLater(`line ${line.spec.id} is already being planned`, 1);
    return planRecordStore(ports, { ...line, tool });
  }
  const store: ToolRecordStore = {
    found: line.tool,
    of: { run: line.run, round: line.round, phase: line.phase },
    order: line.spec.order,
    save,
    // An abandoned plan job writes nothing and exits by itself, so there is nothing to record.
    saveAbandoned: async () => store,
  };
  return store;
}
