/** Shrunk counterexamples, stored as files and replayed as regression tests. */
import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { type PropertyScenario, story } from './scenario.ts';

const folder = join(import.meta.dirname, 'found');

/** A scenario and the violation that it once caused. */
const kept = z.strictObject({ broke: z.string().min(1), story });

export interface Found {
  readonly file: string;
  readonly broke: string;
  readonly story: PropertyScenario;
}

export function loadCounterexamples(where: PropertyScenario['where']): Found[] {
  const files = readdirSync(folder).filter((file) => file.endsWith('.json'));
  const all = files
    .sort()
    .map((file) => ({ file, ...kept.parse(JSON.parse(readFileSync(join(folder, file), 'utf8'))) }));
  return all.filter((one) => one.story.where === where);
}

/** Returns the file's path. */
export function saveCounterexample(scenario: PropertyScenario, broke: string): string {
  mkdirSync(folder, { recursive: true });
  const body = `${JSON.stringify({ broke, story: scenario }, null, 2)}\n`;
  const file = join(folder, `${createHash('sha256').update(JSON.stringify(scenario)).digest('hex').slice(0, 12)}.json`);
  writeFileSync(file, body);
  return file;
}
