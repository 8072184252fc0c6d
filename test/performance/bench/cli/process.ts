import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { median } from '../median.ts';

export interface Usage {
  readonly seconds: number;
  /** Peak resident memory of the process, without its children. Zero on systems without /proc. */
  readonly megabytes: number;
}

/** Measures a process from spawn to exit. @throws Error if it fails. */
export async function timeProcess(
  [program = '', ...args]: readonly string[],
  cwd: string,
  variables: Record<string, string> = {},
): Promise<Usage> {
  const began = performance.now();
  const child = spawn(program, args, {
    cwd,
    env: { PATH: process.env['PATH'], HOME: cwd, ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let tail = '';
  let megabytes = 0;
  const sample = (chunk = ''): void => {
    tail = (tail + chunk).slice(-2_000);
    megabytes = Math.max(megabytes, peakMegabytes(child.pid));
  };
  child.stdout.on('data', sample);
  child.stderr.on('data', sample);
  const sampler = setInterval(sample, 20);
  const [exit] = await once(child, 'close').finally(() => clearInterval(sampler));
  if (exit !== 0) throw new Error(`${program} ${args.join(' ')} exited with ${exit}:\n${tail}`);
  return { seconds: (performance.now() - began) / 1000, megabytes };
}

function peakMegabytes(pid: number | undefined): number {
  try {
    return (Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) * 1024) / 1e6;
  } catch {
    return 0;
  }
}

/** Alternates two measurements, so that a change in the machine's load affects both. Returns the median time and highest memory of each. */
export async function alternate(
  runs: number,
  first: () => Promise<Usage>,
  second: () => Promise<Usage>,
): Promise<[Usage, Usage]> {
  const pairs: [Usage, Usage][] = [];
  while (pairs.length < runs) pairs.push([await first(), await second()]);
  const summarize = (side: 0 | 1): Usage => ({
    seconds: median(pairs.map((pair) => pair[side].seconds)),
    megabytes: Math.max(...pairs.map((pair) => pair[side].megabytes)),
  });
  return [summarize(0), summarize(1)];
}
