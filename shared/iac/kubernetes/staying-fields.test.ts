import { expect, test } from 'vitest';
import { compareObject } from './compare-object.ts';
import { stayingFields } from './staying-fields.ts';

const configMap = (data: Record<string, string>, owners: Record<string, string[]> = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: {
    name: 'shop',
    managedFields: Object.entries(owners).map(([manager, keys]) => ({
      manager,
      operation: manager === 'helm' ? 'Apply' : 'Update',
      fieldsV1: { 'f:data': Object.fromEntries(keys.map((key) => [`f:${key}`, {}])) },
    })),
  },
  data,
});

test.each([
  [{ keep: '1', old: '2' }, ['data.old']],
  [{ keep: '1' }, []],
])('a dropped key is named if the dry run returns %j', (returned, paths) => {
  const [before, owners] = [
    { keep: '1', old: '2' },
    { helm: ['keep', 'old'], 'kubectl-create': ['keep', 'old'] },
  ];
  const declared = { previous: configMap(before), desired: configMap({ keep: '1' }) };
  const seen = { live: configMap(before, owners), validated: configMap(returned, owners) };
  const facts = { address: 'ConfigMap/shop', kind: 'ConfigMap', isOwn: true, ...declared, ...seen };
  expect(stayingFields(compareObject(facts, 'helm'))).toEqual(paths);
});
