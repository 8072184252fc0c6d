import { expect, it } from 'vitest';
import type { JsonMap } from '../../../json/json-value.ts';
import { compareObject } from '../compare-object.ts';
import type { KubeObject } from '../object.ts';
import { whyOverwritten } from './overwritten.ts';

const declared = (template: JsonMap, replicas = 1): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: { replicas, template },
});

/** @param owners the manager of each field of the template. */
function stored(object: KubeObject, owners: Record<string, string>, metadata: JsonMap = {}): KubeObject {
  const managedFields = Object.entries(owners).map(([field, manager]) => ({
    manager,
    operation: manager === 'us' ? 'Apply' : 'Update',
    fieldsV1: { 'f:spec': { 'f:template': { [`f:${field}`]: {} } } },
  }));
  return { ...object, metadata: { ...object.metadata, uid: 'first', generation: 3, managedFields, ...metadata } };
}

const [a, b] = [declared({ app: 'web', image: 'a', debug: 'on' }), declared({ app: 'web', image: 'b' })];
const withImage = (image: string, manager: string): KubeObject =>
  stored(declared({ app: 'web', image }), { app: 'us', image: manager });
const ours = { app: 'us', image: 'us' };

function why(desired: KubeObject, live: KubeObject | undefined): string | undefined {
  const former = stored(a, { ...ours, debug: 'us' }, { generation: 1 });
  const facts = { address: 'web', kind: 'Deployment', desired, previous: a, live: former, isOwn: true };
  return whyOverwritten({ ...compareObject(facts, 'us'), desired }, { live, uid: 'first' }, 'us');
}

it.each([
  ['untouched', stored(b, ours), undefined],
  ['scaled', stored(declared({ app: 'web', image: 'b' }, 5), ours), undefined],
  ['restarted', stored(declared({ app: 'web', image: 'b', at: 'now' }), { ...ours, at: 'kubectl-rollout' }), undefined],
  ['rewritten by a webhook', withImage('mirror/b', 'us'), undefined],
  ['adjusted by a controller', withImage('b@sha256', 'pinner'), undefined],
  ['reverted by a controller', withImage('a', 'argocd-controller'), 'it was rolled back'],
  ['edited by hand', withImage('c', 'kubectl-set'), 'a declared field was changed'],
  ['created again', stored(b, ours, { uid: 'second' }), 'it was replaced'],
  ['written only by others', stored(b, { image: 'kubectl-create' }), 'it was replaced'],
  ['deleted', undefined, 'it was deleted'],
])('judges an object that was %s after the apply', (_, live, expected) => {
  expect(why(b, live)).toBe(expected);
});

it('finds a rollback that only brings back a dropped field', () => {
  expect(why(declared({ app: 'web', image: 'a' }), stored(a, { ...ours, debug: 'kubectl' }))).toBe(
    'it was rolled back',
  );
});
