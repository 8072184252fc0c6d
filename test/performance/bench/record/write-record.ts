import { writeFileSync } from 'node:fs';
import { availableParallelism, cpus, totalmem } from 'node:os';
import { againstRecord, measureCosts } from '../cost/cost.ts';
import type { Row } from '../row.ts';
import { pageOf } from './page.ts';
import { type BenchRecord, readRecord, recordFile } from './recorded.ts';

interface Measurement {
  readonly name: string;
  readonly runs?: number | undefined;
  readonly rows: readonly Row[];
}

/** Replaces the rows, date and machine of one part. A part that was skipped has no rows, and keeps its results. */
export function withPart(record: BenchRecord, { name, runs, rows }: Measurement, today: Date): BenchRecord {
  if (rows.length === 0) return record;
  const part = {
    date: today.toISOString().slice(0, 10),
    machine: `${cpus()[0]?.model.trim() ?? 'unknown'}, ${availableParallelism()} processors, ${Math.round(totalmem() / 2 ** 30)} GiB, Node.js ${process.versions.node}`,
    runs,
    // A comparison with the previous record says nothing about this one.
    rows: rows.filter(({ what }) => !what.endsWith(againstRecord)),
  };
  return { ...record, parts: { ...record.parts, [name]: part } };
}

/** Records a part's rows, and regenerates the page. */
export async function writeRecord(measurement: Measurement): Promise<void> {
  const costs = measurement.name === 'cost' && { costs: await measureCosts() };
  const record = { ...withPart(readRecord(), measurement, new Date()), ...costs };
  writeFileSync(recordFile, `${JSON.stringify(record, null, 1)}\n`);
  writeFileSync(new URL('README.md', recordFile), pageOf(record));
}
