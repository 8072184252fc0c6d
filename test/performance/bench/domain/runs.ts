/** Runs of many lines through the whole domain in one process, counted and timed by a simulated clock. */

import type { Run } from '../../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../../shared/model/run/run-approval.ts';
import { recordDecision } from '../../../../shared/store/approvals/decision.ts';
import { runKey, runPartition } from '../../../../shared/table/keys.ts';
import {
  commitOf,
  createHarness,
  type Harness,
  type HarnessOptions,
  planOf,
  planPath,
  repository,
} from '../../../support/harness/harness.ts';
import { storedRun } from '../../../support/harness/stored-run.ts';
import { itemRegistry } from './item-op.ts';
import { itemProvider } from './item-provider.ts';
import { type Concurrency, type ExternalWork, playOut, simulatedWaits } from './simulated-time.ts';

/** Measurements of one run. All counts are requests, except `itemsRead`. */
export interface RunCounts {
  readonly run: Run;
  readonly writes: number;
  readonly reads: number;
  /** Items that all reads together returned. */
  readonly itemsRead: number;
  readonly messages: number;
  readonly providerCalls: number;
  /** Simulated ms until the run finishes or awaits approval. */
  readonly ms: number;
}

export interface DomainBench {
  readonly workbench: Harness;
  /** Runs a plan until it finishes or awaits approval. Each name has its own scope. */
  run(
    lines: readonly object[],
    as: { readonly intent: 'plan' | 'apply' | 'destroy'; readonly name: string; readonly environment?: string },
  ): Promise<RunCounts>;
  /** Does what only an installation's first run does, such as recording its keys. */
  warmUp(): Promise<unknown>;
  /** Approves and resumes a waiting run. */
  approve(run: Run): Promise<RunCounts>;
}

export interface DomainOptions {
  /** Line concurrency. Defaults to the template's value. */
  readonly lines?: number;
  /** How long every provider request takes, simulated ms. */
  readonly latency?: number;
  /** How long every request to the table takes, simulated ms. */
  readonly storeLatency?: number;
  /** Replaces the in-memory state machine. */
  readonly machine?: { readonly port: NonNullable<HarnessOptions['machine']> } & ExternalWork;
}

/** The template's concurrency limits. */
export const templateSlots: Concurrency = { control: 10, lines: 50 };

export function openDomain({
  lines: atOnce = templateSlots.lines,
  latency = 0,
  storeLatency = 0,
  machine,
}: DomainOptions = {}): DomainBench {
  const time = { now: (): number => workbench.clock.now() };
  const waits = simulatedWaits(time.now);
  const provider = itemProvider(time, latency > 0 ? () => waits.wait(latency) : async () => undefined);
  const workbench: Harness = createHarness('local', {
    registry: itemRegistry,
    provider: provider.http,
    ...(machine ? { machine: machine.port } : {}),
  });
  const { memory, queues, clock } = workbench;
  if (storeLatency > 0)
    memory.faults.before(
      () => true,
      () => waits.wait(storeLatency),
      Number.POSITIVE_INFINITY,
    );

  const marks = () => ({
    writes: memory.writes.length,
    reads: memory.calls.length - memory.writes.length,
    itemsRead: memory.itemsRead(),
    messages: queues.sent.length,
    providerCalls: provider.calls(),
    ms: clock.now(),
  });

  /** When the run last finished or requested approval. Ignores no-op messages that arrive later. */
  function finishedAt(id: string): number {
    const log = memory
      .items()
      .filter((item) => item.pk === runPartition(id) && (item['event'] === 'settled' || item['event'] === 'asked'));
    return Math.max(...log.map((item) => Date.parse(String(item['at']))));
  }

  /** Measures the run whose id `start` returns. */
  async function counted(start: () => Promise<string>): Promise<RunCounts> {
    const before = marks();
    const starting = start();
    await playOut(workbench, waits, { ...templateSlots, lines: atOnce }, machine);
    const after = marks();
    const grown = Object.fromEntries(
      Object.entries(after).map(([name, value]) => [name, value - before[name as keyof typeof before]]),
    );
    const id = await starting;
    const { pk, sk } = runKey(id);
    return { run: storedRun(memory.peek(pk, sk)), ...(grown as typeof after), ms: finishedAt(id) - before.ms };
  }

  return {
    workbench,
    warmUp() {
      return this.run([], { intent: 'apply', name: 'warm-up' });
    },
    run(lines, { intent, name, environment = 'preview' }) {
      clock.advance(1000);
      const commit = `${name} at ${clock.now()}`;
      workbench.code.commit(
        commitOf(commit),
        planPath,
        planOf(lines.map((line) => ({ adapter: 'bench', op: 'item', ...line }))),
      );
      return counted(() => workbench.command({ intent, commit, scope: name, branch: name, environment }));
    },
    approve(run) {
      const { q, digest } = run.approval.request as RequestedApproval;
      const decision = {
        verdict: 'approve',
        person: { name: 'kim', through: 'machine' },
        at: new Date(clock.now()).toISOString(),
      } as const;
      return counted(async () => {
        await recordDecision(workbench.world(), { q, digest, run: run.id }, decision);
        await queues.queues.control({ format: 1, run: run.id, group: repository.id });
        return run.id;
      });
    },
  };
}

export interface Shape {
  readonly text?: string;
  /** Resources per line. */
  readonly count?: number;
  /** Length of each dependency chain. */
  readonly depth?: number;
}

/** Builds lines in chains of `depth`. Resource names include the scope to avoid conflicts. */
export function linesOf(scope: string, lines: number, { text = '1', count = 1, depth = 1 }: Shape = {}): object[] {
  return Array.from({ length: lines }, (_, at) => ({
    id: `l${at}`,
    name: `${scope}-${at}`,
    text,
    count,
    ...(at % depth === 0 ? {} : { depends_on: [`l${at - 1}`] }),
  }));
}
