import { expect, test } from 'vitest';
import { outputEnd } from './output-end.ts';

const error = 'error: column "price" does not exist';
const times = (frame: (at: number) => string): string => Array.from({ length: 500 }, (_, at) => frame(at)).join('');

test.each([
  ['erases its line', times((at) => `\u001b[2K\u001b[1G[${'⣷⣯⣟'[at % 3]}] applying migrations...`)],
  ['returns the carriage', times((at) => `\rcopied ${at} rows`)],
  ['steps back', times((at) => `\b${'|/-'[at % 3]}`)],
  ['prints a line for each frame', times((at) => `\n${'⠋⠙⠹'[at % 3]} waiting ${at}s`)],
  ['prints ASCII frames', times((at) => `\n${'|/-'[at % 3]} waiting...`)],
  ['prints percentages', times((at) => `\n[${'='.repeat(at % 20)}] ${at % 100}%`)],
  ['names a file in each frame', `\n${times((at) => `\rreading ${at.toString(36)}`)}`],
])('a spinner that %s does not push the error out', (_how, spinner) => {
  const rows = outputEnd(`${spinner}\n\u001b[31m${error}\u001b[0m${spinner}`);
  expect(rows).toContain(error);
  expect(rows.length).toBeLessThan(10);
});

test('keeps indentation and rows that differ only in a number, and escapes control characters', () => {
  expect(outputEnd('ran 1\r\nran 2\r\n\t  ^\u202e\n')).toEqual(['ran 1', 'ran 2', '\t  ^\\u202e']);
});

test('masks a secret that a colour splits, and before it shortens a row', () => {
  const text = `${'a'.repeat(294)}CANARY\u001b[1m-secret${'b'.repeat(9000)} postgres://shop:CANARY@db/shop`;
  const [row] = outputEnd(text, (all) => all.replace('CANARY-secret', '*'));
  expect(row).toMatch(/^a+\*b+ … b+ postgres:/);
  expect(row).not.toContain('CANARY');
});

test('keeps the last 60 rows, within 5,000 characters', () => {
  expect(outputEnd(times((at) => `row ${at}\n`))[0]).toBe('row 440');
  expect(outputEnd(times((at) => `${at}${'x'.repeat(496)}\n`))).toHaveLength(10);
});

test.each([times((at) => `\n    at run (lib/migrate.js:${at}:1)`), times((at) => `\nlib/migrate.rb:${at}:in 'run'`)])(
  'a long stack trace does not push the error out (%#)',
  (stack) => {
    const rows = outputEnd(`${error}${stack}\nfailed`);
    expect([rows[0], ...rows.slice(11)]).toEqual([error, '    …', 'failed']);
  },
);
