import type { z } from 'zod';
import type { SimContext } from '../state/world.ts';

/** A change made outside Lockkeeper: its input schema and effect. */
export interface Edit<Schema extends z.ZodType, Output> {
  readonly input: Schema;
  apply(input: z.output<Schema>, scene: SimContext): Output;
}

export function edit<Schema extends z.ZodType, Output>(
  input: Schema,
  apply: (input: z.output<Schema>, scene: SimContext) => Output,
): Edit<Schema, Output> {
  return { input, apply };
}
