/** Schema of a scenario file. It is strict, so that a misspelled expectation cannot pass silently. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { z } from 'zod';
import { moves } from './moves.ts';
import { meanwhileOptions, type Scenario, type Step, scenarioOptions, stepOptions } from './options.ts';

const moveShape = Object.fromEntries(Object.entries(moves).map(([name, { input }]) => [name, input.optional()]));

const soloStep = z.strictObject({ ...moveShape, ...stepOptions });
const meanwhile = z.strictObject({ ...meanwhileOptions, do: z.array(soloStep).min(1) });
const stepSchema = z
  .strictObject({ ...moveShape, ...stepOptions, meanwhile: meanwhile.optional() })
  .superRefine((step, context) => {
    const made = movesIn(step);
    if (made.length === 1) return;
    const message = `a step makes exactly one move, not ${made.length}: ${made.join(', ') || Object.keys(moves).join(', ')}`;
    context.addIssue({ code: 'custom', message });
  });

const movesIn = (step: object): string[] =>
  Object.keys(moves).filter((name) => (step as Record<string, unknown>)[name] !== undefined);

export function moveOf(step: Step): { readonly name: string; readonly input: unknown } {
  const [name = ''] = movesIn(step);
  return { name, input: (step as Record<string, unknown>)[name] };
}

export const scenarioSchema = z.strictObject({ ...scenarioOptions, steps: z.array(stepSchema).min(1) });

/** @throws Error with the file name and all validation errors. */
export function readScenario(file: string): Scenario {
  const parsed = scenarioSchema.safeParse(parse(readFileSync(file, 'utf8'), { merge: true }));
  if (parsed.success) return parsed.data;
  throw new Error(`${file}:\n${z.prettifyError(parsed.error)}`);
}
