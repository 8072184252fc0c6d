import type { PlanLines } from '../engine/plan-file/plan-lines.ts';
import { lineTraitsOf } from '../model/op/line-kind.ts';
import { opOf } from '../runtime/line-call.ts';
import type { Ports } from '../runtime/ports.ts';
import type { PlanInputs } from './find-unreleased.ts';

export const planInputsOf = (
  ports: Pick<Ports, 'registry'>,
  { recipes, lines }: Pick<PlanLines, 'recipes' | 'lines'>,
): PlanInputs => ({
  recipes: recipes !== undefined,
  stacks: lines.some((line) => lineTraitsOf(opOf(ports, line)).runsFiles),
});
