import { expect, test } from 'vitest';
import { survivors, variants } from '../simulation/model/variants.ts';
import { findTaggedFiles } from '../tags.ts';
import { budgetMutants } from './budget-mutants.ts';
import { dashboardMutants } from './dashboard-mutants.ts';
import { demoMutants } from './demo-mutants.ts';
import { listPoints } from './edits.ts';
import { gateMutants } from './gate-mutants.ts';
import { guardMutants } from './guard-mutants.ts';
import { mutate } from './mutate.ts';
import { points } from './points.ts';
import { protocolMutants } from './protocol/protocol.ts';
import { parse } from './syntax.ts';

const allMutants = [
  ...protocolMutants,
  ...gateMutants,
  ...dashboardMutants,
  ...budgetMutants,
  ...demoMutants,
  ...guardMutants,
  ...variants,
  ...survivors,
];
const used = new Set(allMutants.flatMap(({ edits }) => edits.flatMap(listPoints)));
const marked = points.map(({ id }) => id);

test('no marker is missing', () => {
  expect([...used].filter((id) => !marked.includes(id))).toEqual([]);
});

test('no marker is duplicated', () => {
  expect(points.filter(({ id }) => marked.indexOf(id) !== marked.lastIndexOf(id))).toEqual([]);
});

test('no marker is unused', () => {
  expect(points.filter(({ id }) => !used.has(id))).toEqual([]);
});

test.each([...new Map(allMutants.map((mutant) => [JSON.stringify(mutant.edits), mutant])).values()])(
  '$name: produces valid syntax',
  ({ edits }) => {
    expect(() => [...mutate(edits).values()].map(parse)).not.toThrow();
  },
);

test('each gate mutant cites exactly one tagged test', () => {
  expect(gateMutants.map((mutant) => mutant.test).filter((tag) => findTaggedFiles(tag).length !== 1)).toEqual([]);
});

test('names are unique within each runner', () => {
  for (const mutants of [
    protocolMutants,
    gateMutants,
    [...dashboardMutants, ...budgetMutants, ...demoMutants, ...guardMutants],
  ]) {
    expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
  }
});
