import { describe, expect, test } from 'vitest';
import { anyGraph } from '../../../drift/format/placement.ts';
import { type PlannedResource, planOf, role } from '../../../drift/readers/refresh.fixture.ts';
import { readTerraformPlan } from '../../../drift/readers/terraform-plan.ts';
import type { JsonMap } from '../../../json/json-value.ts';
import { afterApply, type KnownEdit } from '../../../model/iac/known-edit.ts';
import { changesOfPlan } from '../plan/changes.ts';
import { editsOfPlan, recordedAddress, rowsIn, withExpectedValues } from './edits-of-plan.ts';

const key = { id: 'k', key: Buffer.alloc(32) };
const context = { member: 'app', observedAt: '2026-01-01T00:00:00Z', show: [], graph: anyGraph };

function read(resource: PlannedResource, known: readonly KnownEdit[] = [], adjust = (plan: JsonMap) => plan) {
  const printed = adjust(planOf([resource]));
  const json = withExpectedValues(printed, known);
  const { records } = readTerraformPlan(json, context, { uses: () => 'ignores' });
  const unsaved = new Set(rowsIn(printed, 'resource_drift').map(recordedAddress));
  const edits = editsOfPlan(
    { json, drift: records, unsaved, ambiguous: [] },
    known,
    (_, [name]) => name === 'modified',
  );
  const changes = changesOfPlan(json, { key, show: [] });
  const found = records.flatMap(({ status, attributes = [] }) => [status, ...attributes.map(({ path }) => path)]);
  return { found: found.join(' '), edits, changes, left: afterApply(edits, changes) };
}

const address = 'thing_queue.jobs';

describe('an edit that the state has copied', () => {
  test.each<[string, JsonMap, JsonMap, string]>([
    ['a number', { delay: 0 }, { delay: 9 }, 'delay'],
    ['a new key', { labels: { a: '1' } }, { labels: { a: '1', b: '2' } }, 'labels.b'],
    ['a removed key', { labels: { a: '1', b: '2' } }, { labels: { a: '1' } }, 'labels.b'],
    ['a first key', { labels: null }, { labels: { b: '2' } }, 'labels'],
    ['a value in a block', { retry: [{ times: 1 }] }, { retry: [{ times: 5 }] }, 'retry[0].times'],
    ['an item of a list', { zones: ['a', 'b'] }, { zones: ['a', 'b', 'c'] }, 'zones[2]'],
  ])('is reported as before while it is live, and not once it is undone: %s', (_, original, edited, path) => {
    const first = read({ address, recorded: original, live: edited });
    const copied = read({ address, recorded: edited }, first.left);
    const undone = read({ address, recorded: edited, live: original }, copied.left);
    const saved = read({ address, recorded: original }, undone.left);
    expect([first, copied, undone, saved].map(({ found }) => found)).toEqual([
      `drifted ${path}`,
      `drifted ${path}`,
      'in-sync',
      'in-sync',
    ]);
    expect([copied, undone, saved].map(({ edits }) => edits.map(({ status }) => status).join())).toEqual([
      'open',
      'undone',
      'closed',
    ]);
  });

  test('stays a repair if the state copied it without reverting it', () => {
    const { edits } = read({ address, recorded: { delay: 0 }, live: { delay: 9 }, planned: { delay: 0 } });
    const later = read({ address, recorded: { delay: 9 }, planned: { delay: 0 } }, edits);
    expect(later).toMatchObject({ found: 'drifted delay', changes: [{ putsBack: true }], left: [] });
  });

  test('stays `missing` if it was a deletion', () => {
    const resource = { address, recorded: { delay: 0 }, live: null };
    const later = read(resource, read(resource).edits, (plan) => ({ ...plan, resource_drift: [] }));
    expect(later).toMatchObject({ found: 'missing', changes: [{ putsBack: true }], left: [] });
  });

  test('stays if it is a part of an attribute that the block ignores', () => {
    const first = read(role([], ['by-hand']));
    expect(first.found).toMatch(/^drifted inline_policy\[/);
    expect(read(role(['by-hand'], ['by-hand']), first.left).found).toBe(first.found);
  });

  test('follows its resource to a new address', () => {
    const { left } = read({ address, recorded: { delay: 0 }, live: { delay: 9 } });
    const moved = read({ address: 'thing_queue.work', recorded: { delay: 9 } }, left, (plan) => ({
      ...plan,
      resource_changes: rowsIn(plan, 'resource_changes').map((row) => ({ ...row, previous_address: address })),
    }));
    expect(moved).toMatchObject({ found: 'drifted delay', left: [{ address: 'thing_queue.work' }] });
  });
});

describe('a computed value', () => {
  const edited = { address, recorded: { delay: 0, modified: 1 }, live: { delay: 9, modified: 2 } };

  test('goes with the argument that an apply reverts', () => {
    expect(read({ ...edited, planned: { delay: 0 } }).left).toEqual([]);
  });

  test('goes with the argument that someone sets back', () => {
    expect(read({ ...edited, live: { delay: 0, modified: 3 } }, read(edited).edits).found).toBe('in-sync');
  });
});

test('an apply that reverts one key of a map keeps the edit of another', () => {
  const [recorded, live] = [{ labels: { a: '1' } }, { labels: { a: '2', b: '2' } }];
  const { left } = read({ address, recorded, live, planned: { labels: { a: '1', b: '2' } } });
  expect(left.map(({ path }) => path)).toEqual(['labels.b']);
});

test.each([
  ['a', 'echo'],
  ['by-hand', 'argument'],
])('a new item of a list only echoes a dependent resource that has its value: %s', (name, kind) => {
  const network = { address: 'thing_network.main', recorded: { subnets: [] }, live: { subnets: [{ name }] } };
  const block = { address: 'thing_subnet.a', mode: 'managed', type: 'thing_subnet' };
  const resources = [{ ...block, values: { name: 'a' }, depends_on: [network.address] }];
  const { edits } = read(network, [], (plan) => ({ ...plan, prior_state: { values: { root_module: { resources } } } }));
  expect(edits).toMatchObject([{ kind }]);
});
