import { expect, test } from 'vitest';
import { isolationOf } from '../../isolation.ts';

test.each([
  ["vi.stubEnv('A', 'b');", 'isolated'],
  ['vi.useFakeTimers({ now: 0 });', 'isolated'],
  ["vi.mock('./clock.ts');", 'mocked'],
  ["import { note } from 'lockkeeper/adapter/example';", 'mocked'],
  ["import * as clock from './clock.ts';\nvi.spyOn(clock, 'now');", 'mocked'],
  ["process.env['A'] = 'b';", 'isolated'],
  ["delete process.env['A'];", 'isolated'],
  ["process.chdir('/');", 'isolated'],
  ['globalThis.fetch = fake;', 'isolated'],
  ["describe.skipIf(!hasCluster())('a', () => {});", 'cluster'],
  ["import { openStage } from '../test/e2e/stage.ts';", 'emulators'],
  ["import { openStage } from '../test/e2e/stage.ts';\nvi.stubEnv('A', 'b');", 'isolated'],
])('a file with %s stays out of the shared process', (line, isolation) => {
  expect(isolationOf('shared/a.test.ts', line)).toBe(isolation);
});

test.each([
  "vi.spyOn(harness.secrets, 'get');",
  "expect(process.env['A'] === 'b');",
  "({ PATH: process.env['PATH'] });",
])('a file with %s shares a process', (line) => {
  expect(isolationOf('shared/a.test.ts', line)).toBe('shared');
});

test('a file that starts Terraform for every step gets a small process of its own', () => {
  expect(isolationOf('functions/tool-job/terraform/new.full.test.ts', '')).toBe('isolated');
});
