import { beforeAll, expect, test } from 'vitest';
import { runScript } from '../../support/run-script.ts';
import type { Explored } from './explore.ts';
import { settings } from './settings.ts';
import { formatTrace } from './trace.ts';

const slowest = 600_000;
const fewest = 50_000;

let seen: { readonly worlds: number; readonly seconds: number; readonly explored: readonly Explored[] };

beforeAll(async () => {
  seen = await runScript('test/simulation/model/run-settings.ts');
}, slowest);

test.each(settings.map(({ name }) => name))(
  '%s: no unapproved writes and no lost decisions (I7, I9, I11, I12, P2, P7)',
  (name) => {
    const explored = seen.explored.find(({ setting }) => setting === name);
    expect(explored?.states).toBeGreaterThan(0);
    expect(explored?.found.map(formatTrace)).toEqual([]);
  },
);

test(`covers at least ${fewest} states, ten moves deep, with many actors`, () => {
  const { worlds, explored, seconds } = seen;
  console.log(
    explored
      .map(
        ({ setting, added, moves, depth, whole }) =>
          `${setting}: ${added} new states, ${moves} moves, depth ${depth}${whole ? ', whole' : ''}`,
      )
      .join('\n'),
  );
  console.log(`${worlds} distinct states in ${seconds.toFixed(0)} s of a processor`);
  expect(worlds).toBeGreaterThanOrEqual(fewest);
  expect(Math.max(...explored.map(({ depth }) => depth))).toBeGreaterThanOrEqual(10);
  expect(new Set(explored.flatMap(({ actors }) => actors)).size).toBeGreaterThanOrEqual(4);
});
