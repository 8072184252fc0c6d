import { expect, it } from 'vitest';
import { buildProgram } from '../command-line.ts';
import type { CommandSpec } from '../command-specs/spec.ts';
import { commandTable } from '../command-table.ts';
import { completeWords } from './candidates.ts';

const program = buildProgram('1');
const complete = (line: string): string[] => completeWords(program, line.split(' ')).match(/^\S+/gm) ?? [];

it('offers every command and each of its flags', () => {
  for (const [name, { options = [] }] of Object.entries<CommandSpec>(commandTable)) {
    expect(complete(name.slice(0, -1))).toContain(name.split(' ').at(-1));
    expect(complete(`${name} -`)).toEqual(
      expect.arrayContaining(['--help', '--stack', ...options.map(({ long }) => long)]),
    );
  }
});

it.each([
  ['app', 'words apply approve'],
  ['--env plan --sim sec', 'words secrets'],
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
  ['completion ', 'words bash zsh fish'],
])('completes "%s"', (line, expected) => {
  expect(complete(line).join(' ')).toBe(expected);
});
