import { expect, it } from 'vitest';
import { spelled } from '../../../events/command-spelling.ts';
import { toComplete } from '../command-line.ts';
import type { CommandSpec } from '../command-specs/spec.ts';
import { commandTable } from '../command-table.ts';
import { completeWords } from './candidates.ts';

const complete = (line: string): string[] => completeWords(...toComplete(line.split(' '))).match(/^\S+/gm) ?? [];

it('offers every command and each of its flags', () => {
  for (const [name, { options = [] }] of Object.entries<CommandSpec>(commandTable)) {
    expect(complete(spelled(name).slice(0, -1))).toContain(spelled(name).split(' ').at(-1));
    expect(complete(`${name} -`)).toEqual(complete(`${spelled(name)} -`));
    expect(complete(`${name} -`)).toEqual(
      expect.arrayContaining(['--help', '--json', ...options.map(({ long }) => long)]),
    );
  }
});

it.each([
  ['app', 'words apply approve'],
  ['--env plan --sim aws sec', 'words secrets'],
  ['--stack run r', 'words reject rollback run resource'],
  ['plan --sta', 'words --state-dir'],
  ['plan --wai', 'words'],
  ['apply --he', 'words --help'],
  ['apply --env ', 'words'],
  ['unknown ', 'words'],
  ['drift -o ', 'files'],
  ['drift --read=ref', 'words refresh'],
  ['drift ingest --member a ', 'files'],
  ['drift ingest - ', 'words'],
  ['drift ingest -- -', 'files'],
  ['--state-dir=', 'folders'],
  ['he', 'words help'],
  ['help app', 'words apply approve'],
  ['--sim help resource ', 'words adopt forget move prune recreate'],
  ['help secrets ', 'words list set'],
  ['help completion ', 'words'],
  ['help apply --', 'words'],
  ['completion ', 'words bash zsh fish'],
])('completes "%s"', (line, expected) => {
  expect(complete(line).join(' ')).toBe(expected);
});
