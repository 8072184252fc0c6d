import { codes } from '../../../shared/errors/codes.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import type { Invocation } from '../model/input.ts';

/** The flags that a suggested command must repeat to act on the same state. */
export type Typed = Pick<Invocation, 'sim' | 'stateDir' | 'stack' | 'local'> & Partial<Pick<Invocation, 'env' | 'branch' | 'pr' | 'plan'>>;

export interface AnswerCommands {
  readonly approve: string;
  readonly reject: string;
}

/** The shortest digest prefix that commands accept. */
const digits = 12;

export function answersTo(digest: string, typed: Typed): AnswerCommands {
  const rest = `${digest.slice(0, digits)}${flagsOf(typed)}`;
  return { approve: `lockkeeper approve ${rest}`, reject: `lockkeeper reject ${rest}` };
}

/** An installation resumes runs by itself. Local runs advance only while a command is running. */
export const goesOnText = ({ stack }: Typed): string =>
  stack === undefined ? 'After the freeze, the next plan or apply in this folder resumes the run.' : 'The run resumes automatically after the freeze.';

const aboutState =
  /`(lockkeeper (absorb|accept|adopt|apply|approve|cancel|confirm|destroy|diff|drift|freeze|log|plan|prune|receipt|recover|reconcile|recreate|reject|retry|runs|show|tool-output|undo|unfreeze|unsaved-state|withdraw)\b[^`]*)`/g;

/** Commands that also need the scope and plan file flags. */
const aboutPlace: ReadonlySet<string> = new Set([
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
export function withFlags(text: string, typed: Typed): string {
  return text.replaceAll(aboutState, (_whole, command: string, verb: string) => {
    const place = aboutPlace.has(verb) && !/ --(env|branch|pr)\b/.test(command) ? placeFlags(typed) : '';
    const file = aboutPlace.has(verb) && !/ --plan\b/.test(command) ? planFlag(typed) : '';
    return `\`${command}${place}${file}${/ --(sim|stack|state-dir)\b/.test(command) ? '' : flagsOf(typed)}\``;
  });
}

/** Applies `withFlags` to every message in a report. */
export function reportAsTyped(report: RunReport, typedHere: Typed): RunReport {
  const typed = { ...typedHere, ...placeOfReport(report) };
  const text = (said: string): string => withFlags(said, typed);
  const problem = (one: Problem): Problem => ({ ...one, message: text(one.message), hint: text(one.hint ?? codes[one.code].hint) });
  return {
    ...report,
    ...(report.problem ? { problem: problem(report.problem) } : {}),
    warnings: report.warnings.map(problem),
    drift: report.drift.map((item) => ({ ...item, message: text(item.message) })),
    lines: report.lines.map((line) => ({
      ...line,
      ...(line.problem ? { problem: problem(line.problem) } : {}),
      ...(line.notes ? { notes: Object.fromEntries(Object.entries(line.notes).map(([name, said]) => [name, text(said)])) } : {}),
      ...(line.manual?.confirm === undefined ? {} : { manual: { ...line.manual, confirm: `${line.manual.confirm}${flagsOf(typed)}` } }),
    })),
  };
}

/** Prefers the report's scope, because the user may be on another branch. */
const placeOfReport = ({ environment, pullRequest }: RunReport): Partial<Typed> => ({
  ...(environment === 'preview' ? {} : { env: environment }),
  ...(pullRequest === undefined ? {} : { pr: pullRequest }),
});

function placeFlags({ env, branch, pr }: Typed): string {
  const flags = [...(env === undefined || env === 'preview' ? [] : ['--env', quoted(env)]), ...(pr === undefined ? branchFlag(branch) : ['--pr', String(pr)])];
  return flags.map((flag) => ` ${flag}`).join('');
}

const planFlag = ({ plan }: Typed): string => (plan === undefined || plan === usualPlan ? '' : ` --plan ${quoted(plan)}`);

const usualPlan = 'release.plan.yaml';

const branchFlag = (branch: string | undefined): string[] => (branch === undefined ? [] : ['--branch', quoted(branch)]);

function flagsOf({ sim, local, stateDir, stack }: Typed): string {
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
