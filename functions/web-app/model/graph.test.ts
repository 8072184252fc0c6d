import { expect, test } from 'vitest';
import { directEdges, groupByDepth, nearestLines } from './graph.ts';

const chain = Array.from({ length: 1000 }, (_, at) => ({ line: `l${at}`, needs: [`l${at - 1}`] }));

test('a large graph is cut down to the neighbors of the selected line', () => {
  expect(nearestLines(chain, 'l500', 3).map(({ line }) => line)).toEqual(['l499', 'l500', 'l501']);
  expect(nearestLines([...chain, { line: 'alone', needs: [] }], 'alone', 2).map(({ line }) => line)).toEqual([
    'l0',
    'alone',
  ]);
});

test('implied edges and edges to hidden lines are not drawn', () => {
  expect(directEdges([...chain.slice(0, 3), { line: 'last', needs: ['l0', 'l2'] }]).map(String)).toEqual([
    'l0,l1',
    'l1,l2',
    'l2,last',
  ]);
});

test('a line is grouped after its deepest dependency, in whatever order lines are given', () => {
  const lines = [{ line: 'last', needs: ['l0', 'l1'] }, ...chain.slice(0, 3), { line: 'alone', needs: [] }];
  expect(groupByDepth(lines).map((group) => group.map(({ line }) => line).join())).toEqual([
    'l0,alone',
    'l1',
    'last,l2',
  ]);
  expect(groupByDepth(chain.toReversed())).toEqual(chain.map((line) => [line]));
});
