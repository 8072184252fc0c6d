import { describe, expect, test } from 'vitest';
import { compareChanges } from '../../../iac/values/compare-changes.ts';
import type { StackAction, StackPlan } from '../../../model/iac/tool-work.ts';
import { approvedChanges, stackChanges, stackEffects } from './effects.ts';

const identity = { adapter: 'terraform', account: { repository: '1' }, key: 'infra' };

function planOf(actions: readonly StackAction[], previousAddress?: string): StackPlan {
  const change = {
    address: 'thing.a',
    type: 'thing',
    actions,
    paths: ['p'],
    ...(previousAddress === undefined ? {} : { previousAddress }),
  };
  return { changes: [change], drift: [], outputs: {}, version: '1.11.4' };
}

const combinations = [
  'create',
  'update',
  'delete',
  'forget',
  'delete,create',
  'create,delete',
  'create,forget',
  'forget,create',
  'none',
];
const lists = [
  ...combinations,
  'import',
  ...combinations.slice(1).map((one) => `import,${one}`),
  'read,delete',
  'delete,read',
  'import,delete',
];
const everyList = [...new Set(lists.filter((one) => one !== 'import,none'))].map(
  (one) => [one.split(',') as StackAction[]] as const,
);

describe('stack effects describe the whole change', () => {
  test.each(everyList)('%j survives a round trip through its effect', (actions) => {
    for (const previous of [undefined, 'thing.old']) {
      if (actions[0] === 'none' && previous === undefined) continue;
      const plan = planOf(actions, previous);
      const back = approvedChanges(identity.key, stackEffects(identity, plan).effects);
      expect(compareChanges(back, plan.changes)).toEqual({ actions: [], values: [] });
    }
  });

  test('a move never hides a deletion', () => {
    const [change] = stackChanges(identity.key, planOf(['delete'], 'thing.old'));
    expect([change?.kind, change?.as, change?.label]).toEqual(['delete', undefined, 'thing.a (was thing.old)']);
  });

  test('forget and delete are distinct', () => {
    const [approved, fresh] = [planOf(['create', 'forget']), planOf(['create', 'delete'])];
    const back = approvedChanges(identity.key, stackEffects(identity, approved).effects);
    expect(compareChanges(back, fresh.changes).actions).toEqual(['thing.a']);
  });

  test.each([[['read', 'delete']], [['import', 'delete']], [['delete', 'import']]] as const)(
    'a replacement never hides its deletion: %j',
    (actions) => {
      const plan = planOf(actions);
      expect(stackEffects(identity, plan).effects).toContainEqual(
        expect.objectContaining({ action: 'replace', does: actions }),
      );
      expect(stackChanges(identity.key, plan)).toMatchObject([{ replaces: true }]);
    },
  );
});
