import { maskProblem } from '../engine/line-call.ts';
import { maskScan } from '../scans/masked.ts';
import type { LineResult } from './items.ts';
import type { WorkerPorts } from './world.ts';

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
