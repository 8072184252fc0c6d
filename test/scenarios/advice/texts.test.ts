/** Checks the commands in all message texts, including those that no scenario prints. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { commandTable } from '../../../functions/cli/command-table.ts';
import { codes } from '../../../shared/errors/codes.ts';
import { problemOf } from '../../../shared/errors/error.ts';
import { completeCommand } from '../../../shared/model/run/complete-commands.ts';
import { isScoped, isStateless } from './check.ts';
import { invocationOf, suggestionsIn } from './suggestions.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const context = {
  environment: 'staging',
  pullRequest: 4,
  plan: 'data.yaml',
  run: '5d41402abc4b',
  line: 'db',
  digest: '3f2a9c81e4d0',
  installation: 'releases',
};

/** What is wrong with a command after Lockkeeper has completed it. */
function faultOf(written: string): string[] {
  const command = completeCommand(
    written
      .replace('<command>', 'plan')
      .replace('<number>', '12')
      .replaceAll(/ \[[^\]]*\]/g, ''),
    context,
  );
  try {
    const invocation = invocationOf(suggestionsIn(`\`${command}\``)[0] ?? { argv: ['?'] });
    if (!invocation || isStateless(invocation)) return [];
    if (invocation.installation === undefined && !invocation.sim) return [`${command}: names no installation`];
    return isScoped(invocation) && (invocation.pr ?? invocation.branch ?? invocation.env) === undefined
      ? [`${command}: names no scope`]
      : [];
  } catch (error) {
    return [`${command}: ${problemOf(error).message}`];
  }
}

it('every command in a default hint runs once it is completed', () => {
  const commands = Object.values(codes).flatMap(({ hint }) => suggestionsIn(hint).map(({ command }) => command));
  expect(commands.length).toBeGreaterThan(30);
  expect(commands.flatMap(faultOf)).toEqual([]);
  expect(
    commands.map((command) => completeCommand(command, context)).filter((command) => /<(?!command>)/.test(command)),
  ).toEqual([]);
});

it('no default hint suggests deleting a whole scope', () => {
  expect(Object.entries(codes).filter(([, { hint }]) => hint.includes('`lockkeeper destroy'))).toEqual([]);
});

/** These name a command without suggesting it. */
const mentions: readonly string[] = ['shared/plan/recipes/builtin/stripe.ts: lockkeeper resource adopt'];

it('every command in a message of the source code runs once it is completed', () => {
  const files = globSync('{functions,shared}/**/*.ts', { cwd: root }).filter(
    (file) => !/\.(test|fixture)\.ts$|codes\.ts$/.test(file),
  );
  const found = files.flatMap((file) => {
    const source = readFileSync(join(root, file), 'utf8');
    if (!source.includes('`lockkeeper ')) return [];
    const code = source.replaceAll(/^\s*(\/?\*|\/\/).*$/gm, '');
    // Backticks inside a template literal, or inside a single-quoted string.
    const spans = [
      ...code.matchAll(/\\`(lockkeeper [a-z][^`\n]*)\\`/g),
      ...code
        .replaceAll(/`(?:\\.|[^`\\\n])*`|'(?:\\.|[^'\\\n])*'/g, (text) => (text[0] === "'" ? text : ''))
        .matchAll(/`(lockkeeper [a-z][^`\n]*)`/g),
    ];
    // An expression after a space is an argument. Any other adds flags.
    return spans.map(([, command = '']) => ({
      file: file.replaceAll('\\', '/'),
      command: command
        .replace(/ \$\{flags\}/, '')
        .replace('${side}', 'preview')
        .replaceAll(/ \$\{[^}]*\}/g, ' 12')
        .replaceAll(/\$\{[^}]*\}/g, ''),
    }));
  });
  expect(found.length).toBeGreaterThan(100);
  const suggested = found.filter(({ file, command }) => !mentions.includes(`${file}: ${command}`));
  expect(suggested.flatMap(({ file, command }) => faultOf(command).map((fault) => `${file}: ${fault}`))).toEqual([]);
});

it('every command of the CLI gets the flags that it needs', () => {
  const suggestible = Object.entries(commandTable).filter(([name]) => name !== 'mcp');
  expect(suggestible.flatMap(([name, { examples }]) => faultOf(`lockkeeper ${name} ${examples[0]}`.trim()))).toEqual(
    [],
  );
});
