import { expect, test } from 'vitest';
import { git, scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { globalOptions } from '../command-specs/global-options.ts';
import { mainCommands } from '../command-specs/main.ts';
import { init, initAs } from './init.fixture.ts';
import { drizzle, nextApp } from './samples.fixture.ts';
import { uses } from './unused-flags.fixture.ts';

test('every flag of init has a row in the table that is tried in every state', () => {
  const flags = [...mainCommands.init.options, ...globalOptions].map(({ long }) => long);
  expect(Object.keys(uses).sort()).toEqual(flags.sort());
});

test.each([[[]], [['--ci', 'github']]])(
  '--visibility changes the policy of an earlier init, with %j',
  async (others) => {
    const top = scratchFolder();
    git(top, 'init', '--initial-branch=main');
    await init({ ...nextApp, ...drizzle }, top);
    const policyAs = async (kind: string) =>
      (await initAs({ flags: [...others, '--visibility', kind] }, {}, top)).policy;
    expect(await policyAs('private')).toContain('commands: { failure_output: shown }');
    expect(await policyAs('public')).toContain('commands: { failure_output: hidden }');
  },
);
