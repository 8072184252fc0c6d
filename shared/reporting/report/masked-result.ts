import type { LineResult } from '../../model/run/run.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { WorkerPorts } from '../../runtime/ports.ts';
import { maskScan } from './masked.ts';

/**
 * Masks a result except for its outputs, effects and object keys. Effects hold only names and fingerprints and are compared exactly, so a
 * secret that happens to be `create` must not alter them.
 */
export function maskedResult(ports: WorkerPorts, { outputs, problem, effects, seen, scanned, stack, ...rest }: LineResult): LineResult {
  const named = {
    ...(effects ? { effects } : {}),
    ...(seen ? { seen } : {}),
    ...(scanned ? { scanned: maskScan(ports, scanned) } : {}),
    ...(stack ? { stack } : {}),
  };
  return { ...ports.redactor.maskJson(rest), outputs, ...named, ...(problem ? { problem: maskProblem(ports, problem) } : {}) };
}
