import { expect, test } from 'vitest';
import { z } from 'zod';
import { parseResponse } from '../../http/parse-response.ts';
import { itemsOf } from './list-item/collection.ts';
import { captureItem } from './list-item/restore.ts';
import type { ItemRecall } from './list-item/spec.ts';
import { toLiveObject } from './resource/find/locate.ts';
import type { ResourceRecall } from './resource/line/recall.ts';
import { isRoundedAt } from './rounded.ts';
import { completeBody, type Update } from './unmanaged/body.ts';
import { echoedMasks } from './unmanaged/masks.ts';

const parsed = (text: string) => (parseResponse(text, z.unknown()) as { value: object }).value;

test.each([
  ['9007199254740993', true],
  ['-0.12345678901234567890', true],
  ['1.00000000000000000001e2', true],
  ['9007199254740991', false],
  ['0.30000000000000004', false],
  ['0.10000000000000001', false],
  ['1.50000000000000000000', false],
])('the number %s is neither sent back nor restored: %s', (text, isRounded) => {
  const live = parsed(`{"rate": ${text}, "tiers": [1, ${text}]}`);
  const refused = echoedMasks(structuredClone(live), live, {}).map(({ pointer }) => pointer);
  expect(refused).toEqual(isRounded ? ['/rate', '/tiers/1'] : []);
  expect(isRoundedAt(live, 'tiers')).toBe(isRounded);
  const entries = itemsOf(live, { shape: 'map' });
  expect(entries.map((entry) => !captureItem({} as ItemRecall, entry))).toEqual([isRounded, isRounded]);
});

test('a long numeric ID is exact, so that no request reaches its neighbour', () => {
  expect(toLiveObject({} as ResourceRecall, parsed('{"id":9007199254740993}')).id).toBe('9007199254740993');
});

test.each([undefined, 'omit', 'send'])(
  'with masked: %s, only a write that keeps a long number leaves it out',
  (masked) => {
    const live = parsed('{"name":"a","quota":9007199254740993}');
    const own = { name: 'b' };
    const update = { section: 'update', settings: { masked }, live, own, managed: ['/name'], declared: ['b'] };
    const body = (method: string) => completeBody({ ...update, endpoint: { method, path: '/a' } } as unknown as Update);
    expect(() => body('PUT')).toThrow('could erase');
    expect(body('PATCH')).toEqual({ own, carried: [] });
  },
);
