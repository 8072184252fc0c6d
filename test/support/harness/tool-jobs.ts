/** Runs that compete for one stack, at the level of leases, ledger and mailboxes. */

import { LockkeeperError } from '../../../shared/errors/error.ts';
import { stackResult } from '../../../shared/iac/jobs/outcome-codec.ts';
import { advanceToolJob, type ToolJobProgress } from '../../../shared/iac/jobs/tool-job.ts';
import type { ToolWork } from '../../../shared/model/iac/tool-work.ts';
import type { LedgerLine } from '../../../shared/model/ledger/entry.ts';
import type { LineSpec } from '../../../shared/model/run/lines/line-spec.ts';
import { ResponseLost } from '../../../shared/ports/table.ts';
import { enterLease, grantLease, readLease, releaseLease } from '../../../shared/store/lease/lease.ts';
import { createLedgerLine, readLedgerLine, saveLedgerLine } from '../../../shared/store/ledger/ledger-line.ts';
import { ledgerRecordStore } from '../../../shared/store/tool-jobs/record-stores.ts';
import { createFaultInjector, type FaultInjector } from '../faults/injector.ts';
import { countingIds } from '../ports/counting-ids.ts';
import { type ManualClock, manualClock } from '../ports/manual-clock.ts';
import { type MemoryObjects, memoryObjects } from '../ports/memory-objects.ts';
import { type MemoryTable, memoryTable } from '../ports/memory-table.ts';
import { type MemoryToolRunner, memoryToolRunner } from '../ports/memory-tool-runner.ts';
import { stackKeys } from '../ports/test-keys.ts';

const jobScope = 'repo#main#production#main';
export const jobTiming = { leaseTtl: 900_000, skew: 30_000, storeTimeout: 5_000 };

export const applyWork: ToolWork = {
  format: 1,
  do: 'plan-and-apply',
  tool: 'terraform',
  root: { path: 'infra', varFiles: [] },
  source: { object: 'sources/one', key: 'a2V5', sha256: '0'.repeat(64) },
  variables: { password: 'canary-of-a-variable' },
  secretVariables: ['password'],
  environment: { AWS_SESSION_TOKEN: 'canary-of-a-role' },
  mask: ['canary-of-a-variable'],
  lock: true,
  drift: true,
  show: [],
  fingerprintKey: { id: 'one', key: 'a2V5' },
  timeoutMs: 3_600_000,
};

interface Wanted {
  readonly round?: number;
  readonly ends?: boolean;
}

export interface ToolJobFixture {
  readonly clock: ManualClock;
  readonly memory: MemoryTable;
  readonly bucket: MemoryObjects;
  readonly runner: MemoryToolRunner;
  readonly fate: FaultInjector;
  /** Violations: overlapping tools, or a tool running under another run's fenced lease. */
  readonly broken: string[];
  /** Takes and fences the lease and creates the ledger line. False if another run holds the lease. */
  prepare(run: string): Promise<boolean>;
  /** One delivery of its line's message. */
  deliver(run: string, wanted?: Wanted): Promise<ToolJobProgress | 'lock lost'>;
  /** Delivers and retries until the job has an outcome. */
  toItsEnd(run: string, wanted?: Wanted): Promise<Exclude<ToolJobProgress, { later: number }> | 'lock lost'>;
  /** Retries until the run has the lease. */
  takeOver(run: string): Promise<void>;
  release(run: string): Promise<void>;
  ledger(): Promise<LedgerLine>;
}

const lost = (method: string): Error =>
  method === 'write' ? new ResponseLost('lost') : new LockkeeperError({ code: 'STORE_UNREACHABLE', message: 'lost' });
const mostDeliveries = 300;

export function createToolJobFixture(): ToolJobFixture {
  const clock = manualClock();
  const memory = memoryTable();
  const bucket = memoryObjects(clock);
  const runner = memoryToolRunner(bucket.objects, clock);
  const fate = createFaultInjector();
  const ids = countingIds();
  const broken: string[] = [];

  /** The ports of one invocation. */
  function world() {
    const life = fate.life();
    return {
      table: life.wrap('table', memory.table, lost),
      objects: life.wrap('objects', bucket.objects, lost),
      tools: life.wrap('tools', runner.tools, lost),
      ids,
      clock,
      timing: jobTiming,
      keys: stackKeys,
    };
  }

  async function checkInvariants(): Promise<void> {
    const working = runner.processes().filter(({ at }) => at === 'working');
    if (working.length > 1) broken.push(`${working.map(({ job }) => job)} are running concurrently`);
    const lease = await readLease({ ...world(), table: memory.table }, jobScope);
    if (!lease || lease.released || lease.appliedFence !== lease.fence) return;
    const late = working.filter(({ token }) => !token.startsWith(`${lease.holder}-`));
    if (late.length > 0)
      broken.push(`${late.map(({ job }) => job)} is running under the fenced lease of ${lease.holder}`);
  }

  async function prepare(run: string): Promise<boolean> {
    const here = world();
    const granted = await grantLease(here, jobScope, run);
    if (granted.granted)
      await createLedgerLine(here, jobScope, granted.lease, run, {
        line: 'vpc',
        adapter: 'terraform',
        op: 'root',
        needs: [],
      });
    return granted.granted;
  }

  async function deliver(
    run: string,
    { round = 1, ends = false }: Wanted = {},
  ): Promise<ToolJobProgress | 'lock lost'> {
    const here = world();
    const entry = await enterLease(here, jobScope, run);
    if (!entry.ours) return 'lock lost';
    const ledger = await readLedgerLine(here.table, jobScope, 'vpc');
    if (!ledger) throw new Error('there is no ledger line');
    const line = {
      run,
      round,
      phase: 'applying' as const,
      spec: { kind: 'stack', id: 'vpc', order: 0 } as LineSpec,
      attempt: 1,
      until: 0,
    };
    const place = ledgerRecordStore(here, {
      scope: jobScope,
      line,
      lease: entry.lease,
      guard: { beforeWrite: () => undefined },
      ledger,
    });
    const answer = await advanceToolJob(here, place, {
      purpose: 'apply',
      timeLimitMs: applyWork.timeoutMs,
      work: async () => applyWork,
      result: stackResult,
      ends,
    });
    if ('later' in answer || !answer.record || answer.record.ended !== undefined) return answer;
    await saveLedgerLine(here, jobScope, entry.lease, run, ledger, {
      external: { ...answer.record, ended: clock.now() },
    });
    return answer;
  }

  /** Turns an error into a retry delay, as a queue does. */
  async function retryOnError<T>(work: () => Promise<T>): Promise<T | { later: number }> {
    const answer = await work().catch((error: unknown) => ({ later: (error as { seconds?: number }).seconds ?? 5 }));
    await checkInvariants();
    return answer;
  }

  return {
    clock,
    memory,
    bucket,
    runner,
    fate,
    broken,
    prepare,
    deliver,
    async toItsEnd(run, wanted) {
      for (let times = 0; times < mostDeliveries; times += 1) {
        const answer = await retryOnError(() => deliver(run, wanted));
        if (answer === 'lock lost' || !('later' in answer)) return answer;
        clock.advance(answer.later * 1000);
      }
      throw new Error(`${run} has no answer after ${mostDeliveries} deliveries`);
    },
    async takeOver(run) {
      for (let times = 0; times < mostDeliveries; times += 1) {
        const answer = await retryOnError(() => prepare(run));
        if (answer === true) return;
        clock.advance(answer === false ? 60_000 : answer.later * 1000);
      }
      throw new Error(`${run} never has the lease`);
    },
    release: async (run) => void (await releaseLease(world(), jobScope, run)),
    async ledger() {
      const found = await readLedgerLine(memory.table, jobScope, 'vpc');
      if (!found) throw new Error('there is no ledger line');
      return found;
    },
  };
}
