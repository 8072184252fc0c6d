import type { LineResult, RunLine } from '../../model/run/run.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { saveLine } from '../../store/runs/run-store.ts';
import { maskedResult } from './masked-result.ts';

/**
 * Masks stored line results again, since a line may have finished before another line revealed a secret. Decrypt all secrets first.
 * Idempotent; does not overwrite a line that changed meanwhile.
 */
export async function maskLines(ports: WorkerPorts, lines: readonly RunLine[]): Promise<RunLine[]> {
  const shown: RunLine[] = [];
  for (const line of lines) shown.push(await maskLine(ports, line));
  return shown;
}

async function maskLine(ports: WorkerPorts, line: RunLine): Promise<RunLine> {
  const change = {
    ...(line.result ? { result: masked(ports, line.result) } : {}),
    ...(line.applied ? { applied: masked(ports, line.applied) } : {}),
  };
  if (JSON.stringify({ ...line, ...change }) === JSON.stringify(line)) return line;
  await saveLine(ports, line, change);
  return { ...line, ...change };
}

/** An output that contains a secret is stored as sensitive (null). */
function masked(ports: WorkerPorts, result: LineResult): LineResult {
  const shown = Object.entries(result.outputs).map(([name, value]) => [name, ports.redactor.contains(String(value)) ? null : value]);
  return { ...maskedResult(ports, result), outputs: Object.fromEntries(shown) };
}
