import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../object.ts';
import { clusterParams } from '../tools/cluster-params.ts';
import { leftPaths, withLeftFields } from './controller-fields.ts';
import { type ClaimRequest, claimFields, stayingFields } from './field-claim.ts';
import { fieldsIn, fieldTree } from './field-set.ts';

/** @param managers each one's fields, as `a.b`. */
function thing(content: object, managers: Record<string, string[]> = {}): KubeObject {
  const managedFields = Object.entries(managers).map(([manager, paths]) => ({
    manager,
    operation: manager.startsWith('kubectl-') ? 'Update' : 'Apply',
    fieldsV1: fieldTree(paths.map((path) => path.split('.').map((step) => (step.includes(':') ? step : `f:${step}`)))),
  }));
  return { apiVersion: 'v1', kind: 'Thing', metadata: { name: 'one', managedFields }, ...content };
}

const claim = (live: KubeObject, request: Partial<ClaimRequest>) =>
  claimFields(live, {
    desired: thing({}),
    previous: undefined,
    manager: 'us',
    takeover: 'whole',
    left: [],
    ...request,
  });

describe('a claim', () => {
  it('writes a field set as the server does', () => {
    const tree = { 'f:spec': { 'f:ports': { '.': {}, 'k:{"port":80}': { '.': {}, 'f:name': {} } }, 'f:type': {} } };
    expect(fieldTree(fieldsIn(tree))).toEqual(tree);
  });

  it.each([
    'argocd-controller',
    'kustomize-controller',
    'helm',
    'kubectl',
    'kubectl-client-side-apply',
    'lockkeeper-old',
  ])('removes what only %s has set', (tool) => {
    const live = thing(
      { spec: { old: 1, both: 1, typed: 1, replicas: 3, left: 1 } },
      {
        [tool]: ['spec.old', 'spec.both', 'spec.replicas', 'spec.left'],
        operator: ['spec.both'],
        'kubectl-edit': ['spec.typed'],
      },
    );
    const { result, from } = claim(live, { left: [['spec', 'left']] }) ?? {};
    expect([result?.spec, from]).toEqual([{ both: 1, typed: 1, replicas: 3, left: 1 }, [tool]]);
    expect(claim(live, { takeover: 'none' })).toBeUndefined();
  });

  it('is not made twice', () => {
    const live = thing({ spec: { old: 1 } }, { helm: ['spec.old'] });
    const managedFields = claim(live, {})?.managedFields ?? [];
    expect(managedFields).toMatchObject([{ manager: 'us', fieldsV1: { 'f:spec': { 'f:old': {} } } }]);
    expect(claim({ ...live, metadata: { name: 'one', managedFields } }, {})).toBeUndefined();
  });

  it('removes a dropped field with its defaults from an object that was adopted earlier', () => {
    const live = thing(
      { spec: { probe: { path: '/', period: 10 }, theirs: 1, held: 1 } },
      {
        us: ['spec.probe.path', 'spec.held'],
        'kubectl-client-side-apply': ['spec.probe', 'spec.probe.path', 'spec.probe.period', 'spec.theirs'],
        operator: ['spec.held'],
      },
    );
    const declared = { previous: thing({ spec: { probe: { path: '/' }, held: 1 } }), desired: thing({ spec: {} }) };
    expect(claim(live, { ...declared, takeover: 'none' })?.result.spec).toEqual({ theirs: 1, held: 1 });
    const staying = stayingFields({ address: '', kind: '', isOwn: true, live, ...declared }, 'us');
    expect([...staying]).toEqual([['operator', ['spec.held']]]);
  });
});

describe('`controller_fields`', () => {
  const sent = (path: string, desired: object, live: KubeObject, previous = desired) =>
    withLeftFields(
      { desired: thing({ spec: desired }), previous: thing({ spec: previous }), live },
      leftPaths({ 'Thing/o*': [path] }, live),
      'us',
    ).spec;

  it('sends a first value, then the live one, and none once a controller has it', () => {
    const empty = thing({ spec: { b: 1 } }, { us: ['spec.b'] });
    expect(sent('spec.a', { a: 1 }, empty, {})).toEqual({ a: 1 });
    expect(sent('spec.a', { a: 1 }, empty)).toEqual({});
    expect(sent('spec.a', { a: 2 }, thing({ spec: { a: 1 } }, { us: ['spec.a'] }))).toEqual({ a: 1 });
    expect(sent('spec.a', { a: 2 }, thing({ spec: { a: 3 } }, { operator: ['spec.a'] }))).toEqual({});
  });

  it('keeps a field that leaves the files, and only that field', () => {
    const live = thing(
      { spec: { replicas: 3, tls: { key: 1, old: 1 } } },
      { us: ['spec.replicas', 'spec.tls.key', 'spec.tls.old'] },
    );
    expect(sent('spec.replicas', {}, live)).toEqual({ replicas: 3 });
    expect(sent('spec.tls.key', {}, live)).toEqual({ tls: { key: 1 } });
  });

  it('repeats a live value inside a list that is replaced whole', () => {
    const live = thing(
      {
        spec: {
          routes: [
            { name: 'b', weight: 30 },
            { name: 'a', weight: 70 },
          ],
        },
      },
      { operator: ['spec.routes'] },
    );
    expect(
      sent('spec.routes[*].weight', { routes: [{ name: 'a', weight: 100, port: 81 }, { name: 'b' }] }, live),
    ).toEqual({
      routes: [
        { name: 'a', weight: 70, port: 81 },
        { name: 'b', weight: 30 },
      ],
    });
  });

  it.each([
    { tls: ['data'] },
    { 'Secret/': ['data'] },
    ...['', 'kind', 'metadata.name', 'metadata.annotations', 'data['].map((path) => ({ 'Secret/tls': [path] })),
  ])('refuses %j', (setting) => expect(clusterParams.controller_fields.safeParse(setting).success).toBe(false));
});
