import { atLeast, type Row } from '../row.ts';
import { type DomainBench, linesOf, openDomain, type RunCounts } from './runs.ts';
import { webhookToComment } from './webhook-to-comment.ts';

interface Setting {
  readonly lines: number;
  readonly latency: number;
  readonly concurrency: number;
  readonly depth: number;
}

/** Covers wide and deep graphs, partial batches, serial execution and more chains than workers. */
const settings: readonly Setting[] = [
  { lines: 200, latency: 100, concurrency: 50, depth: 1 },
  { lines: 210, latency: 100, concurrency: 50, depth: 1 },
  { lines: 600, latency: 300, concurrency: 50, depth: 1 },
  { lines: 40, latency: 20, concurrency: 1, depth: 1 },
  { lines: 400, latency: 100, concurrency: 30, depth: 4 },
  { lines: 200, latency: 50, concurrency: 50, depth: 20 },
  { lines: 60, latency: 100, concurrency: 50, depth: 60 },
];

/** The minimum scheduling efficiency, in percent. */
const least = 85;

const kinds = ['plan', 'create', 'unchanged', 'update', 'destroy'] as const;
type Kind = (typeof kinds)[number];

/**
 * Compares simulated run time with the lower bound `max(⌈N/C⌉·k·L, K·k·L)`, for k provider calls per line. Code and storage take no time, so
 * this measures only avoidable waiting.
 */
export async function timeAgainstBound(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const setting of settings) {
    const bench = openDomain({ lines: setting.concurrency, latency: setting.latency });
    const runs: Timed[] = [];
    for (const kind of kinds) runs.push(timed(kind, setting, await played(bench, kind, setting)));
    rows.push(row(setting, runs));
  }
  return [...rows, await withSlowStores(), ...(await webhookToComment())];
}

/** Adds table latency, which the bound ignores, to show a more realistic figure. */
async function withSlowStores(): Promise<Row> {
  const setting = { lines: 200, latency: 100, concurrency: 50, depth: 1 };
  const bench = openDomain({ lines: setting.concurrency, latency: setting.latency, storeLatency: 5 });
  await bench.warmUp();
  const runs: Timed[] = [];
  for (const kind of kinds) runs.push(timed(kind, setting, await played(bench, kind, setting)));
  const value = Math.min(...runs.map((run) => run.percent));
  return atLeast('scheduling efficiency, N 200, L 100 ms, C 50, K 1, 5 ms per table request', 57, {
    sound: runs.every((run) => run.sound),
    value,
    unit: ' %',
    details: runs.map((run) => run.text),
  });
}

function played(bench: DomainBench, kind: Kind, { lines, depth }: Setting): Promise<RunCounts> {
  const intent = kind === 'plan' || kind === 'destroy' ? kind : 'apply';
  return bench.run(linesOf('timed', lines, { depth, text: kind === 'update' ? '2' : '1' }), { intent, name: 'timed' });
}

interface Timed {
  readonly percent: number;
  readonly text: string;
  readonly sound: boolean;
}

function timed(
  kind: Kind,
  { lines, latency, concurrency, depth }: Setting,
  { run, ms, providerCalls }: RunCounts,
): Timed {
  const calls = providerCalls / lines;
  const bound = Math.max(Math.ceil(lines / concurrency), depth) * calls * latency;
  const percent = (100 * bound) / ms;
  return {
    percent,
    sound: run.outcome === 'complete',
    text: `${kind}: k ${calls}, bound ${bound} ms, took ${ms} ms, ${percent.toFixed(0)} %`,
  };
}

function row({ lines, latency, concurrency, depth }: Setting, runs: readonly Timed[]): Row {
  return atLeast(`scheduling efficiency, N ${lines}, L ${latency} ms, C ${concurrency}, K ${depth}`, least, {
    value: Math.min(...runs.map((run) => run.percent)),
    unit: ' %',
    sound: runs.every((run) => run.sound),
    details: runs.map((run) => run.text),
  });
}
