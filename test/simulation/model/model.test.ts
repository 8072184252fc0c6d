import { beforeAll, expect, test } from 'vitest';
import { runScript } from '../../support/run-script.ts';
import type { Explored } from './explore.ts';
import { settings } from './settings.ts';
import { formatTrace } from './trace.ts';

const fewest = 50_000;

/** Up to how many moves each setting tries every order within its limit of states. `whole`: until no move is left. */
const depths: Readonly<Record<string, number | 'whole'>> = {
  'a rule allows updates': 'whole',
  'a rule denies creations': 5,
  'Conftest denies creations': 'whole',
  'a rule names its reviewer': 5,
  'live state changes': 10,
  'a newer commit comes': 6,
  'the same commit comes again': 7,
  'time passes': 3,
  'messages come twice': 5,
  'two have to approve': 5,
  'every line is rechecked': 9,
  'a run is cancelled': 13,
  'a window closes and opens': 5,
  'a window closes during a recheck': 'whole',
  'production is frozen': 8,
  'production is frozen while every line is rechecked': 6,
  'a run waits for a deployment': 7,
  'a run waits while live state changes': 4,
  'a run waits long': 4,
  'a run that waits meets deaths and a cancel': 3,
  'lines stand side by side': 12,
  'steps die': 2,
  'steps of a recheck die': 2,
  'lines die': 3,
  'a crash during a cancel': 3,
  'steps stall': 2,
  'lines stall': 8,
};

let seen: { readonly worlds: number; readonly seconds: number; readonly explored: readonly Explored[] };

beforeAll(async () => {
  seen = await runScript('test/simulation/model/run-settings.ts');
});

test.each(settings.map(({ name }) => name))(
  '%s: no unapproved writes and no lost decisions (I7, I9, I11, I12, P2, P7)',
  (name) => {
    const explored = seen.explored.find(({ setting }) => setting === name);
    expect(explored?.states).toBeGreaterThan(0);
    expect(explored?.found.map(formatTrace)).toEqual([]);
  },
);

test.each(settings.map(({ name }) => [name, depths[name]] as const))(
  '%s: is searched to the depth %s',
  (name, least) => {
    const { depth, whole } = seen.explored.find(({ setting }) => setting === name) ?? {};
    if (least === 'whole') expect(whole).toBe(true);
    else expect(depth).toBeGreaterThanOrEqual(Number(least));
  },
);

test(`covers at least ${fewest} states, with many actors`, () => {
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
  expect(new Set(explored.flatMap(({ actors }) => actors)).size).toBeGreaterThanOrEqual(4);
});
