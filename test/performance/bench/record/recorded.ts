import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { type Cost, kinds } from '../cost/measure.ts';
import type { Row } from '../row.ts';

/** The last recorded results of each part. */
export const recordFile = new URL('../../../../docs/contributing/bench/results.json', import.meta.url);

const number = z.number();
const cost = z.strictObject({
  kind: z.enum(kinds),
  lines: number,
  ...{
    writes: number,
    writeUnits: number,
    reads: number,
    readUnits: number,
    queue: number,
    put: number,
    get: number,
    transitions: number,
  },
  ...{ invocations: number, provider: number, waited: number, processor: number, dollars: number },
});

const row = z.strictObject({
  what: z.string(),
  measured: z.string(),
  budget: z.string(),
  ok: z.boolean(),
  details: z.array(z.string()).readonly(),
});

const part = z.strictObject({
  date: z.iso.date(),
  machine: z.string(),
  /** The value of `--runs`, if it was given. */
  runs: number.optional(),
  rows: z.array(row),
});

const record = z.strictObject({
  costs: z.array(cost),
  parts: z.record(z.string(), part),
});
export type BenchRecord = z.infer<typeof record>;

export const rowsOf = ({ parts }: BenchRecord): Row[] => Object.values(parts).flatMap(({ rows }) => rows);

/** @throws Error if the record is missing or invalid. */
export const readRecord = (): BenchRecord => record.parse(JSON.parse(readFileSync(recordFile, 'utf8')));

export function recordedCosts(): readonly Cost[] {
  try {
    return readRecord().costs;
  } catch {
    return [];
  }
}
