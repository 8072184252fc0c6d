import { describe, expect, test } from 'vitest';
import { alphanumeric, mixed, uuid } from '../../../infra/simulator/kit/ids.ts';
import { allowedDifferences } from './allowed.ts';
import { differences, violations } from './compare.ts';
import { changedFacts, stateFacts } from './facts.ts';
import { normalizer } from './normalize.ts';
import { shapeOf } from './shape.ts';

const same = (text: string) => text;
const printed = (json: unknown) => [{ step: '1', exact: {}, extensible: shapeOf({ json }, same) }];
const written = (state: unknown) => [{ step: '1', exact: stateFacts('neon', state, same), extensible: {} }];
const fields = (found: ReturnType<typeof differences>) => found.map(({ field }) => field);

describe('JSON', () => {
  const db = { id: 'db', status: 'failed', problem: { code: 'PROVIDER_AUTH', message: 'Refused.' }, outputs: { n: 1 } };
  const json = {
    ok: false,
    notes: { 'not checked': 'It is down.' },
    lines: [db],
    kept: ['one stays'],
    warnings: [{ code: 'OLD', message: 'Old.' }],
  };

  test.each([
    ['a reworded message', { lines: [{ ...db, problem: { ...db.problem, message: 'Denied.' } }] }],
    ['a reworded list', { kept: ['one is kept', 'and why'] }],
    ['a reworded label', { notes: { 'not read': 'It is down.' } }],
    ['a new key that names an item', { warnings: [{ id: 'first', ...json.warnings[0] }] }],
    ['a new key', { lines: [{ ...db, steps: [{ verb: 'retry' }] }] }],
    ['a new warning before the others', { warnings: [{ code: 'NEW' }, ...json.warnings] }],
  ])('%s is no difference', (_name, change) => {
    expect(differences(printed(json), printed({ ...json, ...change }))).toEqual([]);
  });

  test.each([
    ['json.ok', { ok: true }],
    ['json.kept', { kept: 'one stays' }],
    ['json.lines', { lines: undefined }],
    ['json.warnings[OLD]', { warnings: [] }],
    ['json.lines[db].status', { lines: [{ ...db, status: 'blocked' }] }],
    ['json.lines[db].outputs.n', { lines: [{ ...db, outputs: { n: 2 } }] }],
    ['json.lines[db].problem.message', { lines: [{ ...db, problem: { code: 'PROVIDER_AUTH' } }] }],
    ['json.lines[db].problem.code', { lines: [{ ...db, problem: { ...db.problem, code: 'AUTH' } }] }],
  ])('a change of %s is one difference', (field, change) => {
    expect(fields(differences(printed(json), printed({ ...json, ...change })))).toEqual([field]);
  });

  test('items may change places, but two cannot become one', () => {
    const [plan, apply] = [{ kind: 'plan' }, { kind: 'plan', digest: 'abc' }];
    expect(differences(printed({ runs: [plan, apply] }), printed({ runs: [apply, plan] }))).toEqual([]);
    expect(fields(differences(printed({ runs: [plan, plan] }), printed({ runs: [plan] })))).toEqual([
      'json.runs[plan]',
    ]);
  });
});

describe('a target', () => {
  test.each([
    ['neon.branches[a].parent', [{ name: 'a', parent: 'staging' }]],
    ['neon.branches[a].parent', [{ name: 'a' }]],
    ['neon.branches[b].name', [{ name: 'a', parent: 'main' }, { name: 'b' }]],
  ])('differs in %s if a value is changed, lost or new', (field, branches) => {
    const was = written({ branches: [{ name: 'a', parent: 'main' }] });
    expect(fields(differences(was, written({ branches })))).toEqual([field]);
  });

  test('is observed by what a step changed', () => {
    expect(changedFacts({ a: '1', b: '1', c: '1' }, { a: '1', b: '2', d: '1' })).toEqual({
      b: '2',
      c: '<removed>',
      d: '1',
    });
  });

  test('loses its generated ids and times, and keeps its values and the order of commits', () => {
    const source = { salt: 'demo', counter: 0, moment: 0 };
    const ids = `dpl_${mixed(source, 28)} br-calm-sun-${alphanumeric(source, 8)} ${uuid(source)}`;
    const normalize = normalizer(source, ['a1'.repeat(20), 'b2'.repeat(20)]);
    expect(normalize(`${ids} 2026-02-02T08:00:00.000Z b2b2b2b v2026 app-ce533d pr-7`)).toBe(
      'dpl_<id> br-<id> <id> <time> <commit 2> v2026 app-<hash> pr-7',
    );
  });
});

test('a step that only one side played is a difference', () => {
  expect(differences(printed({}), [])).toEqual([{ step: '1', field: 'step', released: 'ran', today: '<absent>' }]);
});

describe('an allowed difference', () => {
  const found = [{ step: '2', field: 'json.lines[db].status', released: 'failed', today: 'applied' }];
  const entry = { release: '0.3.0', steps: { 'a.yaml': [2] }, fields: ['json.lines[*]'], reason: 'It was wrong.' };
  const reported = 'a.yaml, step 2, json.lines[db].status: failed in 0.3.0, applied today';
  const stale = (part: string) => `a.yaml: ${part} no longer differs, but is allowed: It was wrong.`;

  test.each([
    ['covers its fields and those below', {}, []],
    ['covers no other release', { release: '0.2.0' }, [reported]],
    ['covers no other scenario', { steps: { 'b.yaml': [2] } }, [reported]],
    ['covers no other step', { steps: { 'a.yaml': [1] } }, [reported, stale('step 1'), stale('json.lines[*]')]],
    ['covers no other field', { fields: ['json.line'] }, [reported, stale('step 2'), stale('json.line')]],
    ['is stale in a step without it', { steps: { 'a.yaml': [2, 3] } }, [stale('step 3')]],
    ['is stale in a field without it', { fields: ['json', 'exit'] }, [stale('exit')]],
  ])('%s', (_name, change, expected) => {
    expect(violations('0.3.0', 'a.yaml', found, [{ ...entry, ...change }])).toEqual(expected);
  });

  test('has a reason of one line', () => {
    expect(allowedDifferences.filter(({ reason }) => !/^\S.{20,}\.$/.test(reason))).toEqual([]);
  });
});
