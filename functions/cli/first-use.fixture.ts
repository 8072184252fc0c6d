import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { problemSentences } from '../../shared/advice/sentences.ts';
import { codes } from '../../shared/errors/codes.ts';
import { type Problem, problemOf } from '../../shared/errors/error.ts';
import { createRedactor } from '../../shared/redact/redactor.ts';
import { painter } from '../../shared/render/terminal/paint.ts';
import { readerOf } from '../queries/reader.ts';
import type { CommandResult, Screen } from '../queries/result.ts';
import { parseCommandLine } from './command-line.ts';
import type { CommandName } from './command-table.ts';
import { execute } from './execute.ts';
import type { Invocation } from './model/input.ts';

interface Typed {
  readonly exit: number;
  /** What a terminal of 100 columns shows, without progress. */
  readonly text: string;
  readonly document: CommandResult['document'];
  readonly problem?: Problem | undefined;
  /** The warnings of `validate` about placeholders. They are not in `document`, because most new plans have some. */
  readonly placeholders?: readonly Problem[];
}

export interface NewRepository {
  readonly root: string;
  write(files: Readonly<Record<string, string>>): void;
  git(...args: string[]): void;
  commit(): void;
  lockkeeper(...args: string[]): Promise<Typed>;
  lockkeeperIn(folder: string, ...args: string[]): Promise<Typed>;
}

const screen: Screen = { paint: painter(false), colour: false, width: 100, columns: 100 };

/** An empty git repository of a user without credentials. Commands run in this process. */
export function newRepository(): NewRepository {
  const root = mkdtempSync(join(tmpdir(), 'lockkeeper-first-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  function git(...args: string[]): void {
    const identity = ['-c', 'user.name=ada', '-c', 'user.email=a@example.test', '-c', 'commit.gpgsign=false'];
    execFileSync('git', [...identity, ...args], { cwd: root, stdio: 'pipe' });
  }
  git('init', '--initial-branch', 'main');
  return {
    root,
    git,
    write(files) {
      for (const [path, text] of Object.entries(files)) {
        mkdirSync(dirname(join(root, path)), { recursive: true });
        writeFileSync(join(root, path), text);
      }
    },
    commit() {
      git('add', '--all');
      git('commit', '--allow-empty', '--message', 'change');
    },
    lockkeeper: (...args) => type(root, args),
    lockkeeperIn: (folder, ...args) => type(join(root, folder), args),
  };
}

function withPlaceholdersApart({ document }: CommandResult): Pick<Typed, 'document' | 'placeholders'> {
  const all = document['warnings'] as readonly Problem[];
  const placeholders = all.filter(({ message }) => message.includes('still has the placeholder'));
  return { document: { ...document, warnings: all.filter((one) => !placeholders.includes(one)) }, placeholders };
}

async function type(cwd: string, args: readonly string[]): Promise<Typed> {
  const { invocation } = parseCommandLine(args, 'test') as { invocation: Invocation };
  try {
    const result = await execute(invocation.command as CommandName, invocation, {
      cwd,
      environment: {},
      reporter: { note: () => undefined, progress: { show: () => undefined, clear: () => undefined } },
      redactor: createRedactor(),
      signal: new AbortController().signal,
      log: () => undefined,
      version: 'test',
    });
    const notes = result.diagnostics?.(screen).notes ?? [];
    const text = result.text(screen) + notes.map((note) => `${note}\n`).join('');
    return { ...result, text, ...(invocation.command === 'validate' && withPlaceholdersApart(result)) };
  } catch (error) {
    const problem = problemOf(error);
    if (problem.code === 'INTERNAL') throw error;
    return {
      exit: codes[problem.code].exit,
      text: problemSentences(problem, readerOf(invocation)),
      document: {},
      problem,
    };
  }
}
