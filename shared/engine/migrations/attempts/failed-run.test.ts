import { expect, test } from 'vitest';
import { shortDigest } from '../model/record.ts';
import { withRolledBack } from './failed-run.ts';

/** Each file is its name, its mark and its text. */
const record = (files: string, time: number) => ({
  folders: { m: files.replace(/\w+/g, shortDigest).replaceAll(' ', '') },
  names: [],
  latestTimes: { m: time },
});

test.each([
  ['drops a new file', 'a=one', 'a=one b?two', 'a=one', false],
  ['keeps a file that an earlier failure may have begun', 'a?one c?one', 'a?one b?two c?one', 'a?one c?one', false],
  ['keeps a skipped file skipped', 'a#one', 'a^edited', 'a#one', true],
  ['keeps the parent’s file', '', 'a^one b?two', 'a^one', false],
  ['keeps an accepted edit', 'a=one', 'a=edited b?two', 'a=edited', true],
  ['takes back an edit that the new file would have applied', 'a?one', 'a=edited b?two', 'a=one', false],
  ['is sure of a file that the table has', '', 'e?one', 'e=one', false],
  ['marks an unfinished file and a partial one', '', 'c?one d?two', 'c%one d&two', false],
])('a command that rolled back %s', (_, earlier, begun, expected, acceptsEdits) => {
  const entry = { begun: { migrations: record(begun, 2) } as never };
  const failed = { notRun: ['m/a', 'm/b'], unfinished: ['m/c'], recorded: ['m/e'], recordedEarlier: [] };
  const ended = withRolledBack(entry, failed, { earlier: record(earlier, 1), acceptsEdits });
  expect(ended.begun?.migrations).toEqual(record(expected, expected === 'e=one' ? 2 : 1));
});
