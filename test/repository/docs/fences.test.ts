import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseCommandLine } from '../../../functions/cli/command-line.ts';
import { groups } from '../../../functions/cli/command-specs/groups.ts';
import { commandPaths } from '../../../functions/cli/command-words.ts';
import { problemOf } from '../../../shared/errors/error.ts';
import { fences, pages, proseOf, root, textOf, wordsOf } from './fences.ts';

const scripts = Object.keys(
  (JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { scripts: object }).scripts,
);
const shell = fences.filter(({ info }) => info.split(' ')[0] === 'sh');
const place = ({ page, at }: { page: string; at: number }): string => `${page}:${at}`;

/** Every `lockkeeper …` in a shell example, without its redirection or comment. */
function commandsIn(body: string): string[] {
  const lines = body.replaceAll('\\\n', ' ').split(/\n| \| /);
  return lines.flatMap((line) => {
    const found = /^(?:npx )?lockkeeper (.*?)(?:\s+(?:#|>).*)?$/.exec(line)?.[1];
    return found === undefined ? [] : [found];
  });
}

/** The CLI parser's error, if any. */
function usageError(line: string): string | undefined {
  try {
    parseCommandLine(wordsOf(line.replaceAll('"$STACK"', 'Lockkeeper')), 'docs');
    return undefined;
  } catch (error) {
    return `lockkeeper ${line}: ${problemOf(error).message}`;
  }
}

describe('examples', () => {
  it.each(shell.map((one) => ({ where: place(one), body: one.body })))(
    '$where: is valid shell with known commands, flags and scripts',
    ({ body }) => {
      execFileSync('bash', ['-n'], { input: body.replaceAll(/<(\w+)>/g, '$1') });
      expect(commandsIn(body).flatMap((line) => usageError(line) ?? [])).toEqual([]);
      const named = [...body.matchAll(/\bnpm run ([\w:-]+)/g)].map(([, name = '']) => name);
      expect(named.filter((name) => !scripts.includes(name))).toEqual([]);
    },
  );

  it.each(fences.filter(({ info }) => info === 'json').map((one) => ({ where: place(one), body: one.body })))(
    '$where: is JSON',
    ({ body }) => {
      expect(JSON.parse(body)).toBeTypeOf('object');
    },
  );
});

describe('commands in prose', () => {
  it.each(pages)('%s: uses known commands and flags', (page) => {
    const prose = proseOf(page);
    const found = [...prose.matchAll(/`(?:npx )?lockkeeper ([a-z][^`\n]*)`/g)].map(([, line = '']) => line);
    // Prose may omit required arguments.
    const wrong = found
      .flatMap((line) => usageError(line) ?? [])
      .filter((message) => !/[Rr]equired (?:option|argument)|No subcommand/.test(message));
    expect(wrong).toEqual([]);
  });

  it('has a row for every command in docs/cli.md, and no other', () => {
    const rows = [
      ...textOf('docs/cli.md').matchAll(/^\| `([a-z][a-z-]*(?: [a-z][a-z-]*)*)(?: [^`]+)?` +\| \[?[A-Z]/gm),
    ].map(([, name = '']) => name);
    expect(rows.toSorted()).toEqual(
      [...commandPaths, 'help'].filter((path) => !(path in groups) && path !== 'aws secrets').sort(),
    );
  });
});

describe('docs/cli.md', () => {
  const page = textOf('docs/cli.md');

  it('has every flag that the help of a command lists', () => {
    const help = [...commandPaths].map((path) => {
      const line = parseCommandLine([...path.split(' '), '--help'], 'docs');
      return 'text' in line ? line.text : '';
    });
    const flags = new Set(
      help.flatMap((text) => [...text.matchAll(/^ +(?:-\w, )?(--[a-z-]+)/gm)].map(([, flag = '']) => flag)),
    );
    expect(flags.size).toBeGreaterThan(15);
    const missing = [...flags].filter(
      (flag) => !['--help', '--version'].includes(flag) && !new RegExp(`${flag}(?![a-z-])`).test(page),
    );
    expect(missing).toEqual([]);
  });
});
