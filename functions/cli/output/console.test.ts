import { expect, it } from 'vitest';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { createConsole, type Way } from './console.ts';
import { functionOutput } from './function-output.ts';

const secret = 'canary-value-7d1f';

function heard(terminal: boolean, colour = true) {
  const said = { stdout: '', stderr: '' };
  const way = (name: keyof typeof said): Way => ({
    write(text) {
      said[name] += text;
    },
    isTTY: terminal,
    columns: 40,
  });
  const redactor = createRedactor();
  redactor.register(secret);
  return { said, console: createConsole({ stdout: way('stdout'), stderr: way('stderr'), redactor, colour }) };
}

it('masks secrets, even across writes (R1.13)', () => {
  const { said, console } = heard(false);
  console.result(`a ${secret.slice(0, 9)}`);
  console.result(`${secret.slice(9)} b`);
  console.note(`note ${secret}`);
  console.complain(() => `error ${secret}\n`);
  console.progress.show(`step ${secret}`);
  console.end();
  expect(said.stdout).toBe('a [REDACTED] b');
  expect(said.stderr).toBe('note [REDACTED]\nerror [REDACTED]\nstep [REDACTED]\n');
});

it('writes masked, valid JSON', () => {
  const { said, console } = heard(false);
  console.document({ status: secret, text: `"${secret}"`, [secret]: 1 });
  expect(JSON.parse(said.stdout)).toEqual({ status: secret, text: '"[REDACTED]"', '[REDACTED]': 1 });
});

it('uses color only on a terminal, unless disabled', () => {
  expect(heard(true).console.screen).toMatchObject({ colour: true, width: 40 });
  expect(heard(true, false).console.screen.colour).toBe(false);
  expect(heard(false).console.screen.colour).toBe(false);
});

it('overwrites the progress line on a terminal, and clears it before other output', () => {
  const { said, console } = heard(true);
  console.progress.show('Applying', '1 of 3 lines');
  console.progress.show('Applying', '1 of 3 lines');
  console.progress.show('Applying', `${'x'.repeat(60)}`);
  console.note('done');
  console.end();
  const clear = '\r\u001b[2K';
  expect(said.stderr).toBe(`${clear}Applying: 1 of 3 lines${clear}Applying: ${'x'.repeat(28)}…${clear}done\n`);
});

it('prints each step once in a pipe', () => {
  const { said, console } = heard(false);
  for (const detail of ['1', '2', '3']) console.progress.show('Applying', detail);
  console.progress.show('Finishing');
  expect(said.stderr).toBe('Applying: 1\nFinishing\n');
});

function taken(debug: boolean) {
  const notes: string[] = [];
  const passed: string[] = [];
  const stdout = {
    write(text: string, done?: () => void) {
      passed.push(text);
      done?.();
      return true;
    },
  };
  const log = functionOutput(stdout as unknown as NodeJS.WriteStream, { note: (text) => void notes.push(text) }, debug);
  return { stdout, notes, passed, log };
}

it('hides function logs except errors', () => {
  const { stdout, notes, passed, log } = taken(false);
  stdout.write('{"level":"info","message":"swept"}\n');
  stdout.write('{"level":"error","message":"a job failed","code":"INTERNAL"}\n');
  stdout.write('not JSON\nnull\n');
  log('an emulator spoke');
  expect(passed.join('')).toBe('');
  expect(notes).toEqual(['a job failed (INTERNAL). Set LOCKKEEPER_DEBUG=1 for details.']);
});

it('shows all function logs in debug mode', () => {
  const { stdout, notes, log } = taken(true);
  stdout.write('{"level":"info","message":"swept"}\n');
  log('an emulator spoke', 'why');
  expect(notes).toEqual(['{"level":"info","message":"swept"}', 'an emulator spoke: why']);
});

it('still calls the write callback', async () => {
  const { stdout } = taken(false);
  await new Promise<void>((resolve) => void stdout.write('', resolve));
});
