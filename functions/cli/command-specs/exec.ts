import { ofRelease } from '../selectors/declarations.ts';
import { type CommandSpec, flag, repeatable } from './spec.ts';

export const execCommands = {
  exec: {
    summary: 'Run a program with outputs of a preview in its environment',
    details:
      'The values are never printed, and each use is logged. Refused in protected environments. Exits with the exit code of the program.',
    arguments: [{ field: 'program', usage: '[program...]', help: 'the program and its arguments, after --' }],
    options: [
      repeatable('--with <NAME=line.output>', 'set this variable to an output'),
      flag('--log', 'list who received which outputs, instead of running a program'),
    ],
    selectors: {
      ...ofRelease,
      unless: { given: ({ log }) => log === true, selectors: { uses: [], because: '--log lists every use' } },
    },
    examples: [
      '--with DATABASE_URL=db.connection_string -- npm run dev',
      `--pr 42 --with URL=db.connection_string -- sh -c 'psql "$URL"'`,
      '--log --installation Lockkeeper',
    ],
    load: async () => (await import('../commands/release/exec.ts')).execCommand,
  },
} satisfies Record<string, CommandSpec>;
