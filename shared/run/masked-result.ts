import { maskProblem } from '../engine/line-call.ts';
import { maskedScan } from '../scans/masked.ts';
import type { LineResult } from './items.ts';
import type { World } from './world.ts';

/**
 * Masks a result except for its outputs, effects and object keys. Effects hold only names and fingerprints and are compared exactly, so a
 * secret that happens to be `create` must not alter them.
 */
export function maskedResult(world: World, { outputs, problem, effects, seen, scanned, stack, ...rest }: LineResult): LineResult {
  const named = {
    ...(effects ? { effects } : {}),
    ...(seen ? { seen } : {}),
    ...(scanned ? { scanned: maskedScan(world, scanned) } : {}),
    ...(stack ? { stack } : {}),
  };
  return { ...world.redactor.maskJson(rest), outputs, ...named, ...(problem ? { problem: maskProblem(world, problem) } : {}) };
}
