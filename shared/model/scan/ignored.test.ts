import { expect, it } from 'vitest';
import { attributesOf } from '../../drift/readers/parsing/disclose.ts';
import { rulesWithResources, unmatchedResourceNames, withoutIgnored } from './ignored.ts';

const drifted = (address: string, ...paths: string[]) =>
  ({ address, status: 'drifted', attributes: paths.map((path) => ({ path })) }) as const;

it.each([
  ['aws_x.y', 'aws_x.y["a"]', true],
  ['aws_x.y', 'aws_x.y[0]', true],
  ['net/aws_x.y', 'aws_x.y["a/b.c"]', true],
  ['module.m.aws_x.y', 'module.m["a"].aws_x.y[0]', true],
  ['module.m["a"].aws_x.y', 'module.m["a"].aws_x.y[0]', true],
  ['module.m.aws_x.y[0]', 'module.m["a"].aws_x.y[0]', true],
  ['module.m["b"].aws_x.y', 'module.m["a"].aws_x.y[0]', false],
  ['aws_x.y[1]', 'aws_x.y[0]', false],
  ['aws_x.y', 'aws_x.yz[0]', false],
  ['aws_x.y', 'module.m.aws_x.y', false],
  ['other/aws_x.y', 'aws_x.y', false],
])('the rule for %s covers %s, and is not said to match nothing: %s', (resource, address, expected) => {
  const rules = [{ resource, reason: 'r' }];
  expect(withoutIgnored(drifted(address, 'n'), 'net', rules).record.status).toBe(expected ? 'in-sync' : 'drifted');
  const scanned = { looked: 'yes', resources: [], stack: { records: [{ address, status: 'in-sync' }] } } as const;
  expect(unmatchedResourceNames([rulesWithResources(rules, scanned, 'net')])).toEqual(expected ? [] : [resource]);
});

it.each([
  ['tags.a', ['tags.b', 'tags_all.b']],
  ['tags["a"]', ['tags.b', 'tags_all.b']],
  ['tags_all.a', ['tags.b', 'tags_all.b']],
  ['tags', []],
  ['tags_all', ['tags.a', 'tags.b']],
])('the rule for %s leaves %j', (path, left) => {
  const found = drifted('aws_x.y', 'tags.a', 'tags.b', 'tags_all.a', 'tags_all.b');
  const { record } = withoutIgnored(found, 'net', [{ path, reason: 'r' }]);
  expect((record.attributes ?? []).map((one) => one.path)).toEqual(left);
});

it.each([
  [null, { a: '1' }],
  [undefined, { a: '1' }],
  [{ a: '1' }, null],
])('the rule for a tag covers the change from %j to %j', (before, after) => {
  const edits = ['tags', 'tagsAll'].map((name) => ({ segments: [name], before, after }));
  const found = { ...drifted('urn'), attributes: attributesOf(edits, 't', { show: [], listsKeys: true }) };
  expect(withoutIgnored(found, 'net', [{ path: 'tags.a', reason: 'r' }]).record.status).toBe('in-sync');
});

it('only a rule for the whole resource covers its deletion, or an edit without a path', () => {
  const statusOf = (status: 'missing' | 'drifted', rule: object) =>
    withoutIgnored({ address: 'aws_x.y', status }, 'net', [{ ...rule, reason: 'r' }]).record.status;
  const [whole, partly] = [{ resource: 'aws_x.y' }, { path: 'tags' }];
  expect([statusOf('missing', whole), statusOf('drifted', whole)]).toEqual(['not-observed', 'in-sync']);
  expect([statusOf('missing', partly), statusOf('drifted', partly)]).toEqual(['missing', 'drifted']);
});
