import { describe, expect, it } from 'vitest';
import type { ShownValue } from '../../model/op/value.ts';
import { code as slackCode } from '../slack/mrkdwn.ts';
import { code, plain } from './escape.ts';
import { pairText, shownValueMarkup, shownValueText } from './shown-value.ts';

const literal = (value: string | number): ShownValue => ({ state: 'literal', value });
const inMarkup =
  (write: typeof code) =>
  (value: string): string =>
    shownValueMarkup(literal(value), { state: 'absent' }, { code: write, mark: String, longest: 50 });

describe.each([
  ['a terminal', (value: string): string => shownValueText(literal(value))],
  ['GitHub', inMarkup(code)],
  ['Slack', inMarkup(slackCode)],
])('a value in %s', (_, show) => {
  it('never looks like another value', () => {
    const spaces = [
      '',
      ' ',
      '""',
      'a',
      'a ',
      ' a',
      'a␣',
      'a b',
      'a  b',
      'a\tb',
      'a\nb',
      'a\r\nb',
      'a\u00A0b',
      'a\n',
      'a\\n',
      '"a\\n"',
    ];
    const hidden = [
      'a\u200B',
      'a\u200D',
      'a\u202E',
      'a\uFE0F',
      'a\u3164',
      'a\uFFFD',
      '\u0430',
      'é',
      'e\u0301',
      'در',
      'د\u200Cر',
      '`',
      'ˋ',
    ];
    const values = [...spaces, ...hidden, `${'x'.repeat(900)}1`, `${'x'.repeat(900)}2`];
    const asSeen = (text: string): string =>
      text
        .normalize('NFC')
        .replace(/\p{DI}/gu, '')
        .replace(/\s+/g, ' ')
        .replaceAll('\u0430', 'a');
    expect(new Set(values.map((value) => asSeen(show(value)))).size).toBe(values.length);
  });

  it.each(['می\u200Cخواهم', 'क्\u200Dष', 'שלום\u200F', '山田\u3000太郎', 'Привет', '👩🏽\u200D💻', '❤\uFE0F'])(
    'keeps %s readable',
    (text) => {
      expect(show(text)).toContain(text);
      expect(plain(text)).toBe(text);
    },
  );

  it.each([
    'pg://a:canary@h/d',
    'redis://:canary@h',
    'pg://a:p@canary@h',
    'pg://a:p@ss#canary@h',
    'pg://a:p@canary.s/w@h',
    'https://a:p@ss/canary@h',
    'pg://a:p/s@s?canary@h',
    'pg://a:c/#canary@h',
    'jdbc:pg://h/d?user=a&password=canary',
    'a://h:1,b://u:canary@h',
  ])('hides the password in %s', (url) => {
    expect(show(url)).toContain('[REDACTED]');
    expect(show(url)).not.toContain('canary');
  });

  it.each([
    'https://h:8080/@scope/a',
    'https://real.example:/x@other.example',
    'ssh://git@h:22/a',
    'docker://node:20@sha256:ab',
    'pg://a:${lines.db.password}@h',
  ])('finds no password in %s', (url) => {
    expect(show(url)).toContain(url);
  });
});

it('names the types where only they differ', () => {
  expect([
    shownValueText(literal('5'), literal(5)),
    shownValueText(literal(5), literal('5')),
    shownValueText(literal(5), literal(6)),
  ]).toEqual(['"5" (string)', '"5" (number)', '"5"']);
});

it.each(['https://u:pw@npm.example/@scope/a', 'pg://u:pw@h/d?user=a@b', 'a://u:pw@h,b://u:pw@i'])(
  'masks only the password of %s',
  (url) => {
    expect(plain(url)).toBe(url.replaceAll('pw', '[REDACTED]'));
  },
);

it('shows an equal pair once, and a change of type as a change', () => {
  expect(pairText(literal('1'), literal('1'))).toBe('"1" (unchanged)');
  expect(pairText(literal('1'), literal(1))).toContain('→');
});
