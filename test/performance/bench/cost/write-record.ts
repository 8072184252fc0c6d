import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, totalmem } from 'node:os';
import type { Row } from '../row.ts';
import { measureCosts } from './cost.ts';
import { pagesOf } from './page.ts';
import { type BenchRecord, readRecord, recordFile } from './recorded.ts';

/** Writes the record and regenerates docs/contributing/bench. If `only` names parts, the results of the others are kept. */
export async function writeRecord(measured: readonly Row[], only: readonly string[]): Promise<void> {
  const earlier = only.length > 0 ? readRecord() : undefined;
  const rows = [...new Map([...(earlier?.rows ?? []), ...measured].map((row) => [row.what, row])).values()];
  const record: BenchRecord = {
    date: new Date().toISOString().slice(0, 10),
    machine: `${cpus()[0]?.model.trim() ?? 'unknown'}, ${availableParallelism()} processors, ${Math.round(totalmem() / 2 ** 30)} GiB`,
    node: process.versions.node,
    seed: 'deterministic ids and clock',
    costs: earlier && !only.includes('cost') ? earlier.costs : await measureCosts(),
    rows: rows.map((row) => ({ ...row, details: [...row.details] })),
  };
  const folder = new URL('./', recordFile);
  mkdirSync(folder, { recursive: true });
  writeFileSync(recordFile, `${JSON.stringify(record, null, 1)}\n`);
  for (const [name, text] of Object.entries(pagesOf(record))) writeFileSync(new URL(name, folder), text);
}
