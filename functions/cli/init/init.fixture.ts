import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Problem } from '../../../shared/errors/error.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { type Files, scratchFolder, writeFiles } from '../../../test/support/tools/git/repository.ts';
import { parseCommandLine } from '../command-line.ts';
import { initialize } from '../commands/setup/init.ts';
import type { Asking } from './questions.ts';

export interface Initialized {
  /** The parameters of each line by id, except `when_changed`. */
  readonly lines: Record<string, object>;
  /** One key of every line that has it, by id. */
  each(key: string): Record<string, unknown>;
  readonly plan: string;
  readonly policy: string;
  readonly warnings: readonly string[];
  /** What was printed. */
  readonly text: string;
}

type User = Omit<Asking, 'cwd'> & { readonly flags?: readonly string[] };

/** Runs `init` with a user's flags, terminal and variables. */
export const initAs = (user: User, files: Files, top?: string, path?: string): Promise<Initialized> =>
  init(files, top, undefined, path, user);

/** Writes the files to a repository, and runs `init` in it. */
export async function init(
  files: Files,
  top = scratchFolder(),
  below = '.',
  path = 'release.plan.yaml',
  { flags = [], ...asking }: User = {},
): Promise<Initialized> {
  writeFiles(top, files);
  const cwd = join(top, below);
  const parsed = parseCommandLine(['init', '--plan', path, ...flags], '1');
  if ('text' in parsed) throw new Error(parsed.text);
  const result = await initialize(parsed.invocation, { cwd, ...asking }, async () => ({
    exit: 0,
    document: { environment: 'preview', lines: [], drift: [] },
    text: () => '',
  }));
  const read = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  const plan = read(join(cwd, path));
  const changes: Record<string, unknown>[] = parse(plan)?.changes ?? [];
  return {
    lines: Object.fromEntries(
      changes.map(({ id, adapter: _a, op: _o, environments: _e, when_changed: _w, ...params }) => [id, params]),
    ),
    each: (key) => Object.fromEntries(changes.flatMap((line) => (key in line ? [[line['id'], line[key]]] : []))),
    plan,
    policy: read(join(top, 'lockkeeper.yaml')),
    warnings: (result.document['warnings'] as Problem[]).map(({ message, hint }) =>
      hint ? `${message} ${hint}` : message,
    ),
    text: result.text({ paint: painter(false), colour: false, width: 100 }).replace(/\s+/g, ' '),
  };
}

/** A root's backend block. */
export const backend = (key: string): string =>
  `terraform {\n  backend "s3" {\n    bucket = "b"\n    key = "${key}"\n  }\n}\n`;
