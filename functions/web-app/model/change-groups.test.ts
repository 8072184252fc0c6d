import { expect, test } from 'vitest';
import { groupChanges } from './change-groups.ts';
import type { ChangeView } from './views.ts';

const update = (name: string, values: Record<string, string>, more: Partial<ChangeView> = {}): ChangeView => ({
  line: 'app',
  label: `aws_sqs_queue.${name}`,
  type: 'aws_sqs_queue',
  badge: { text: 'update', tone: 'warn' },
  fields: Object.entries(values).map(([path, text]) => {
    const [before = '', after = ''] = text.split(' → ');
    return { path, before, after };
  }),
  ...more,
});

const rowsOf = (...changes: ChangeView[]): string[] =>
  groupChanges(changes).map(({ members }) => members.map(({ label }) => label.split('.')[1]).join());

const delay = { delay: '0 → 5' };

test('an exception stands above the identical changes, with its own value', () => {
  const [odd, usual] = groupChanges([update('a', delay), update('b', delay), update('c', { delay: '0 → 900' })]);
  expect([odd, usual]).toMatchObject([
    { members: [{ label: 'aws_sqs_queue.c' }], fields: [{ after: '900' }] },
    { members: [{ fields: [] }, { fields: [] }], fields: [{ after: '5' }], hidden: undefined },
  ]);
});

test('changes of another line, action, type or attribute never share a row', () => {
  const deletion = { badge: { text: 'delete', tone: 'bad' } } as const;
  expect(
    rowsOf(
      ...[update('a', delay), update('b', delay, { line: 'other' }), update('c', delay, deletion)],
      ...[update('d', delay, { type: 'aws_sns_topic' }), update('e', { ...delay, name: '"e" → "f"' })],
      ...[update('f', delay, { type: undefined }), update('g', delay, { type: undefined })],
    ),
  ).toEqual([...'abcdefg']);
});

test('changes that differ in up to three values are a table that keeps each of them', () => {
  const named = (name: string, paths: string) =>
    update(name, { ...delay, ...Object.fromEntries([...paths].map((path) => [path, `1 → "${name}"`])) });
  expect(groupChanges([named('a', 'xyz'), named('b', 'xyz')])).toMatchObject([
    {
      fields: [{ path: 'delay' }],
      members: ['"a"', '"b"'].map((after) => ({ fields: [{ after }, { after }, { after }] })),
    },
  ]);
  expect(rowsOf(named('a', 'wxyz'), named('b', 'wxyz'))).toEqual(['a', 'b']);
});

test('the old value of a computed attribute does not part two changes', () => {
  const computed = (name: string) => update(name, { ...delay, arn: `"${name}" → (known after apply)` });
  expect(groupChanges([computed('a'), computed('b')])).toMatchObject([{ members: [{ fields: [] }, { fields: [] }] }]);
});

test('a row does not claim that sensitive values are the same', () => {
  const secret = { policy: '(sensitive value) → (sensitive value)' };
  expect(groupChanges([update('a', secret), update('b', secret)])).toMatchObject([{ hidden: 'may differ' }]);
});
