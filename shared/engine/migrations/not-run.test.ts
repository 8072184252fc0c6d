import { expect, test } from 'vitest';
import { withoutNotRun } from './not-run.ts';
import { shortDigest } from './record.ts';

/** Each file is its name, its mark and its text. */
const record = (files: string, time: number) => ({
  folders: { m: files.replace(/\w+/g, shortDigest).replaceAll(' ', '') },
  names: [],
  latestTimes: { m: time },
});

test.each([
  ['drops a new file, and its time', 'a=one', 'a=one b?two', 'a=one', 1],
  ['keeps a file that an earlier failure may have begun', 'a?one', 'a?one b?two', 'a?one', 1],
  ['keeps a skipped file skipped', 'a#one', 'a^edited', 'a#one', 1],
  ['keeps the parent’s file', '', 'a^one b?two', 'a^one', 1],
  ['keeps everything beside an accepted edit', 'a=one', 'a=edited b?two', 'a=edited b?two', 2],
])('a command that left nothing behind %s', (_, earlier, begun, expected, time) => {
  const entry = { begun: { migrations: record(begun, 2) } as never };
  expect(withoutNotRun(entry, ['m/a', 'm/b'], record(earlier, 1)).begun?.migrations).toEqual(record(expected, time));
});
