import { describe, expect, test } from 'vitest';
import type { ReleaseWindow } from '../model/config/release-window.ts';
import { readPolicy } from './read/read.ts';
import { isOpen, nextOpening } from './windows.ts';

const read = (windows: unknown) =>
  readPolicy(JSON.stringify({ version: 1, environments: { production: { windows } } }), 'lockkeeper.yaml');
const setOf = (...windows: object[]): readonly ReleaseWindow[] =>
  read(windows).policy?.environments['production']?.windows ?? expect.fail(read(windows).problems[0]?.message);
const opening = (set: readonly ReleaseWindow[], from: string): string =>
  new Date(nextOpening([set], Date.parse(`${from}Z`)) as number).toISOString().slice(0, 16);

describe('the next opening', () => {
  // 2026-01-05 is a Monday.
  test.each([
    ['Mon-Thu 09:00-16:00', '01-05T08:59', '01-05T09:00'],
    ['Mon-Thu 09:00-16:00', '01-08T15:59', '01-08T15:59'],
    ['Mon-Thu 09:00-16:00', '01-08T16:00', '01-12T09:00'],
    ['Fri-Mon', '01-05T23:59', '01-05T23:59'],
    ['Fri-Mon', '01-06T00:00', '01-09T00:00'],
    ['monday, Wed - THU 9:00-10:00, 14:00-24:00', '01-05T10:00', '01-05T14:00'],
    ['Mon,Wed-Thu 14:00-24:00', '01-06T00:00', '01-07T14:00'],
    ['Sun 22:00-02:00', '01-05T01:59', '01-05T01:59'],
    ['Sun 22:00-02:00', '01-11T01:00', '01-11T22:00'],
    ['22:00-00:00', '01-06T00:00', '01-06T22:00'],
  ])('of %s from %s is %s', (allow, from, opens) => {
    expect(opening(setOf({ allow, zone: 'UTC' }), `2026-${from}`)).toBe(`2026-${opens}`);
  });

  test('deny beats allow, in whichever order and zone [MUT-342]', () => {
    const entries = [
      { allow: 'Mon-Fri', zone: 'UTC' },
      { deny: 'Mon 00:00-09:00', zone: 'America/New_York' },
    ];
    for (const set of [setOf(...entries), setOf(...entries.toReversed())])
      expect(opening(set, '2026-01-05T06:00')).toBe('2026-01-05T14:00');
  });

  test('with only deny entries, every other time is open', () => {
    const set = setOf({ deny: 'Fri 15:00-24:00', zone: 'UTC' }, { deny: 'Sat-Sun', zone: 'UTC' });
    expect(opening(set, '2026-01-07T03:00')).toBe('2026-01-07T03:00');
    expect(opening(set, '2026-01-09T15:00')).toBe('2026-01-12T00:00');
  });

  test.each([
    ['follows the clock into summer', 'Mon 09:00-16:00', '03-27T12:00', '03-30T07:00'],
    ['is the end of the gap in which it would start', 'Sun 02:30-04:00', '03-28T12:00', '03-29T01:00'],
    ['is a week later if the gap swallows the window', 'Sun 02:00-03:00', '03-28T12:00', '04-05T00:00'],
    ['comes twice in a repeated hour', 'Sun 02:00-02:30', '10-25T00:30', '10-25T01:00'],
  ])('in Berlin %s', (_, allow, from, opens) => {
    expect(opening(setOf({ allow, zone: 'Europe/Berlin' }), `2026-${from}`)).toBe(`2026-${opens}`);
  });
});

describe.each([
  ['Europe/Berlin', '2026-03-29T01:00Z'],
  ['Europe/Berlin', '2026-10-25T01:00Z'],
  ['America/New_York', '2026-03-08T07:00Z'],
  ['America/New_York', '2026-11-01T06:00Z'],
  ['Australia/Lord_Howe', '2026-04-04T15:00Z'],
  ['Australia/Lord_Howe', '2026-10-03T15:30Z'],
])('when the clocks of %s change at %s', (zone, change) => {
  // The oracle reads the clock as text for every minute, and shares no arithmetic with the code.
  const fields = { weekday: 'short', hour: '2-digit', minute: '2-digit' } as const;
  const format = new Intl.DateTimeFormat('en-GB', { timeZone: zone, ...fields });
  const minutes = Array.from({ length: 600 }, (_, index) => Date.parse(change) + (index - 240) * 60_000);
  const clocks = minutes.map((at) => format.format(at).replace(',', ''));
  const within = (clock: string, from: string, to: string): boolean => clock >= `Sun ${from}` && clock < `Sun ${to}`;

  test.each<[object[], (clock: string) => boolean]>([
    [[{ allow: 'Sun 02:15-05:00' }], (clock) => within(clock, '02:15', '05:00')],
    [[{ allow: '01:35-01:50,02:10-02:20,04:00-05:00' }], (clock) => /01:(3[5-9]|4)|02:1|04:/.test(clock.slice(4))],
    [[{ deny: 'Sat 20:00-01:45' }], (clock) => !(clock.startsWith('Sat 2') || within(clock, '00:00', '01:45'))],
    [
      [{ allow: 'Sun' }, { deny: 'Sun 01:40-02:20' }],
      (clock) => clock.startsWith('Sun') && !within(clock, '01:40', '02:20'),
    ],
  ])('%j agrees with the wall clock at every minute', (entries, oracle) => {
    const set = setOf(...entries.map((entry) => ({ ...entry, zone })));
    const open = clocks.map(oracle);
    expect(clocks[0]?.slice(-5)).not.toBe(format.format((minutes[0] as number) + 86_400_000).slice(-5));
    expect(minutes.map((at) => isOpen(set, at))).toEqual(open);
    const searched = minutes.slice(0, open.lastIndexOf(true));
    expect(searched.map((at) => nextOpening([set], at))).toEqual(
      searched.map((_, index) => minutes[open.indexOf(true, index)]),
    );
  });
});

describe('the policy refuses', () => {
  const zone = 'UTC';
  test.each<[object[], string]>([
    [[], 'windows'],
    [[{ allow: 'Mon' }], 'zone'],
    [[{ zone }], 'either `allow` or `deny`'],
    [[{ allow: 'Mon', deny: 'Tue', zone }], 'either `allow` or `deny`'],
    ...['Europe/Berlim', 'BST', '+01:00'].map((zone): [object[], string] => [[{ allow: 'Mon', zone }], 'IANA']),
    ...['', '09:00-10:00 Mon', 'Mon Tue', '* * * * *'].map((allow): [object[], string] => [
      [{ allow, zone }],
      'days, times or both',
    ]),
    [[{ allow: 'Weekdays', zone }], 'not a day'],
    [[{ allow: 'Mon-Wed-Fri', zone }], 'not a day'],
    ...['9-16', '09:00', '09:60-10:00', '24:00-02:00', '09:00-24:01', '09:00-10:00,'].map(
      (times): [object[], string] => [[{ allow: `Mon ${times}`, zone }], 'not a range of times'],
    ),
    [[{ allow: '09:00-09:00', zone }], 'is empty'],
    [[{ deny: 'Mon-Sun', zone }], 'never open'],
    [
      [
        { allow: 'Sat 10:00-12:00', zone: 'Asia/Tokyo' },
        { deny: 'Fri-Sat', zone },
      ],
      'never open',
    ],
    [
      [
        { allow: '09:00-10:00', zone: 'Europe/London' },
        { deny: '08:00-09:00', zone },
      ],
      'closed for weeks',
    ],
  ])('%j', (windows, says) => {
    expect(read(windows).problems).toMatchObject([{ code: 'POLICY_INVALID', message: expect.stringContaining(says) }]);
  });
});
