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

const withOnly = (history: History, released: readonly string[]): History => ({
  ...history,
  released,
  steps: history.steps.map((step) =>
    step.environment && !released.includes(step.environment) ? { ...step, environment: 'production' } : step,
  ),
});

function* simplerHistories(history: History): Iterable<History> {
  const { released, gates, steps } = history;
  if (steps.length > 8) yield { ...history, steps: steps.slice(0, -4) };
  for (let index = steps.length - 1; index >= 0 && steps.length > 1; index -= 1)
    yield { ...history, steps: steps.toSpliced(index, 1) };
  if (released.length > 1)
    for (const environment of history.gated ? ['production'] : released) yield withOnly(history, [environment]);
  if (released.length > 2) yield withOnly(history, released.toSpliced(1, 1));
  for (const [name, isOn] of Object.entries(gates ?? {}))
    if (isOn) yield { ...history, gates: { ...gates, [name]: false } };
  for (const [index, step] of steps.entries())
    for (const simpler of simplerSteps(step)) yield { ...history, steps: steps.with(index, simpler) };
}

export async function shrink(history: History, fails: (history: History) => Promise<boolean>): Promise<History> {
  let [smallest, isShrinking] = [history, true];
  // Each pass goes on from where it last succeeded, since what it has tried before rarely works now.
  while (isShrinking) {
    isShrinking = false;
    for (let index = 0, all = [...simplerHistories(smallest)]; index < all.length;) {
      const simpler = all[index] as History;
      if (await fails(simpler)) [smallest, isShrinking, all] = [simpler, true, [...simplerHistories(simpler)]];
      else index += 1;
    }
  }
  return smallest;
}
