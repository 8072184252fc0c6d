import { expect, test } from 'vitest';
import { survivors, variants } from '../model/variants.ts';
import { dearer } from './dearer.ts';
import { listPoints } from './edits.ts';
import { gateMutants } from './gate-mutants.ts';
import { mutants } from './mutants.ts';
import { mutate } from './mutate.ts';
import { points } from './points.ts';
import { further } from './protocol/further.ts';
import { protocolMutants } from './protocol/protocol.ts';
import { parse } from './syntax.ts';
import { weaveMutants } from './weave-mutants.ts';

const allMutants = [...protocolMutants, ...further, ...gateMutants, ...weaveMutants, ...dearer, ...mutants, ...variants, ...survivors];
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

test.each([...new Map(allMutants.map((mutant) => [JSON.stringify(mutant.edits), mutant])).values()])('$name: produces valid syntax', ({ edits }) => {
  expect(() => [...mutate(edits).values()].map(parse)).not.toThrow();
});
