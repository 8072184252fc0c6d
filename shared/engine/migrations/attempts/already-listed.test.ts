import { expect, test } from 'vitest';
import { mainScope } from '../../../plan/scope.ts';
import { findConflicts } from '../history/conflicts.ts';
import { markParentChanges } from '../history/parent-changes.ts';
import { packMigrations, shortDigest, unpackMigrations } from '../model/record.ts';
import { alreadyListedWarnings, withCopiedFromParent, withRepeatedVersions } from './already-listed.ts';

function attempt(...names: string[]) {
  const migrations = packMigrations(
    names.map((name) => ({
      folder: 'm',
      id: shortDigest(name),
      digest: shortDigest(name),
      isInherited: name === 'parent',
    })),
  );
  return { ...(migrations && { migrations }) };
}

test.each([
  ['a new preview', 'pr-1', undefined, true],
  ['a line that has not run the file', mainScope, attempt('parent'), true],
  ['a line that has run it', 'pr-1', attempt('parent', 'own'), false],
  ['a line without a record', 'pr-1', {}, false],
  ['the first run of the default branch', mainScope, undefined, false],
])('a migration that was already recorded, for %s', (_, scope, earlier, warns) => {
  const attempts = { begun: attempt('parent', 'own', 'new'), earlier };
  const found = alreadyListedWarnings({ scope, environment: 'preview' }, 'migrate', ['m/parent', 'm/own'], attempts);
  expect(found).toMatchObject(warns ? [{ message: expect.stringContaining('did not apply m/own, which') }] : []);
});

test('an edit is no reason to rebuild if the new copy already had the migration', () => {
  const { begun } = withCopiedFromParent({ begun: attempt('reverted', 'own') as never }, ['m/reverted']);
  const ran = begun?.migrations ? unpackMigrations(begun.migrations) : [];
  const current = ['reverted', 'own'].map(
    (name) => ({ folder: 'm', name, id: shortDigest(name), digest: 'edited', position: '', ifLate: 'runs' }) as const,
  );
  const judged = markParentChanges({ current, ran, parent: { branch: 'main', atTip: [], atFork: [] } });
  expect(findConflicts(judged.current, judged.ran).map(({ now }) => now?.name)).toEqual(['own']);
});

test('a file that was skipped for its repeated version is no reason to rebuild, even a run later', () => {
  const names = ['2_ran.sql', '02_skipped.sql', '2.1_skipped.sql', '2b-skipped.sql', '3_by_hand.sql'];
  const paths = names.map((name) => `m/${name}`);
  const entry = { begun: attempt(...names) as never };
  const first = withRepeatedVersions(entry, paths, attempt('2_ran.sql'));
  for (const { begun } of [first, withRepeatedVersions(entry, paths, first.begun)]) {
    const removed = findConflicts([], begun?.migrations ? unpackMigrations(begun.migrations) : []);
    expect(removed.map(({ ran }) => ran.id)).toEqual(['2_ran.sql', '3_by_hand.sql'].map(shortDigest));
  }
});

test('a file is no reason to stop if another scope’s file had its version or name on a shared database', () => {
  const recordOf = (texts: Record<string, string>) => ({
    migrations: packMigrations(
      Object.entries(texts).map(([name, text]) => ({
        folder: 'm',
        name,
        id: shortDigest(name),
        digest: shortDigest(text),
      })),
    ),
  });
  const own = { '1_both.sql': 'a', '2_own.sql': 'b', '3_by_hand.sql': 'c', '4_same_name.py': 'd' };
  const other = recordOf({ '1_both.sql': 'a', '2_theirs.sql': 'b', '4_same_name.py': 'another' });
  const paths = Object.keys(own).map((name) => `m/${name}`);
  const after = (earlier?: object) =>
    withRepeatedVersions({ begun: recordOf(own) as never }, paths, earlier, [other as never]).begun;
  const definite = (record: ReturnType<typeof after>) =>
    findConflicts([], record?.migrations ? unpackMigrations(record.migrations) : []).map(({ ran }) => ran.name);
  expect([after(), after(after())].map(definite)).toEqual(Array(2).fill(['1_both.sql', '3_by_hand.sql']));
  expect(definite(after(recordOf(own)))).toEqual(Object.keys(own));
});
