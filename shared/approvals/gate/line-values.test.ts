import { expect, test } from 'vitest';
import type { ActiveLine } from '../../model/config/plan.ts';
import { removalsIn, removedFrom, valuesIn } from './line-values.ts';

const lines = (variables: object, id = 'net', path = 'infra') =>
  [{ id, adapter: 'terraform', op: 'root', provider: {}, params: { path, variables } }] as unknown as ActiveLine[];

const writes = (later: ActiveLine[], refused: string[]) => [
  ...valuesIn(later),
  ...removalsIn(later, new Set(later.map(({ id }) => id)), refused),
];

function refusedBy(before: ActiveLine[], after: ActiveLine[]) {
  const known = valuesIn(before);
  return [...valuesIn(after).filter((one) => !known.includes(one)), ...removedFrom(before, after)];
}

/** Whether a rejected change stops a later one, after a person has approved another in between. */
function isStopped(before: ActiveLine[], rejected: ActiveLine[], approved: ActiveLine[], later: ActiveLine[]) {
  const all = refusedBy(before, rejected);
  const refused = all.filter((one) => !writes(approved, all).includes(one));
  return writes(later, refused).some((one) => refused.includes(one));
}

const list = (...a: unknown[]) => ({ a });
const ports = (...all: number[]) => list(...all.map((port) => ({ port })));
const ingress = (...cidrs: string[]) => list({ port: 22, cidrs });
const group = (...cidrs: string[]) => list({ port: 22, cidrs }, { port: 443, cidrs: ['bad'] });
const described = (note: string, ssh: string[], web: string[]) =>
  list({ port: 22, note, cidrs: ssh }, { port: 443, note, cidrs: web });
const pairs = (...first: string[]) => list(first, ['bad']);
const on = (name: string) => ({ name, value: 'true' });
const image = (tag: string) => list({ name: 'app', tag });

test.each([
  ['in quotes', [{ a: 1 }, { a: 0 }, { a: 2 }, { a: '0' }], true],
  ['as another value', [{ a: 1 }, { a: 0 }, { a: 2 }, { a: 3 }], false],
  ['in a list of one', [{ a: 'x' }, { a: 'bad' }, { a: 'y' }, list('bad')], true],
  ['later in its list', [list('x'), list('x', 'bad'), list('x', 'y'), list('x', 'y', 'bad')], true],
  ['in a nested list', [ingress('x'), ingress('x', 'bad'), ingress('x', 'y'), ingress('x', 'y', 'bad')], true],
  ['as another item', [ingress('x'), ingress('x', 'bad'), ingress('x', 'y'), ingress('x', 'y', 'z')], false],
  ['as another value of an item', [image('v1'), image('v2'), image('v3'), image('v4')], false],
  ['as another variable', [list(), list(on('DEBUG')), list(), list(on('METRICS'))], false],
  [
    'as the same variable',
    [list(), list(on('DEBUG')), list(on('A')), list(on('A'), { ...on('DEBUG'), note: 'x' })],
    true,
  ],
  ['as the removal of a member', [{ a: 1, guard: 1 }, { a: 1 }, { a: 2, guard: 2 }, { a: 2 }], true],
  ['as a member that is null', [{ a: 1, guard: 1 }, { a: 1 }, { a: 2, guard: 2 }, { a: 2, guard: null }], true],
  ['as the removal of an item', [ingress('x', 'y'), ingress('x'), ingress('z', 'y'), ingress('z')], true],
  ['as the removal of another member', [{ a: 1, guard: 1 }, { a: 1 }, { a: 1, guard: 1 }, { guard: 1 }], false],
  ['as the removal of a map from a list', [ports(22, 443), ports(22), ports(22, 443, 80), ports(22, 80)], true],
  ['beside an item that has it', [group('x'), group('x', 'bad'), group('x', 'y'), group('x', 'y', 'bad')], true],
  ['beside a list that has it', [pairs('x'), pairs('x', 'bad'), pairs('x', 'y'), pairs('x', 'y', 'bad')], true],
  [
    'from another item, with a new description',
    [
      described('one', ['x'], ['bad']),
      described('one', ['bad'], ['x']),
      described('two', ['y'], ['bad', 'x']),
      described('three', ['y', 'bad'], ['x']),
    ],
    true,
  ],
] as const)('a rejected change that returns %s', (_how, [before, rejected, approved, later], expected) => {
  expect(isStopped(lines(before), lines(rejected), lines(approved), lines(later))).toBe(expected);
});

test.each([
  ['id', lines({ a: 3 }, 'network'), true],
  ['folder', lines({ a: 3 }, 'net', 'network'), true],
  ['id, and an heir to the old one', [...lines({ a: 3 }, 'network'), ...lines({ guard: 1 }, 'net', 'dns')], true],
  ['id and folder', lines({ a: 3 }, 'network', 'network'), false],
])('a rejected removal in a line with another %s', (_what, later, expected) => {
  expect(isStopped(lines({ a: 1, guard: 1 }), lines({ a: 1 }), lines({ a: 2, guard: 1 }), later)).toBe(expected);
});

test('a rejected removal does not concern another line in the same place', () => {
  const withSibling = (own: object, flag: number) => [...lines(own), ...lines({ flag }, 'flags')];
  const [before, rejected] = [withSibling({ a: 1, guard: 1 }, 1), withSibling({ a: 1 }, 1)];
  expect(isStopped(before, rejected, [], withSibling({ a: 1, guard: 1 }, 2))).toBe(false);
});

test('a removal is refused if its commit also renames the line', () => {
  const guarded = lines({ a: 1, guard: 1 });
  expect(isStopped(guarded, lines({ a: 1 }, 'network'), guarded, lines({ a: 2 }))).toBe(true);
});
