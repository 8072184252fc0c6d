import type { z } from 'zod';
import type { Outcome, ScenarioFixture } from './fixture.ts';
import type { Step } from './options.ts';

/** A kind of scenario step: its input schema and implementation. */
export interface Move {
  readonly input: z.ZodType;
  perform(fixture: ScenarioFixture, input: never, step: Step): Promise<Outcome>;
}

/** Infers the implementation's input type from the schema. */
export const move = <Schema extends z.ZodType>(
  input: Schema,
  perform: (fixture: ScenarioFixture, input: z.output<Schema>, step: Step) => Promise<Outcome>,
): Move => ({
  input,
  perform,
});
