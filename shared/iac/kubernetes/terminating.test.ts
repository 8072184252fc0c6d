import { expect, it } from 'vitest';
import { addressOf, byAddress, type KubeObject } from './object.ts';
import { terminatingObjects } from './terminating.ts';

const map = (name: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'shop' },
});
const home: KubeObject = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };
const deleted = (one: KubeObject): KubeObject => ({
  ...one,
  metadata: { ...one.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' },
});

it.each([
  ['nothing among healthy objects', [home, map('a'), map('b')], []],
  ['a declared object, and no other', [home, deleted(map('a')), map('b'), deleted(map('c'))], ['ConfigMap/shop/a']],
  ['a namespace with what is still in it', [deleted(home), map('b')], ['ConfigMap/shop/b', 'Namespace/shop']],
  ['an object whose namespace cannot be read', [deleted(map('a'))], ['ConfigMap/shop/a']],
])('finds terminating objects: %s', (_, live, expected) => {
  expect(terminatingObjects([map('a'), map('b')], byAddress(live)).map(addressOf)).toEqual(expected);
});
