import { expect, test } from 'vitest';
import { stackEffects } from '../../engine/stacks/changes/effects.ts';
import type { PlannedLine } from '../../model/approval/plan-document.ts';
import type { StackAction } from '../../model/iac/tool-work.ts';
import { writtenValues } from './refused-values.ts';

const identity = { adapter: 'terraform', account: { repository: '1' }, key: 'infra' };

function valuesOf(address: string, ...actions: StackAction[]) {
  const changes = [{ address, type: 'thing', actions, paths: [] }];
  const { effects } = stackEffects(identity, { changes, drift: [], outputs: {}, version: '1.11.4' });
  return [...writtenValues([{ effects } as PlannedLine])];
}

test.each([
  ['thing.a[0]', ['delete'], true],
  ['thing.a["eu"]', ['delete'], true],
  ['thing.a', ['delete', 'create'], true],
  ['thing.a', ['update'], false],
  ['thing.b', ['delete'], false],
] as const)('a rejected deletion of thing.a covers %s %j: %s', (address, actions, isCovered) => {
  const refused = valuesOf('thing.a', 'delete');
  expect(valuesOf(address, ...actions).some((one) => refused.includes(one))).toBe(isCovered);
});

test('a stack’s resource is recognized by its value after it has moved', () => {
  const valuesAt = (address: string, mac: string) => {
    const changes = [{ address, type: 'thing', actions: ['update'] as const, paths: [], after: { key: 'k', mac } }];
    const { effects } = stackEffects(identity, { changes, drift: [], outputs: {}, version: '1.11.4' });
    return [...writtenValues([{ effects } as PlannedLine])];
  };
  const isRefused = (mac: string) =>
    valuesAt('module.m.thing.a', mac).some((one) => valuesAt('thing.a', 'bad').includes(one));
  expect([isRefused('bad'), isRefused('good')]).toEqual([true, false]);
});

test('approving the deletion of one instance does not answer the rejection of another', () => {
  expect(valuesOf('thing.a[1]', 'delete')).not.toEqual(expect.arrayContaining(valuesOf('thing.a[0]', 'delete')));
});
