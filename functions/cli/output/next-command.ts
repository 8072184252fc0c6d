import { codes } from '../../../shared/errors/codes.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { isPlainMap } from '../../../shared/errors/quoted.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Invocation } from '../model/input.ts';
import type { Envelope } from './envelope.ts';

/** The flags that a suggested command must repeat to act on the same state. */
export type HintFlags = Pick<Invocation, 'sim' | 'stateDir' | 'stack' | 'local'> & Partial<Pick<Invocation, 'env' | 'branch' | 'pr' | 'plan' | 'command'>>;

export interface DecisionCommands {
  readonly approve: string;
  readonly reject: string;
}

/** The shortest digest prefix that commands accept. */
const digits = 12;

export function decisionCommands(digest: string, given: HintFlags): DecisionCommands {
  const rest = `${digest.slice(0, digits)}${targetFlags(given)}`;
  return { approve: `lockkeeper approve ${rest}`, reject: `lockkeeper reject ${rest}` };
}

/** An installation resumes runs by itself. Local runs advance only while a command is running. */
export const afterFreezeText = ({ stack }: HintFlags): string =>
  stack === undefined ? 'After the freeze, the next plan or apply in this folder resumes the run.' : 'The run resumes automatically after the freeze.';

const suggestedCommand =
  /`(lockkeeper (absorb|accept|adopt|apply|approve|cancel|confirm|destroy|diff|drift|freeze|log|plan|prune|receipt|recover|reconcile|recreate|reject|retry|runs|show|tool-output|undo|unfreeze|unsaved-state|withdraw)\b[^`]*)`/g;

/** Commands that also need the scope and plan file flags. */
const scopedCommands: ReadonlySet<string> = new Set([
  'absorb',
  'accept',
  'adopt',
  'apply',
  'confirm',
  'destroy',
  'drift',
  'plan',
  'prune',
  'reconcile',
  'recover',
  'recreate',
]);

/** Adds the user's flags to each backquoted `lockkeeper` command in a text, so that it can be pasted. Keeps flags that a command already has. */
export function withFlags(text: string, given: HintFlags): string {
  const flagged = withStack(text, given.stack).replaceAll(suggestedCommand, (whole, command: string, verb: string) => {
    if (command.endsWith(' --help')) return whole;
    const scope = scopedCommands.has(verb) && !/ --(env|branch|pr)\b/.test(command) ? scopeFlags(given) : '';
    const file = scopedCommands.has(verb) && !/ --plan\b/.test(command) ? planFlag(given) : '';
    return `\`${command}${scope}${file}${/ --(sim|local|stack|state-dir)\b/.test(command) ? '' : targetFlags(given)}\``;
  });
  return given.command ? flagged.replace('<command> --help', `${given.command} --help`) : flagged;
}

/** Names the installation in suggested commands that manage one. Otherwise they would act on the default installation. */
export const withStack = (text: string, stack: string | undefined): string =>
  text.replaceAll(/`(lockkeeper (?:setup|secrets|doctor)\b[^`]*)`/g, (whole, command: string) =>
    stack === undefined || / --(stack|sim|help)\b/.test(command) ? whole : `\`${command} --stack ${quoted(stack)}\``,
  );

/** Also fills in the code's default hint. */
export const problemWithFlags = (problem: Problem, given: HintFlags): Problem => ({
  ...problem,
  hint: withFlags(problem.hint ?? codes[problem.code].hint, given),
});

/** The fields that lead to suggested commands. Others, such as `outputs`, hold the user's data. */
const suggestionFields = ['error', 'receipt', 'lines', 'problem', 'manual', 'drift', 'warnings', 'message', 'hint', 'confirm'];

/** Applies `withFlags` to JSON output. Without `--sim` or `--stack`, a suggested command would act on other state. */
export function envelopeWithFlags(envelope: Envelope, given: HintFlags): Envelope {
  function visit(value: unknown, field?: string): unknown {
    if (typeof value === 'string') return field === 'confirm' ? `${value}${targetFlags(given)}` : withFlags(value, given);
    if (Array.isArray(value)) return value.map((item) => visit(item));
    if (!isPlainMap(value)) return value;
    return { ...value, ...Object.fromEntries(suggestionFields.filter((name) => name in value).map((name) => [name, visit(value[name], name)])) };
  }
  return visit(envelope) as Envelope;
}

/** Applies `withFlags` to every message in a report. */
export function reportWithFlags(report: RunReport, given: HintFlags): RunReport {
  const scoped = { ...given, ...scopeOfReport(report) };
  const text = (message: string): string => withFlags(message, scoped);
  const problem = (one: Problem): Problem => ({ ...problemWithFlags(one, scoped), message: text(one.message) });
  return {
    ...report,
    ...(report.problem ? { problem: problem(report.problem) } : {}),
    warnings: report.warnings.map(problem),
    drift: report.drift.map((item) => ({ ...item, message: text(item.message) })),
    lines: report.lines.map((line) => ({
      ...line,
      ...(line.problem ? { problem: problem(line.problem) } : {}),
      ...(line.notes ? { notes: Object.fromEntries(Object.entries(line.notes).map(([name, message]) => [name, text(message)])) } : {}),
      ...(line.manual?.confirm === undefined ? {} : { manual: { ...line.manual, confirm: `${line.manual.confirm}${targetFlags(scoped)}` } }),
    })),
  };
}

/** Prefers the report's scope, because the user may be on another branch. */
const scopeOfReport = ({ environment, pullRequest }: RunReport): Partial<HintFlags> => ({
  ...(environment === 'preview' ? {} : { env: environment }),
  ...(pullRequest === undefined ? {} : { pr: pullRequest }),
});

function scopeFlags({ env, branch, pr }: HintFlags): string {
  const flags = [...(env === undefined || env === 'preview' ? [] : ['--env', quoted(env)]), ...(pr === undefined ? branchFlag(branch) : ['--pr', String(pr)])];
  return flags.map((flag) => ` ${flag}`).join('');
}

const planFlag = ({ plan }: HintFlags): string => (plan === undefined || plan === defaultPlanPath ? '' : ` --plan ${quoted(plan)}`);

const defaultPlanPath = 'release.plan.yaml';

const branchFlag = (branch: string | undefined): string[] => (branch === undefined ? [] : ['--branch', quoted(branch)]);

function targetFlags({ sim, local, stateDir, stack }: HintFlags): string {
  const flags = [
    ...(sim ? ['--sim'] : []),
    ...(local ? ['--local'] : []),
    ...(stateDir === '.lockkeeper' ? [] : ['--state-dir', quoted(stateDir)]),
    ...(stack === undefined ? [] : ['--stack', quoted(stack)]),
  ];
  return flags.map((flag) => ` ${flag}`).join('');
}

/** Quotes an argument for a POSIX shell. */
const quoted = (word: string): string => (/^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
