import { describe, expect, it } from 'vitest';
import { parseAttributePath } from '../../json/attribute-path.ts';
import type { Json, JsonMap } from '../../json/json-value.ts';
import { setApartTexts } from '../format/set-apart.ts';
import { context } from './reader.fixture.ts';
import type { AttributeUse } from './refresh/refreshed.ts';
import { type PlannedResource, planOf, role } from './refresh.fixture.ts';
import { whyLeftAlone } from './terraform-left-alone.ts';
import { readTerraformPlan } from './terraform-plan.ts';

const constant = (value: unknown) => ({ constant_value: value });
const refers = (...references: string[]) => ({ references });
const variables = { seven: 7, one: 1, zero: 0, none: null, off: false, sizes: { small: 7, large: null }, tags: {} };

function planWith(resource: Partial<PlannedResource>, expressions: object) {
  const plan = JSON.parse(
    JSON.stringify(planOf([{ address: 'thing.a', recorded: { n: 7 }, live: { n: 1 }, ...resource }])),
  );
  plan.configuration.root_module.resources[0].expressions = expressions;
  plan.variables = Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, { value }]));
  return plan;
}

const why = (plan: Json, path = 'n', use: AttributeUse = 'ignores', address = 'thing.a') =>
  whyLeftAlone(plan, () => use)(address, parseAttributePath(path) ?? []);

function scan(plan: Json, use: AttributeUse = 'ignores') {
  const uses = () => use;
  const [record = expect.fail()] = readTerraformPlan(plan, context, {
    uses,
    leftAlone: whyLeftAlone(plan, uses),
  }).records;
  return [record.status, ...(record.attributes ?? []).map(({ path }) => path), ...setApartTexts(record)];
}

describe('an edit from 7 to 1 that the plan keeps', () => {
  it.each<[object | undefined, AttributeUse, string | undefined]>([
    [constant(7), 'ignores', 'ignored'],
    [constant(7), 'unknown', 'ignored'],
    [constant(1), 'ignores', 'adopted'],
    [constant('1'), 'sets', 'adopted'],
    [constant(null), 'ignores', undefined],
    [undefined, 'ignores', undefined],
    [refers('var.seven'), 'ignores', 'ignored'],
    [refers('var.seven'), 'sets', 'ambiguous'],
    [refers('var.one'), 'sets', 'adopted'],
    [refers('var.none'), 'ignores', undefined],
    [refers('var.sizes.small', 'var.sizes'), 'ignores', 'ignored'],
    [refers('var.sizes["large"]', 'var.sizes'), 'ignores', undefined],
    [refers('var.off', 'var.none'), 'ignores', 'ambiguous'],
    [refers('local.n'), 'ignores', 'ignored'],
    [refers('local.n'), 'sets', 'ambiguous'],
    [refers('each.value'), 'unknown', 'ambiguous'],
    [{}, 'ignores', 'ignored'],
  ])('with the expression %j and the use `%s` is %s', (n, use, expected) => {
    expect(why(planWith({}, n ? { n } : {}), 'n', use)).toBe(expected);
  });

  it.each([
    [refers('local.n'), 'ambiguous'],
    [refers('var.off'), 'ambiguous'],
    [refers('var.zero'), 'ignored'],
  ])('from a zero value, which null also leaves, with %j is %s', (n, expected) => {
    expect(why(planWith({ recorded: { n: 0 } }, { n }))).toBe(expected);
  });

  it('is still ignored once the state has recorded it', () => {
    expect(why(planWith({ recorded: { n: 1 } }, { n: constant(7) }))).toBe('ignored');
  });

  it.each([
    [{ n: refers('var.seven') }, 7, 'ignored'],
    [{ n: refers('var.none') }, 7, undefined],
    [{ n: constant(1) }, 7, 'adopted'],
    [{}, 7, 'ignored'],
    [{}, undefined, undefined],
  ])('in a module that is passed %j, with the default %s, is %s', (expressions, fallback, expected) => {
    const plan = planWith({}, { n: refers('var.n') });
    const address = 'module.app["a/b"].thing.a[0]';
    const module = { ...plan.configuration.root_module, variables: { n: { default: fallback } } };
    plan.configuration.root_module = { module_calls: { app: { expressions, module } } };
    for (const row of [...plan.resource_changes, ...plan.resource_drift]) row.address = address;
    expect(why(plan, 'n', 'ignores', address)).toBe(expected);
  });
});

it.each([
  ['reverts it', { after: { n: 7 } }],
  ['does not know its next value', { after: {}, after_unknown: { n: true } }],
  ['replaces the resource', { actions: ['delete', 'create'] }],
])('an edit stays drift if the plan %s', (_name, change) => {
  const plan = planWith({ planned: {} }, { n: constant(7) });
  Object.assign(plan.resource_changes[0].change, change);
  expect(scan(plan)).toEqual(['drifted', 'n']);
});

it('an edit is ignored while the plan updates another attribute, and dropped once the code has it', () => {
  const resource = { recorded: { n: 7, m: 1 }, planned: { m: 2 } };
  expect(scan(planWith(resource, { n: constant(7) }))).toEqual(['in-sync', 'ignored by the configuration: n']);
  expect(scan(planWith(resource, { n: constant(1) }))).toEqual(['in-sync']);
});

it('a reader that is not asked reports the edit', () => {
  expect(readTerraformPlan(planWith({}, { n: constant(7) }), context).records).toMatchObject([{ status: 'drifted' }]);
});

describe('tags', () => {
  const tagged = (tags: Json) => ({ tags, tags_all: tags ?? {} });
  const edited = { recorded: tagged({ a: '1', b: '1' }), live: tagged({ a: '2', b: '2' }) };
  const expressions = { tags: constant({ a: '1', b: '1' }) };

  it('are judged by key, and `tags_all` follows even if its next value is unknown', () => {
    const plan = planWith({ ...edited, planned: tagged({ a: '2', b: '1' }) }, expressions);
    const expected = ['drifted', 'tags.b', 'tags_all.b', 'ignored by the configuration: tags.a, tags_all.a'];
    expect(scan(plan)).toEqual(expected);
    Object.assign(plan.resource_changes[0].change, {
      after: { tags: { a: '2', b: '1' } },
      after_unknown: { tags_all: true },
    });
    expect(scan(plan)).toEqual(expected);
  });

  it('that are added are ignored only if the block sets `tags`', () => {
    const first = { recorded: tagged(null), live: tagged({ a: '1' }) };
    expect(scan(planWith(first, { tags: constant({}) }))[0]).toBe('in-sync');
    expect(scan(planWith(first, { tags: refers('var.tags') }))[0]).toBe('in-sync');
    expect(scan(planWith(first, {}))).toEqual(['drifted', 'tags.a', 'tags_all.a']);
  });

  it('of the provider stay drift if the plan restores them', () => {
    const resource = {
      recorded: { tags: {}, tags_all: { a: '1' } },
      live: { tags_all: {} },
      planned: { tags_all: { a: '1' } },
    };
    expect(scan(planWith(resource, { tags: constant({}) }))).toEqual(['drifted', 'tags_all.a']);
  });
});

describe('nested blocks', () => {
  const blocks = (...sizes: number[]) => ({ scale: sizes.map((size) => ({ size, max: 9 })) });
  const sets = { size: constant(7) };

  it.each<[string, Partial<PlannedResource>, object[] | undefined, string | undefined]>([
    ['that set it', { live: blocks(1) }, [sets], 'ignored'],
    ['whose other argument changes', { live: blocks(1), planned: { scale: [{ size: 1, max: 5 }] } }, [sets], 'ignored'],
    ['that omit it', { live: blocks(1) }, [{ max: constant(9) }], undefined],
    ['that are dynamic', { live: blocks(1) }, undefined, undefined],
    ['with an added one', { live: blocks(1, 7) }, [sets], undefined],
    ['of which one omits it', { live: blocks(1, 7) }, [sets, { max: constant(9) }], undefined],
    ['of which the plan changes one', { live: blocks(1, 2), planned: blocks(1, 7) }, [sets, sets], undefined],
  ])('%s', (_name, resource, scale, expected) => {
    expect(why(planWith({ recorded: blocks(7), ...resource }, scale ? { scale } : {}), 'scale[0].size')).toBe(expected);
  });
});

it('an added policy stays drift, even if the block lists policies', () => {
  const plan = planWith(role(['a'], ['a', 'b']), { inline_policy: constant([{ name: 'a' }]) });
  expect(scan(plan)).toEqual(['drifted', expect.stringMatching(/^inline_policy\["#/)]);
});

it('a parameter’s version follows its ignored value, and is drift by itself', () => {
  const parameter = { address: 'aws_ssm_parameter.a', recorded: { value: 'a', version: 1 } };
  const scanOf = (live: JsonMap) => scan(planWith({ ...parameter, live }, { value: constant('a') }));
  expect(scanOf({ value: 'b', version: 2 })).toEqual([
    'in-sync',
    'ignored by the configuration: value',
    'maintained by the service: version',
  ]);
  expect(scanOf({ version: 2 })).toEqual(['drifted', 'version']);
});
