import { existsSync, readFileSync } from 'node:fs';
import { inject, vi } from 'vitest';
import { runScript } from '../run-script.ts';
import type { Outcome } from './start.ts';

/**
 * Waits for a script that `start.ts` started, and returns what it printed. In watch mode none is started, so this runs it.
 * @param script a string literal, since `start.ts` reads it from the test's source.
 */
export async function collectScript<Printed>(script: string): Promise<Printed> {
  const file = inject('spareScripts')?.[script];
  if (file === undefined) return runScript(script);
  await vi.waitUntil(() => existsSync(file), { interval: 200, timeout: 600_000 });
  const outcome = JSON.parse(readFileSync(file, 'utf8')) as Outcome;
  if ('failure' in outcome) throw new Error(outcome.failure);
  return outcome.printed as Printed;
}
