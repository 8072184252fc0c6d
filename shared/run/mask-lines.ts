import type { LineResult, RunLine } from './items.ts';
import { maskedResult } from './masked-result.ts';
import { saveLine } from './run-store.ts';
import type { World } from './world.ts';

/**
 * Masks stored line results again, since a line may have finished before another line revealed a secret. Decrypt all secrets first.
 * Idempotent; does not overwrite a line that changed meanwhile.
 */
export async function maskLines(world: World, lines: readonly RunLine[]): Promise<RunLine[]> {
  const shown: RunLine[] = [];
  for (const line of lines) shown.push(await maskLine(world, line));
  return shown;
}

async function maskLine(world: World, line: RunLine): Promise<RunLine> {
  const change = {
    ...(line.result ? { result: masked(world, line.result) } : {}),
    ...(line.applied ? { applied: masked(world, line.applied) } : {}),
  };
  if (JSON.stringify({ ...line, ...change }) === JSON.stringify(line)) return line;
  await saveLine(world, line, change);
  return { ...line, ...change };
}

/** An output that contains a secret is stored as sensitive (null). */
function masked(world: World, result: LineResult): LineResult {
  const shown = Object.entries(result.outputs).map(([name, value]) => [name, world.redactor.contains(String(value)) ? null : value]);
  return { ...maskedResult(world, result), outputs: Object.fromEntries(shown) };
}
