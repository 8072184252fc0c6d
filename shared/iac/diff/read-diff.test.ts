import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatAttributePath } from '../../json/attribute-path.ts';
import type { StackChange } from '../../model/iac/tool-work.ts';
import type { ResourceValues } from './attributes.ts';
import { fullDiff } from './full-diff.ts';
import { readDiff } from './read-diff.ts';

type Resource = Pick<StackChange, 'address'> &
  Partial<Pick<StackChange, 'actions' | 'paths' | 'replacePaths' | 'previousAddress'> & ResourceValues>;

function diffOf(resources: Resource[]): string {
  const changes = resources.map(({ before, after, unknown, sensitive = [], ...change }) => ({
    change: { type: 'thing', actions: ['update' as const], paths: [], ...change },
    values: { before, after, unknown, sensitive },
  }));
  const byAddress = new Map(changes.map(({ change, values }) => [change.address, values]));
  return fullDiff(
    changes.map(({ change }) => change),
    byAddress,
    (text) => text,
  );
}

it('reads every kind of row', () => {
  const diff = diffOf([
    {
      address: 'aws_db.main',
      actions: ['delete', 'create'],
      previousAddress: 'aws_db.old',
      paths: ['lifecycle'],
      replacePaths: ['engine'],
      before: { name: 'db', engine: 'mysql', old: 1, arn: 'a', password: 'CANARY', same: 1, policy: 'a\nb' },
      after: { name: 'db', engine: 'postgres', fresh: true, password: 'CANARY2', same: 1, policy: 'a\n\nEOT' },
      unknown: { arn: true },
      sensitive: [{ password: true }],
    },
  ]);
  expect([...readDiff(diff)]).toEqual([
    [
      'aws_db.main',
      [
        { path: 'arn', before: '"a"', after: '(known after apply)' },
        { path: 'engine', before: '"mysql"', after: '"postgres"', forcesReplacement: true },
        { path: 'fresh', after: 'true' },
        { path: 'name', after: '"db"', isUnchanged: true },
        { path: 'old', before: '1' },
        { path: 'password', before: '(sensitive value)', after: '(sensitive value)' },
        { path: 'policy', lines: ['  a', '- b', '+ ', '+ EOT'] },
        { path: 'lifecycle', before: expect.stringContaining('no value'), after: expect.stringContaining('no value') },
      ],
    ],
  ]);
});

it('returns each key and value as it was written, whatever it imitates', async () => {
  const pieces = [' -> ', ' = ', '"', '\\', ' # forces replacement', ' will be ', '<<-EOT', 'EOT', '\r', '(', 'a'];
  const text = fc.array(fc.constantFrom(...pieces), { maxLength: 5 }).map((parts) => parts.join(''));
  await fc.assert(
    fc.property(text, text, text, text, (index, key, before, after) => {
      fc.pre(before !== after);
      const address = `thing.a[${JSON.stringify(index)}]`;
      const diff = diffOf([
        { address, before: { tags: { [key]: before } }, after: { tags: { [key]: after } } },
        { address: 'thing.b', actions: ['create'], after: { body: `${before}\n\n${after}` } },
      ]);
      expect([...readDiff(diff)]).toEqual([
        [
          address,
          [{ path: formatAttributePath(['tags', key]), before: JSON.stringify(before), after: JSON.stringify(after) }],
        ],
        ['thing.b', [{ path: 'body', lines: [`+ ${before}`, '+ ', `+ ${after}`] }]],
      ]);
    }),
  );
});

it('leaves out a change that is cut off, garbled or listed twice, and keeps the others', () => {
  const one = (address: string) => diffOf([{ address, before: { a: 'x\ny' }, after: { a: 'x\nz' } }]);
  const damaged = [one('cut').replace(/\n +EOT$/, ''), one('garbled').replace(' = ', ''), one('twice'), one('twice')];
  expect([...readDiff([...damaged, one('whole')].join('\n\n')).keys()]).toEqual(['whole']);
});
