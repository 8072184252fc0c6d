import type { z } from 'zod';
import type { Step } from './scenario.ts';
import type { Outcome, Stage } from './stage.ts';

/** A kind of scenario step: its input schema and implementation. */
export interface Move {
  readonly input: z.ZodType;
  perform(stage: Stage, input: never, step: Step): Promise<Outcome>;
}

/** Infers the implementation's input type from the schema. */
export const move = <Schema extends z.ZodType>(input: Schema, perform: (stage: Stage, input: z.output<Schema>, step: Step) => Promise<Outcome>): Move => ({
  input,
  perform,
});
