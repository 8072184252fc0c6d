import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { median } from '../median.ts';

export interface Usage {
  readonly seconds: number;
  /** Peak memory. Zero on systems without /proc. */
  readonly megabytes: number;
}

export const usageText = ({ seconds, megabytes }: Usage): string =>
  `${seconds.toFixed(2)} s${megabytes > 0 ? `, ${megabytes.toFixed(0)} MB` : ''}`;

/** Measures a process from spawn to exit. @throws Error if it fails. */
export type Measure = (command: readonly string[], cwd: string, variables?: Record<string, string>) => Promise<Usage>;

/** Its memory is the peak resident size of the process, without its children. */
export const timeProcess: Measure = (command, cwd, variables) => watch(peakMegabytes, command, cwd, variables);

/** Its memory is the highest sample of the process and all its descendants together. Pages that they share count once. */
export const weighProcessTree: Measure = (command, cwd, variables) => watch(treeMegabytes, command, cwd, variables);

/** Like `weighProcessTree`, but samples so seldom that the time of a long command stays valid. */
export const timeProcessTree: Measure = (command, cwd, variables) =>
  watch(treeMegabytes, command, cwd, variables, 1_000);

async function watch(
  megabytesOf: (pid: number) => number,
  [program = '', ...args]: readonly string[],
  cwd: string,
  variables: Record<string, string> = {},
  sampleMs = 20,
): Promise<Usage> {
  const began = performance.now();
  const child = spawn(program, args, {
    cwd,
    env: { PATH: process.env['PATH'], HOME: cwd, ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let tail = '';
  let megabytes = 0;
  const sample = (): void => {
    megabytes = Math.max(megabytes, megabytesOf(child.pid ?? 0));
  };
  const keep = (chunk: Buffer): void => {
    tail = (tail + chunk).slice(-2_000);
  };
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  const sampler = setInterval(sample, sampleMs);
  const [exit] = await once(child, 'close').finally(() => clearInterval(sampler));
  if (exit !== 0) throw new Error(`${program} ${args.join(' ')} exited with ${exit}:\n${tail}`);
  return { seconds: (performance.now() - began) / 1000, megabytes };
}

/** Empty once the process has ended. */
const procFile = (path: string): string => orUndefined(() => readFileSync(`/proc/${path}`, 'utf8')) ?? '';

const megabytesIn = (path: string, field: RegExp): number =>
  (Number(field.exec(procFile(path))?.[1] ?? 0) * 1024) / 1e6;

const peakMegabytes = (pid: number): number => megabytesIn(`${pid}/status`, /^VmHWM:\s*(\d+)/m);

function treeMegabytes(top: number): number {
  const pids = (orUndefined(() => readdirSync('/proc')) ?? []).filter((name) => /^\d+$/.test(name));
  const children = Map.groupBy(pids, (pid) => /\) \S (\d+) [^)]*$/.exec(procFile(`${pid}/stat`))?.[1]);
  const weigh = (pid: string): number =>
    (children.get(pid) ?? []).reduce(
      (sum, child) => sum + weigh(child),
      megabytesIn(`${pid}/smaps_rollup`, /^Pss:\s*(\d+)/m),
    );
  return weigh(String(top));
}

/** The median time and the highest memory of several runs. */
export const summarize = (runs: readonly Usage[]): Usage => ({
  seconds: median(runs.map(({ seconds }) => seconds)),
  megabytes: Math.max(...runs.map(({ megabytes }) => megabytes)),
});

/** Alternates two measurements, so that a change in the machine's load affects both. */
export async function alternate(
  runs: number,
  first: () => Promise<Usage>,
  second: () => Promise<Usage>,
): Promise<[Usage, Usage]> {
  const pairs: [Usage, Usage][] = [];
  while (pairs.length < runs) pairs.push([await first(), await second()]);
  return [summarize(pairs.map(([one]) => one)), summarize(pairs.map(([, other]) => other))];
}
