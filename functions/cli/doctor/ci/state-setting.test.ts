import { expect, test } from 'vitest';
import { scratchFolder, writeFiles } from '../../../../test/support/tools/git/repository.ts';
import { checkStateSetting } from './state-setting.ts';

test.each([
  ['', 1],
  [`state: { store: postgres, id: ${'a'.repeat(32)} }`, 0],
])('a policy with "%s" gets %i notes', async (setting, notes) => {
  const cwd = scratchFolder();
  writeFiles(cwd, { '.gitlab/lockkeeper.yml': 'jobs', 'lockkeeper.yaml': `version: 1\n${setting}\n` });
  expect(await checkStateSetting({ cwd, environment: {} })).toHaveLength(notes);
});
