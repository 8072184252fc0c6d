import { expect, test } from 'vitest';
import { things } from '../../../../test/support/ports/example-op.ts';
import { createRegistry } from '../../../adapters/registry.ts';
import { codedError } from '../../../errors/error.ts';
import type { Op } from '../../../model/op/op.ts';
import { declarationOf, mayDeclare } from './declaration.ts';

type Given = Parameters<typeof declarationOf>;

test('a line may declare any resource of its adapter if its keys cannot be computed without an output', () => {
  const diff = () => {
    throw codedError('PARAM_INVALID', 'The prefix must be a URL.');
  };
  const params = { prefix: { from: 'app.url' }, things: { x: '1' } };
  const line = { id: 'a', adapter: 'example', op: 'things', params, provider: {} };
  const mayHold = (op: object, adapter: string) => {
    const declaration = declarationOf({ registry: createRegistry([op as Op]) }, {} as Given[1], line);
    return mayDeclare(declaration, [], { adapter, key: 'thing:other' } as Parameters<typeof mayDeclare>[2]);
  };
  expect(mayHold(things, 'example')).toBe(false);
  expect(mayHold({ ...things, diff }, 'example')).toBe(true);
  expect(mayHold({ ...things, diff }, 'neon')).toBe(false);
});
