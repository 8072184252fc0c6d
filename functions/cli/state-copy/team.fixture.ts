import { anyReader } from '../../../shared/advice/reader.ts';
import { problemSentences } from '../../../shared/advice/sentences.ts';
import { problemOf } from '../../../shared/errors/error.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import type { CommandResult } from '../../queries/result.ts';
import { type Clone, cloned } from '../checkout/clone.fixture.ts';
import { parseCommandLine } from '../command-line.ts';
import type { CommandName } from '../command-table.ts';
import { execute } from '../execute.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** A clone in which commands run in this process. */
export interface Team extends Clone {
  readonly notes: string[];
  context(more?: Variables): Context;
  run(line: string, more?: Variables): Promise<CommandResult>;
  /** The code, message and hint of the error that the command ends with. */
  refusal(line: string, more?: Variables): Promise<string>;
  /** The status of each line of an apply. */
  apply(flags: string, more?: Variables): Promise<Record<string, string>>;
}

export function openTeam(files: Readonly<Record<string, string>>, environment: Variables): Team {
  const clone = cloned(files);
  const notes: string[] = [];
  const context = (more: Variables = {}): Context => ({
    cwd: clone.folder,
    environment: { ...environment, ...more },
    reporter: { note: (text) => void notes.push(text), progress: { show: () => undefined, clear: () => undefined } },
    reader: anyReader,
    redactor: createRedactor(),
    signal: new AbortController().signal,
    log: () => undefined,
    version: 'test',
  });
  async function run(line: string, more?: Variables): Promise<CommandResult> {
    const { invocation } = parseCommandLine(line.trim().split(' '), 'test') as { invocation: Invocation };
    return execute(invocation.command as CommandName, invocation, context(more));
  }
  async function refusal(line: string, more?: Variables): Promise<string> {
    const problem = await run(line, more).then((result) => result.problem, problemOf);
    return problem ? `${problem.code} ${problemSentences(problem, anyReader)}` : 'not refused';
  }
  async function apply(flags: string, more?: Variables): Promise<Record<string, string>> {
    const { lines } = (await run(`apply ${flags}`, more)).report as RunReport;
    return Object.fromEntries(lines.map(({ id, status, problem }) => [id, problem?.message ?? status]));
  }
  return { ...clone, notes, context, run, refusal, apply };
}
