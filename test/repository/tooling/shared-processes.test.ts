import { expect, test } from 'vitest';
import { needsOwnProcess } from '../../isolation.ts';

test.each([
  "vi.stubEnv('A', 'b');",
  'vi.useFakeTimers({ now: 0 });',
  "vi.mock('./clock.ts');",
  "process.env['A'] = 'b';",
  "delete process.env['A'];",
  "process.chdir('/');",
  'globalThis.fetch = fake;',
  "import { openStage } from '../test/e2e/stage.ts';",
])('a file with %s gets its own process', (line) => {
  expect(needsOwnProcess('shared/a.test.ts', line)).toBe(true);
});

test.each([
  "vi.spyOn(harness.secrets, 'get');",
  "expect(process.env['A'] === 'b');",
  "({ PATH: process.env['PATH'] });",
])('a file with %s shares a process', (line) => {
  expect(needsOwnProcess('shared/a.test.ts', line)).toBe(false);
});
