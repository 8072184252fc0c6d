/** Makes a failing history as small as it can be while it breaks the same rule. */
import type { History } from './model/generate.ts';
import type { Step } from './model/moves.ts';

function simplerSteps(step: Step): Step[] {
  const { deliver, order, ...calm } = step;
  const edits = step.edits ?? [];
  const optional = (['lost', 'trouble', 'via'] as const).filter((key) => key in step);
  return [
    ...optional.map((key) => {
      const { [key]: _left, ...rest } = step;
      return rest;
    }),
    ...(deliver === undefined ? [] : [{ ...calm, ...(order !== undefined && { order }) }]),
    ...(order === undefined ? [] : [{ ...calm, ...(deliver !== undefined && { deliver }) }]),
    ...edits.map((_, index) => ({ ...step, edits: edits.toSpliced(index, 1) })),
  ];
}

function* simplerHistories(history: History): Iterable<History> {
  const { released, gates, steps } = history;
  for (let index = steps.length - 1; index >= 0 && steps.length > 1; index -= 1)
    yield { ...history, steps: steps.toSpliced(index, 1) };
  if (released.length > 1)
    for (const environment of history.gated ? ['production'] : released) yield { ...history, released: [environment] };
  if (released.length > 2) yield { ...history, released: released.toSpliced(1, 1) };
  for (const [name, isOn] of Object.entries(gates ?? {}))
    if (isOn) yield { ...history, gates: { ...gates, [name]: false } };
  for (const [index, step] of steps.entries())
    for (const simpler of simplerSteps(step)) yield { ...history, steps: steps.with(index, simpler) };
}

export async function shrink(history: History, fails: (history: History) => Promise<boolean>): Promise<History> {
  for (const simpler of simplerHistories(history)) if (await fails(simpler)) return shrink(simpler, fails);
  return history;
}
