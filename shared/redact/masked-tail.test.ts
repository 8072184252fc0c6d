import { expect, test } from 'vitest';
import { maskedTail } from './masked-tail.ts';
import { createRedactor } from './redactor.ts';

const secret = 'ZQXJ-KVWY-QQZX-JJKV-WYZQ-XXJK-VVWY';
const wrapped = (text: string, width: number): string => text.replace(new RegExp(`.{${width}}`, 'g'), '$&\n');
const filler = 'an ordinary line\n'.repeat(100);

function tailOf(value: string, text: string, isCut = false, limit = 10_000) {
  const redactor = createRedactor();
  redactor.register(value);
  return maskedTail({ text, isCut }, redactor.maskSoFar, limit);
}

const forms = [
  ['on one line', secret, secret],
  ['wrapped', secret, wrapped(secret, 5)],
  ['of several lines', 'ZQXJ\nKVWY\nQQZX\nJJKVWYZQXX\nVVWY', 'ZQXJ\nKVWY\nQQZX\nJJKVWYZQXX\nVVWY'],
  ['in wrapped Base64', secret, wrapped(Buffer.from(secret).toString('base64').replaceAll('=', ''), 6)],
] as const;

test.each(forms)('a secret %s stays masked wherever the output has got to [SEC-1079]', (_name, value, printed) => {
  const whole = `begin\n${printed}\nend\n`;
  for (let end = 0; end <= whole.length; end++)
    expect(tailOf(value, whole.slice(0, end)).text, `after ${end}`).toMatch(/^(begin\n|\[REDACTED\]\n|end\n)*$/);
  expect(tailOf(value, whole).text).toBe('begin\n[REDACTED]\nend\n');
});

test.each(forms)('a secret %s stays masked wherever its start is cut off [SEC-1080]', (_name, value, printed) => {
  const whole = `${printed}\n${filler}`;
  for (let cut = 1; cut < printed.length; cut++) {
    expect(tailOf(value, whole.slice(cut), true).text).toMatch(/^(an ordinary line\n)+$/);
    expect(tailOf(value, whole, false, whole.length - cut).text).toMatch(/^(\[REDACTED\]\n)?(an ordinary line\n)+$/);
  }
});

test('a password in a URL is masked before a long line is cut', () => {
  const line = `postgres://app:${'Q'.repeat(50)}@db.example/shop\n`;
  expect(tailOf(secret, line, false, 30).text).not.toContain('Q');
});

test.each(['Running migration 42', 'step Z', 'done in 12:30:45'])('the last line "%s" is shown at once', (line) => {
  expect(tailOf(secret, `${line}\n`)).toEqual({ text: `${line}\n`, isCut: false });
});

test('the lines after a very long one survive the job’s and the worker’s cut', () => {
  const sent = tailOf(secret, `${'x'.repeat(70_000)}\nend\n`, false, 20_000);
  expect(tailOf(secret, sent.text, sent.isCut, 16_000).text).toMatch(/^x{15000,}\nend\n$/);
});
