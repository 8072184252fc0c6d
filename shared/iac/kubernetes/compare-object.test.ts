import { describe, expect, it } from 'vitest';
import { formatAttributePath } from '../../json/attribute-path.ts';
import { ExactNumber, type Json, type JsonMap } from '../../json/json-value.ts';
import { compareObject, type ObjectFacts } from './compare-object.ts';
import { withoutDelegatedFields } from './delegated-fields.ts';
import { isEquivalent } from './merge.ts';
import { addressOf, type KubeObject } from './object.ts';

const widget = (spec: Json, owners: Readonly<Record<string, JsonMap>> = {}): KubeObject => {
  const managedFields = Object.entries(owners).map(([manager, fields]) => ({
    manager,
    operation: manager === 'ours' ? 'Apply' : 'Update',
    fieldsV1: { 'f:spec': fields },
  }));
  return { apiVersion: 'a.test/v1', kind: 'Widget', metadata: { name: 'w', managedFields }, spec };
};

function compare(facts: Partial<ObjectFacts>): { changed: string[]; edits: string[] } {
  const declared = { previous: facts.desired, ...facts };
  const { changed, edits } = compareObject({ address: 'w', kind: 'Widget', isOwn: true, ...declared }, 'ours');
  const paths = (found: typeof changed): string[] => found.map(({ segments }) => formatAttributePath(segments));
  return { changed: paths(changed), edits: paths(edits) };
}

describe('a comparison without a dry run', () => {
  const none = { changed: [], edits: [] };
  const image = { 'f:image': {} };
  const desired = widget({ image: 'shop' });

  it('accepts what a mutating webhook made of a field that is still ours', () => {
    expect(compare({ desired, live: widget({ image: 'mirror/shop' }, { ours: image }) })).toEqual(none);
  });

  it('sees an edit under our own manager’s name if someone else used it', () => {
    const live = widget({ image: 'manual' }, { ours: image });
    expect(compare({ desired, live, sharesManager: true }).edits).toEqual(['spec.image']);
  });

  it('sees no edit in what an interrupted apply of ours wrote', () => {
    const live = widget({ image: 'shop:2' }, { ours: image });
    expect(compare({ previous: desired, desired: widget({ image: 'shop:3' }), live })).toEqual({
      changed: ['spec.image'],
      edits: [],
    });
  });

  it.each([
    ['another value', { image: 'shop:2' }, { changed: ['spec.image'], edits: ['spec.image'] }],
    ['the edited value, which is applied to own it again', { image: 'hotfix' }, { changed: ['spec.image'], edits: [] }],
    ['nothing about the field', {}, none],
  ])('of an edited field with a manifest that now has %s', (_, spec, expected) => {
    const live = widget({ image: 'hotfix' }, { ours: {}, 'kubectl-edit': image });
    expect(compare({ previous: desired, desired: widget(spec), live })).toEqual(expected);
  });

  it('sees an addition inside a custom resource’s list, which is one field', () => {
    const live = widget({ rules: [{ allow: 'a', except: 'b' }] }, { ours: {}, 'kubectl-edit': { 'f:rules': {} } });
    expect(compare({ desired: widget({ rules: [{ allow: 'a' }] }), live }).edits).toEqual(['spec.rules[0].except']);
  });

  it('ignores the live order of a keyed list, but not a new declared order', () => {
    const items = (...names: string[]): Json => ({ env: names.map((name) => ({ name })) });
    const own = { 'f:name': {} };
    const live = widget(items('b', 'a'), { ours: { 'f:env': { 'k:{"name":"a"}': own, 'k:{"name":"b"}': own } } });
    expect(compare({ desired: widget(items('a', 'b')), live })).toEqual(none);
    expect(compare({ previous: widget(items('b', 'a')), desired: widget(items('a', 'b')), live }).changed).toEqual([
      'spec.env[0].name',
      'spec.env[1].name',
    ]);
  });
});

describe('a quantity', () => {
  it.each([
    [0.5, '500m', true],
    ['1.5Gi', '1536Mi', true],
    ['1e3', '1k', true],
    [2, '2', true],
    ['1G', '1Gi', false],
    ['1m', '1M', false],
    ['', '0', false],
  ])('%j equals %j: %s', (declared, live, isEqual) => {
    expect(isEquivalent(declared, live, ['resources', 'limits', 'cpu'])).toBe(isEqual);
  });

  it('is only text in a ConfigMap, even under a key that usually holds quantities', () => {
    expect(isEquivalent('1000m', '1', ['data', 'limits'])).toBe(false);
  });
});

describe('a field that a controller fills in', () => {
  const hook = (caBundle?: string): JsonMap => ({ webhooks: [{ clientConfig: caBundle ? { caBundle } : {} }] });

  it.each([
    ['ClusterRole', { aggregationRule: {}, rules: [] }, { aggregationRule: {} }],
    ['ClusterRole', { rules: [] }, { rules: [] }],
    ['ValidatingWebhookConfiguration', hook('Cg=='), hook()],
    ['ValidatingWebhookConfiguration', hook('Y2VydA=='), hook('Y2VydA==')],
  ])('of a %s with %j leaves %j to apply', (kind, declared, expected) => {
    const ref = { apiVersion: 'a.test/v1', kind, metadata: { name: 'a' } };
    const objects = [{ ...declared, ...ref }];
    const live = new Map([[addressOf(ref), ref]]);
    const { desired } = withoutDelegatedFields({ desired: objects, previous: objects }, live, new Map());
    expect([...desired.values()]).toEqual([{ ...expected, ...ref }]);
  });
});

it('takes a large integer for the float that the server makes of it', () => {
  const bound = new ExactNumber('9223372036854775807');
  expect([2 ** 63, 2 ** 62].map((live) => isEquivalent(bound, live, ['maximum']))).toEqual([true, false]);
});
