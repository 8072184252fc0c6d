import { describe, expect, test } from 'vitest';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { LineReport } from '../../model/run/report.ts';
import { type AbsorbedValue, selectAbsorbable } from './absorbable.ts';
import { absorbIntoPlanFile } from './edit-plan-file.ts';

const file = `version: 1
changes:
  # The database
  - id: db
    adapter: neon
    op: branch   # one for each pull request
    name: feat
    parent: "main"
  - { id: site, adapter: vercel, op: env, key: GREETING, value: hello, targets: [preview] }
  - id: note
    adapter: http_api
    op: resource
    body:
      text: |
        two
        lines
      size: 3
      on: true
`;
const edit = (path: string, from: AbsorbedValue['from'], to: AbsorbedValue['to']): AbsorbedValue => ({
  label: 'it',
  path,
  from,
  to,
});
const written = (line: string, ...edits: AbsorbedValue[]): string =>
  absorbIntoPlanFile(Buffer.from(file), line, edits).toString('utf8');

describe('absorbing a live value into the plan file', () => {
  test('changes only the bytes of that value', () => {
    expect(written('db', edit('parent', 'main', 'release'))).toBe(file.replace('"main"', '"release"'));
    expect(written('site', edit('value', 'hello', 'hello, you'))).toBe(
      file.replace('value: hello,', 'value: "hello, you",'),
    );
    expect(written('site', edit('value', 'hello', 'moin'))).toBe(file.replace('value: hello', 'value: moin'));
    expect(written('note', edit('body.size', 3, 40), edit('body.on', true, false))).toBe(
      file.replace('size: 3', 'size: 40').replace('on: true', 'on: false'),
    );
  });

  test('finds the value by content if the provider names the attribute differently', () => {
    expect(written('db', edit('parent_name', 'main', 'release'))).toBe(file.replace('"main"', '"release"'));
    expect(written('note', edit('text', 'two\nlines\n', 'one: line'))).toBe(
      file.replace('|\n        two\n        lines\n', '"one: line"\n'),
    );
  });

  test('writes strings that round-trip through YAML', () => {
    expect(written('site', edit('value', 'hello', 'yes'))).toContain('value: "yes",');
    expect(written('site', edit('value', 'hello', '12'))).toContain('value: "12",');
  });

  test.each([
    ['is not a literal value', edit('parent', 'elsewhere', 'release'), 'db'],
    ['parsed as a placeholder', edit('parent', 'main', 'a ${ctx.branch}'), 'db'],
    ['is not written as its own YAML map', edit('parent', 'main', 'release'), 'gone'],
  ])('explains a refusal: %s', (why, one, line) => {
    expect(() => written(line, one)).toThrow(
      expect.objectContaining({ code: 'CANNOT_ABSORB', message: expect.stringContaining(why) }),
    );
  });

  test('refuses a value that is ambiguous or shared', () => {
    const twice = Buffer.from('changes: [{ id: a, adapter: x, op: y, one: v, two: v }]');
    expect(() => absorbIntoPlanFile(twice, 'a', [edit('value', 'v', 'w')])).toThrow(
      /matches several values in the plan file: one, two/,
    );
    const named = Buffer.from(
      'changes: [{ id: a, adapter: x, op: y, one: &it v }, { id: b, adapter: x, op: y, one: *it }]',
    );
    expect(() => absorbIntoPlanFile(named, 'a', [edit('one', 'v', 'w')])).toThrow(/is shared with other parts/);
    expect(() => absorbIntoPlanFile(named, 'b', [edit('one', 'v', 'w')])).toThrow(/is not a literal value/);
  });
});

describe('absorbable drift', () => {
  const drift = (kind: DriftItem['kind']): DriftItem => ({
    kind,
    adapter: 'a',
    op: 'o',
    line: 'db',
    resource: { key: 'k', label: 'branch feat' },
    message: '',
  });
  const changed = (before: object, after: object): Pick<LineReport, 'adapter' | 'op' | 'changes'> => ({
    adapter: 'a',
    op: 'o',
    changes: [{ key: 'k', label: 'branch feat', kind: 'update', fields: [{ path: 'parent', before, after } as never] }],
  });
  const literal = (value: string) => ({ state: 'literal', value });

  test('requires both values to be visible', () => {
    expect(selectAbsorbable('db', changed(literal('live'), literal('plan')), [drift('changed')])).toEqual({
      absorbed: [{ label: 'branch feat', path: 'parent', from: 'plan', to: 'live' }],
      left: [],
    });
  });

  test.each([
    ['is hidden', changed({ state: 'sensitive' }, literal('plan')), 'changed'],
    ['comes from aws-sm://id', changed(literal('live'), { state: 'secret', ref: 'aws-sm://id' }), 'changed'],
    ['comes from db.id', changed(literal('live'), { state: 'sensitive', ref: 'db.id' }), 'changed'],
    ['does not set', changed(literal('live'), { state: 'absent' }), 'changed'],
    ['was deleted', changed({ state: 'absent' }, literal('plan')), 'missing'],
  ] as const)('excludes: %s', (why, line, kind) => {
    expect(() => selectAbsorbable('db', line, [drift(kind)])).toThrow(
      expect.objectContaining({ code: 'CANNOT_ABSORB', message: expect.stringContaining(why) }),
    );
  });

  test('is empty if nothing drifted', () => {
    expect(() => selectAbsorbable('db', changed(literal('a'), literal('b')), [])).toThrow(
      expect.objectContaining({ code: 'NOTHING_TO_ABSORB' }),
    );
  });
});
