import { expect, it } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { createConsole, type OutputStream } from './console.ts';

const secret = 'canary-value-7d1f';

function captureConsole(terminal: boolean, colour = true, columns = 40, now = (): number => 0) {
  const output = { stdout: '', stderr: '' };
  const way = (name: keyof typeof output): OutputStream => ({
    write(text) {
      output[name] += text;
    },
    isTTY: terminal,
    columns,
  });
  const redactor = createRedactor();
  redactor.register(secret);
  redactor.register('Key-that-starts-like-an-escape-ends');
  return {
    said: output,
    console: createConsole({ stdout: way('stdout'), stderr: way('stderr'), redactor, colour, now }),
  };
}

it('masks secrets, even across writes', () => {
  const { said: output, console } = captureConsole(false);
  console.result(`a ${secret.slice(0, 9)}`);
  console.result(`${secret.slice(9)} b`);
  console.note(`note ${secret}`);
  console.error(() => `error ${secret}\n`);
  console.progress.show(`step ${secret}`);
  console.end();
  expect(output.stdout).toBe('a [REDACTED] b');
  expect(output.stderr).toBe('note [REDACTED]\nerror [REDACTED]\nstep [REDACTED]\n');
});

it('clears the progress line at once, even if a secret starts with the last character of the escape sequence', () => {
  const { said: output, console } = captureConsole(true);
  console.progress.show('Applying');
  console.progress.clear();
  expect(output.stderr).toBe('\r\u001b[2KApplying\r\u001b[2K');
});

it('writes masked, valid JSON', () => {
  const { said: output, console } = captureConsole(false);
  console.document({ status: secret, text: `"${secret}"`, [secret]: 1 });
  expect(JSON.parse(output.stdout)).toEqual({ status: secret, text: '"[REDACTED]"', '[REDACTED]': 1 });
});

it('uses color only on a terminal, unless disabled', () => {
  expect(captureConsole(true).console.screen).toMatchObject({ colour: true, width: 40 });
  expect(captureConsole(true, false).console.screen.colour).toBe(false);
  expect(captureConsole(false).console.screen.colour).toBe(false);
});

it('overwrites the progress line on a terminal, and clears it before other output', () => {
  const { said: output, console } = captureConsole(true);
  console.progress.show('Applying', '1 of 3 lines');
  console.progress.show('Applying', '1 of 3 lines');
  console.progress.show('Applying', `${'x'.repeat(60)}`);
  console.note('done');
  console.end();
  const clear = '\r\u001b[2K';
  expect(output.stderr).toBe(`${clear}Applying: 1 of 3 lines${clear}Applying: ${'x'.repeat(28)}…${clear}done\n`);
});

it('prints each step once in a pipe', () => {
  const { said: output, console } = captureConsole(false);
  for (const detail of ['1', '2', '3']) console.progress.show('Applying', detail);
  console.progress.show('Finishing');
  expect(output.stderr).toBe('Applying: 1\nFinishing\n');
});

it('repeats a long step in a pipe, so that a CI host does not drop the silent job', () => {
  let minute = 0;
  const { said: output, console } = captureConsole(false, false, 40, () => minute * 60_000);
  for (; minute < 25; minute++) console.progress.show('Applying', `${minute}`);
  expect(output.stderr).toBe('Applying: 0\nApplying: 10\nApplying: 20\n');
});

it('uses the default width on a terminal that reports 0 columns', () => {
  const { said: output, console } = captureConsole(true, false, 0);
  console.note('Running doctor now.');
  console.progress.show('Uploading the code', '1 of 8');
  expect(output.stderr).toMatch(/^Running doctor now\.\n.*1 of 8/s);
  expect(console.screen).toMatchObject({ width: 100, columns: 100 });
});
