/** Finds the install commands that the manual and the messages print. */
import { parseSync } from '@swc/core';
import { pages, textOf } from '../../../test/repository/docs/fences.ts';
import { filesMatching } from '../../../test/suites.ts';

const step =
  /^(npm (install|i|add|ci|link|pack)( |$)|(pnpm|yarn|bunx?) .*lockkeeper.*\.(tgz|git)|gh release download|echo .*\.npmrc$|sha(256)?sum .*SHA256SUMS)/;

/** The commands in code spans and on lines of their own. Of a chain such as `npm ci && npm test`, the steps that install. */
export function commandsIn(markdown: string): string[] {
  const lines = markdown.split('\n').flatMap((line) => {
    const spans = [...line.matchAll(/`([^`]+)`/g)].map(([, code = '']) => code);
    return spans.length > 0 ? spans : line.replace(/^\s*(\$ |- )?/, '').split(/\s+# (?:on macOS: )?/);
  });
  const installing = (line: string): string[] => line.split(' && ').filter((part) => step.test(part));
  return [...new Set(lines.map((line) => installing(line).join(' && ')).filter(Boolean))];
}

/** The strings in a syntax tree. A template's expressions become `<value>`. */
function stringsIn(node: unknown): string[] {
  if (typeof node !== 'object' || node === null) return [];
  const { type, value, quasis } = node as { type?: string; value: string; quasis: { cooked: string }[] };
  if (type === 'StringLiteral') return [value];
  const own = type === 'TemplateLiteral' ? [quasis.map(({ cooked }) => cooked).join('<value>')] : [];
  return [...own, ...Object.values(node).flatMap(stringsIn)];
}

/** A message quotes its commands in backticks. */
function messagesOf(file: string): string {
  const source = textOf(file);
  if (!/`(npm|gh release) /.test(source)) return '';
  const strings = stringsIn(parseSync(source, { syntax: 'typescript', tsx: file.endsWith('x') }));
  return strings.flatMap((text) => text.match(/`[^`]+`/g) ?? []).join('\n');
}

export interface Printed {
  readonly command: string;
  /** The files that print it. */
  readonly files: string;
}

export function printedCommands(): Printed[] {
  const sources = filesMatching(['{events,functions,infra,shared}/**/!(*.test|*.fixture).{ts,tsx,mjs}']);
  const texts = [
    ...[...pages, 'action.yml'].map((file) => ({ file, text: textOf(file) })),
    ...sources.map((file) => ({ file, text: messagesOf(file) })),
  ];
  const found = texts.flatMap(({ file, text }) => commandsIn(text).map((command) => ({ command, file })));
  return [...Map.groupBy(found, ({ command }) => command)].map(([command, places]) => ({
    command,
    files: places.map(({ file }) => file).join(', '),
  }));
}
