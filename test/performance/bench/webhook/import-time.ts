import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { Bundle } from '../../../../infra/bundle.ts';
import { median } from '../median.ts';
import { type Row, withoutBudget } from '../row.ts';

const samples = 7;

/** Measures each bundle's load time in a fresh process, relative to an empty process. */
export async function importTimes(folder: string, made: readonly Bundle[]): Promise<Row[]> {
  const rows: Row[] = [];
  const functions = made.filter(({ name }) => !['functions/cli', 'functions/tool-job'].includes(name));
  const times = new Map<string, number[]>([
    ['empty', []],
    ...functions.map(({ name }): [string, number[]] => [name, []]),
  ]);
  // Alternate so that background load affects all equally. The first of each warms the file cache.
  for (let sample = 0; sample <= samples; sample += 1)
    for (const [name, taken] of times) {
      const ms = await timeOf(
        name === 'empty' ? '' : `await import(${JSON.stringify(join(folder, name, 'index.mjs'))})`,
      );
      if (sample > 0) taken.push(ms);
    }
  const bare = median(times.get('empty') as number[]);
  for (const { name, bytes } of functions) {
    const full = median(times.get(name) as number[]);
    rows.push(
      withoutBudget(`import ${name}, against an empty process`, {
        value: full / bare,
        digits: 1,
        unit: ' ×',
        details: [`medians of ${samples}: ${full.toFixed(0)} ms against ${bare.toFixed(0)} ms; ${bytes} bytes`],
      }),
    );
  }
  return rows;
}

async function timeOf(code: string): Promise<number> {
  const began = performance.now();
  const child = spawn(process.execPath, ['--input-type=module', '-e', `${code || '0'}; process.exit()`], {
    stdio: 'ignore',
    env: { AWS_REGION: 'us-east-1' },
  });
  await new Promise((resolve) => child.on('close', resolve));
  return performance.now() - began;
}
