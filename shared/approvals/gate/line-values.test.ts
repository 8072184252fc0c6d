import { expect, test } from 'vitest';
import type { ActiveLine } from '../../model/config/plan.ts';
import { removedFrom, valuesIn } from './line-values.ts';

const lines = (variables: object) =>
  [
    { id: 'net', adapter: 'terraform', op: 'root', provider: {}, params: { path: 'infra', variables } },
  ] as unknown as ActiveLine[];

function changed(before: object, after: object) {
  const known = valuesIn(lines(before));
  return [...valuesIn(lines(after)).filter((one) => !known.includes(one)), ...removedFrom(lines(before), lines(after))];
}

const ports = (...all: number[]) => ({ rules: all.map((port) => ({ port })) });
const group = (...cidrs: string[]) => ({
  ingress: [
    { port: 22, cidrs },
    { port: 443, cidrs: ['bad'] },
  ],
});
const ingress = (...cidrs: string[]) => ({ ingress: [{ port: 22, cidrs }] });

test.each([
  ['in quotes', [{ a: 1 }, { a: 0 }], [{ a: 2 }, { a: '0' }], true],
  ['as another value', [{ a: 1 }, { a: 0 }], [{ a: 2 }, { a: 3 }], false],
  ['later in its list', [{ a: ['x'] }, { a: ['x', 'bad'] }], [{ a: ['x', 'y'] }, { a: ['x', 'y', 'bad'] }], true],
  ['in a nested list', [ingress('x'), ingress('x', 'bad')], [ingress('x', 'y'), ingress('x', 'y', 'bad')], true],
  ['as another item', [ingress('x'), ingress('x', 'bad')], [ingress('x', 'y'), ingress('x', 'y', 'z')], false],
  ['as the removal of a member', [{ a: 1, guard: 1 }, { a: 1 }], [{ a: 2, guard: 2 }, { a: 2 }], true],
  ['as the removal of an item', [ingress('x', 'y'), ingress('x')], [ingress('z', 'y'), ingress('z')], true],
  ['as the removal of another member', [{ a: 1, guard: 1 }, { a: 1 }], [{ a: 1, guard: 1 }, { guard: 1 }], false],
  ['as the removal of a map from a list', [ports(22, 443), ports(22)], [ports(22, 443, 80), ports(22, 80)], true],
  ['beside an item that has it', [group('x'), group('x', 'bad')], [group('x', 'y'), group('x', 'y', 'bad')], true],
] as const)('a rejected change that returns %s', (_how, rejected, later, isRefused) => {
  const refused = changed(rejected[0], rejected[1]);
  expect(changed(later[0], later[1]).some((one) => refused.includes(one))).toBe(isRefused);
});
