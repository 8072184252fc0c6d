import { describe, expect, test } from 'vitest';
import { git, scratchFolder } from '../../../test/support/tools/git/repository.ts';
import { type Initialized, initAs } from './init.fixture.ts';
import { drizzle, nextApp, roots, textsOf } from './samples.fixture.ts';
import { uses } from './unused-flags.fixture.ts';

const app = { ...nextApp, ...drizzle };
const editedWorkflow = { '.github/workflows/lockkeeper.yml': '# ours\n' };

/** The files, and the flags of an earlier `init`. */
const states: Readonly<Record<string, readonly [files: Record<string, string>, earlier?: string[]]>> = {
  'an empty repository': [{}],
  'an app without a plan': [app],
  'an app with only a policy': [{ ...app, 'lockkeeper.yaml': 'version: 1\n' }],
  'an empty plan': [app, ['--database', 'none', '--app-host', 'none']],
  'a plan of stacks': [roots('dev'), []],
  'a migrated app': [app, []],
  'a private app with an edited workflow': [{ ...app, ...editedWorkflow }, ['--visibility', 'private']],
};

const cases = Object.entries(uses).flatMap(([flag, rows]) =>
  typeof rows === 'string' ? [] : rows.map(([args, hasEffect]) => ({ flag, args, hasEffect })),
);

describe.each(Object.entries(states))('in %s', (_, [files, earlier]) => {
  describe.each([[[]], [['--ci', 'github']]])('with %j', (others) => {
    test.each(cases)('$flag $args takes effect, or says why not and what to do', async ({ flag, args, hasEffect }) => {
      const top = scratchFolder();
      if (others.length > 0 || flag === '--ci') git(top, 'init', '--initial-branch=main');
      const before = earlier && (await initAs({ flags: earlier }, files, top));
      const flags = [...others, flag, ...(args ? [args] : [])];
      const run = (more: string[]) => initAs({ flags: [...flags, ...more] }, files, top).catch((error: Error) => error);
      const [dry, after] = [await run(['--dry-run']), await run([])];
      if (after instanceof Error || dry instanceof Error) {
        // These have always refused what they cannot do.
        expect(flag, String(after)).toMatch(/^--(production|adopt|add-migrations|ci-source)$/);
        expect([dry, after]).toMatchObject([{ problem: { code: 'USAGE' } }, { problem: { code: 'USAGE' } }]);
        return;
      }
      const warningsOf = ({ warnings }: Initialized) =>
        warnings.filter((one) => one.startsWith(`${flag} had no effect`));
      expect(warningsOf(after)).toEqual(hasEffect(after) ? [] : [expect.stringMatching(/because .+\. \S/)]);
      expect(warningsOf(dry)).toEqual(warningsOf(after));
      expect(textsOf(dry)).toEqual(before ? textsOf(before) : ['', files['lockkeeper.yaml'] ?? '']);
    });
  });
});
