/** Spells a step for the command line, so that it can be pasted on any branch. */

import { spelled } from '../../events/command-spelling.ts';
import type { FlagValue, Step, StepScope } from '../errors/advice.ts';
import { type VerbRow, verbs } from '../errors/verbs.ts';
import { defaultPlanPath } from '../model/config/plan.ts';
import { shellQuote } from '../text/shell-quote.ts';
import type { StateOptions, Topic } from './reader.ts';

type Context = Topic & StateOptions;
type Argument = NonNullable<VerbRow['takes']>[number];

/** The shortest prefix of a digest that commands accept. Run ids are cut to the same length. */
const idLength = 12;

export function commandOf(step: Step, context: Context = {}): string {
  if (step.verb === 'help') return helpCommand(step.name ?? context.command ?? '<command>');
  const row: VerbRow = verbs[step.verb];
  const [words = '', ...fixed] = row.command.split(/ (?=--)/);
  const values = (row.takes ?? []).map((name) => {
    const value = argumentOf(name, step, context);
    return value === undefined || value === `<${name}>` ? `<${name}>` : shellQuote(value);
  });
  const { until, reason } = row.needs ?? {};
  return [
    'lockkeeper',
    words,
    ...values,
    ...fixed,
    ...flagWords({ ...step.flags, until }),
    ...(reason === undefined ? [] : [`--reason "${reason}"`]),
    ...flagWords(selectors[row.selects](step, context)),
  ].join(' ');
}

const helpCommand = (name: string): string => ['lockkeeper', spelled(name), '--help'].filter(Boolean).join(' ');

/** Undefined if neither the step nor the message names it. */
export function argumentOf(name: Argument, step: Step, topic: Topic): string | undefined {
  if (name === 'environment') return step.scope?.environment ?? topic.environment;
  if (name === 'name') return step.name;
  const value = step[name] ?? topic[name];
  return name === 'line' ? value : value?.slice(0, idLength);
}

/** A step that names an environment, a pull request or a branch takes none of the three from the message. */
export function scopeOf({ scope = {} }: Step, topic: Topic): StepScope {
  const isNamed = (scope.environment ?? scope.pullRequest ?? scope.branch) !== undefined;
  const { environment, pullRequest, branch } = isNamed ? scope : topic;
  return { environment, pullRequest, branch, plan: scope.plan ?? topic.plan };
}

export type Flags = Readonly<Record<string, FlagValue>>;

export const flagWords = (flags: Flags): string[] =>
  Object.entries(flags).flatMap(([name, value]) => {
    if (value === undefined || value === false) return [];
    if (value === true) return [`--${name}`];
    if (typeof value === 'object' && 'blank' in value) return [`--${name} <${value.blank}>`];
    return [value].flat().map((item) => `--${name} ${shellQuote(item)}`);
  });

const selectors: Readonly<Record<VerbRow['selects'], (step: Step, context: Context) => Flags>> = {
  scope(step, context) {
    const { environment, pullRequest, branch, plan } = scopeOf(step, context);
    // A scan has no default environment.
    const env = environment === 'preview' && step.verb !== 'scan' ? undefined : environment;
    const owner = pullRequest === undefined ? { branch } : { pr: String(pullRequest) };
    return { env, ...owner, plan: planWord(plan, context), ...stateFlags(context) };
  },
  environment({ verb, scope = {} }, context) {
    const row: VerbRow = verbs[verb];
    const env = row.takes?.includes('environment') ? undefined : scope.environment;
    return { env, plan: scope.plan && planWord(scope.plan, context), ...stateFlags(context) };
  },
  state: (_, context) => stateFlags(context),
  installation: ({ flags = {} }, { installation }) => ('sim' in flags ? {} : { installation }),
  plan: (step, context) => ({ plan: planWord(scopeOf(step, context).plan, context) }),
  nothing: () => ({}),
};

function planWord(plan: string | undefined, topic: Topic): string | undefined {
  if (plan === topic.plan && topic.planName !== undefined) return topic.planName;
  return plan === defaultPlanPath ? undefined : plan;
}

export const stateFlags = ({ sim, local, stateDir, installation }: StateOptions): Flags => ({
  sim,
  local,
  'state-dir': stateDir === '.lockkeeper' ? undefined : stateDir,
  installation,
});
