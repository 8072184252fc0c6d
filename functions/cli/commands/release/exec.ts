import { basename } from 'node:path';
import {
  type ExecRequest,
  maxExecVariables,
  outputReferencePattern,
  variableNamePattern,
} from '../../../../events/exec-request.ts';
import { codedError, usageError } from '../../../../shared/errors/error.ts';
import { isPluginsVariable } from '../../../../shared/input/plugins-variable.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { createOneTimeKey } from '../../../../shared/secrets/one-time-key.ts';
import { type ExecLogEntry, readExecLog, readValues } from '../../../../shared/store/runs/exec-outputs.ts';
import { throwIfInterrupted } from '../../../queries/interrupted.ts';
import type { CommandResult } from '../../../queries/result.ts';
import type { Backend } from '../../backends/backend.ts';
import type { Context } from '../../model/context.ts';
import type { Input } from '../../model/input.ts';
import { runResult } from '../../output/run-result.ts';
import { hiddenEnvironments, hiddenNotes } from '../../queries/hidden-environments.ts';

type ExecInput = Input<never, 'with' | 'program' | 'log' | 'json'>;
type ExecContext = Pick<Context, 'cwd' | 'redactor' | 'signal' | 'runProgram'> & {
  readonly backend: Pick<Backend, 'run' | 'read'>;
};

/**
 * Runs a program with outputs in its environment. The values are decrypted only here, and never become part of the
 * result.
 */
export async function execCommand(input: ExecInput, context: ExecContext): Promise<CommandResult> {
  const { backend, redactor, runProgram } = context;
  const [file, ...args] = input.program ?? [];
  if (input.log)
    return file === undefined && !input.with
      ? showLog(context, input.env)
      : misused('--log takes no program or --with.');
  // mutation-point: exec.terminal-only
  if (!runProgram)
    throw codedError('POLICY_DENIED', 'exec is available only on the command line.', 'Ask a person to run it.');
  if (!file) return misused('Name the program to run, after `--`.');
  if (input.json) return misused('--json cannot be used with a program, which writes its own output.');
  const key = createOneTimeKey();
  const program = redactor.mask(basename(file)).slice(0, 255) || 'unknown';
  const exec = { variables: parseVariables(input.with ?? []), program, publicKey: key.publicKey };
  const { report } = await backend.run({ ...input, intent: 'plan', options: { reconcile: false, exec } });
  if (report.status !== 'complete') return { ...failure(runResult(report, input)), report };
  const values = await backend.read(({ store }) => readValues(store.table, report.run, key));
  // Node's own error would quote the value.
  const invalid = exec.variables.find(({ name }) => values[name]?.includes('\0'));
  if (invalid) return misused(`${invalid.from} contains a NUL character, which no environment variable can hold.`);
  throwIfInterrupted(context.signal);
  const { exit, problem } = await runProgram(file, args, values);
  return problem ? failure({ exit, problem }) : { exit, document: {}, text: () => '' };
}

/** stdout belongs to the program, so an error goes to stderr. */
function failure({ exit, problem }: Pick<CommandResult, 'exit' | 'problem'>): CommandResult {
  const error = problem ?? { code: 'CANCELLED', message: 'The run was stopped before it had read the outputs.' };
  return {
    exit: exit || 1,
    problem: error,
    document: {},
    text: () => '',
    pieces: () => [],
    diagnostics: () => ({ error, notes: [] }),
  };
}

function misused(message: string): never {
  throw usageError(message, { verb: 'help', name: 'exec', when: 'For examples' });
}

/** An invalid argument is not quoted, because it may be the secret itself. */
function parseVariables(given: readonly string[]): ExecRequest['variables'] {
  if (given.length === 0 || given.length > maxExecVariables)
    misused(`Give --with NAME=<line>.<output>, at least once and at most ${maxExecVariables} times.`);
  const variables = given.map((text, at) => {
    const [, name = '', from = ''] = /^([^=]*)=(.*)$/.exec(text) ?? [];
    if (isPluginsVariable(name)) misused(`--with cannot set ${name}, because a plan would then choose the plugins.`);
    if (variableNamePattern.test(name) && outputReferencePattern.test(from)) return { name, from };
    const which = given.length > 1 ? `--with number ${at + 1}` : '--with';
    return misused(`${which} must be NAME=<line>.<output>, such as DATABASE_URL=db.connection_string.`);
  });
  const twice = variables.find(({ name }, at) => variables.findIndex((other) => other.name === name) < at);
  return twice ? misused(`--with sets ${twice.name} twice.`) : variables;
}

async function showLog({ backend, cwd }: ExecContext, env: string | undefined): Promise<CommandResult> {
  const { entries, hidden } = await backend.read(async (state) => {
    // --env does not filter the log, but is refused if the other database role has that environment.
    if (env !== undefined) await hiddenEnvironments(state, cwd, env);
    return {
      entries: await readExecLog(state.store.table, state.repository.id),
      hidden: await hiddenEnvironments(state, cwd),
    };
  });
  const rows = entries.length === 0 ? ['No outputs were given to a program.'] : [heading, ...entries.map(logRow)];
  return {
    exit: 0,
    document: { entries, ...(hidden.length > 0 && { hidden }) },
    text: () => `${[...rows, ...hiddenNotes(hidden)].join('\n')}\n`,
  };
}

const heading = 'Outputs given to programs (time in UTC, run, user, scope, plan, program, outputs):';

const logRow = ({ at, run, user, environment, scope, plan, program, variables }: ExecLogEntry): string =>
  [
    at.slice(0, 19).replace('T', ' '),
    run.slice(0, 12),
    ...[user, `${environment}/${scope}`, plan, program].map((text) => plain(text)),
    variables.map(({ name, from }) => `${name}=${from}`).join(' '),
  ].join('  ');
