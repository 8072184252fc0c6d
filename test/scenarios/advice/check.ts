/** The invariant that a suggested command is valid where it is printed, and addresses what the message is about. */

import { parseComment } from '../../../events/comments/comment-commands.ts';
import type { Invocation } from '../../../functions/cli/model/input.ts';
import { isPausedOrDone } from '../../../functions/cli/runs/poll-run.ts';
import { problemOf } from '../../../shared/errors/error.ts';
import { isReadOnly } from '../../../shared/model/run/purpose/purpose.ts';
import { scopeName } from '../../../shared/plan/scope.ts';
import { hintFlagsOf, planPath, type ScenarioFixture } from '../fixture.ts';
import { findControl } from './controls.ts';
import { submitForm } from './job-form.ts';
import type { Message } from './messages.ts';
import { invocationOf, type Suggestion } from './suggestions.ts';

/** The branch that the reader of a message has checked out. */
export const elsewhere = 'some-other-branch';

export const wrongAdvice = (fixture: ScenarioFixture, message: Message): string[] => [
  ...(leadsNowhere(fixture, message)
    ? [`advice (${message.channel}): a stopped run offers no step: ${message.text}`]
    : []),
  ...(/`\/?lockkeeper [^`\n]*…$/m.test(message.text)
    ? [`advice (${message.channel}): a command was cut: ${message.text}`]
    : []),
  ...message.suggestions.flatMap((suggestion) => {
    const why = whyWrong(fixture, message, suggestion);
    return why === undefined
      ? []
      : [`advice (${message.channel}): \`${suggestion.command}\` ${why}. It is suggested in: ${suggestion.sentence}`];
  }),
];

/** A run that only reads is repeated by its command. JSON has codes, and a request's keys, in place of steps. */
function leadsNowhere({ house }: ScenarioFixture, { channel, run, text, suggestions }: Message): boolean {
  if (!run || suggestions.length > 0 || channel === 'JSON' || isReadOnly(run.kind) || !isPausedOrDone(run))
    return false;
  const { status = 'complete', problem } = house.report(run.id) ?? {};
  if (problem?.code === 'USAGE') return false;
  return status !== 'complete' && status !== 'skipped' && !text.includes('Nobody can approve');
}

function whyWrong(fixture: ScenarioFixture, message: Message, suggestion: Suggestion): string | undefined {
  const { command, control, conditional } = suggestion;
  if (control) return conditional || findControl(fixture, control, message.run) ? undefined : 'does not exist';
  return command.startsWith('/') ? wrongComment(message, suggestion) : wrongCommand(fixture, message, suggestion);
}

function wrongComment(message: Message, { command, sentence }: Suggestion): string | undefined {
  const pull = pullNamedIn(sentence) ?? message.pull;
  if (!pull) return 'is a comment, but the message is not on a pull request';
  if (/[<…]/.test(command)) return 'has a placeholder or was shortened';
  const parsed = parseComment(command)?.command;
  if (!parsed || parsed.unclear) return 'is not understood';
  const needsScope = parsed.prune ?? (parsed.lineCommand?.verb === 'confirm' ? undefined : parsed.lineCommand);
  return needsScope && !pull.open && !pull.merged ? 'is refused on a closed pull request' : undefined;
}

/** A channel without comments says where to post one. */
function pullNamedIn(sentence: string): { open: boolean; merged: boolean } | undefined {
  if (/on (a merged|any|the) pull request/.test(sentence)) return { open: false, merged: true };
  return /on pull request \d/.test(sentence) ? { open: true, merged: false } : undefined;
}

function wrongCommand(fixture: ScenarioFixture, message: Message, suggestion: Suggestion): string | undefined {
  const { command, argv, form } = suggestion;
  if (command.includes('…')) return 'was shortened';
  const placeholder = argv.find((word) => isKnown(word, message));
  if (placeholder) return `leaves ${placeholder} to the reader`;
  try {
    const invocation = invocationOf({ argv: argv.map((word) => (word === '<command>' ? 'plan' : word)) });
    if (!invocation) return undefined;
    if (form !== undefined && message.run) submitForm(fixture, suggestion, message.run);
    return wrongState(fixture, invocation) ?? wrongRun(fixture, invocation) ?? wrongScope(message, invocation);
  } catch (error) {
    return `is refused: ${problemOf(error).message}`;
  }
}

/** Whether the word is a placeholder for something that Lockkeeper knows. An error of a command without a run may explain the syntax. */
function isKnown(word: string, { run, typed }: Message): boolean {
  const name = /^<(.+)>$/.exec(word)?.[1];
  if (name === undefined) return false;
  return (
    name === 'stack' || !typed || run !== undefined || (typed as unknown as Record<string, unknown>)[name] !== undefined
  );
}

const stateless: readonly string[] = ['completion', 'init', 'recipes', 'schema', 'simulate', 'validate'];
const unscoped: readonly string[] = [
  ...stateless,
  'clean-up',
  'doctor',
  'freeze',
  'hold',
  'keys',
  'retire',
  'runs',
  'secrets',
  'setup',
  'status',
  'ui',
  'unfreeze',
  'unhold',
];

export const isStateless = ({ command, ingest }: Invocation): boolean =>
  stateless.includes(command) || command.split(' ')[0] === 'state' || ingest !== undefined;

function wrongState(fixture: ScenarioFixture, invocation: Invocation): string | undefined {
  const [wanted, { installation }] = [hintFlagsOf(fixture).installation, invocation];
  return isStateless(invocation) || installation === wanted
    ? undefined
    : `uses ${installation ?? 'local state'}, not ${wanted ?? 'local state'}`;
}

const wrongRun = ({ house }: ScenarioFixture, { run }: Invocation): string | undefined =>
  run === undefined || run.startsWith('<') || house.runs().some(({ id }) => id.startsWith(run))
    ? undefined
    : 'names no run';

export const isScoped = ({ command, run, digest, ingest }: Invocation): boolean =>
  !unscoped.includes(command) && (run ?? digest ?? ingest) === undefined;

/** The environment and scope that a command selects for a reader on another branch. */
const targetOf = ({
  command,
  env = 'preview',
  pr,
  branch = command === 'rollback' ? 'main' : elsewhere,
}: Invocation): string => `${env}/${scopeName({ pullRequest: pr, branch, defaultBranch: 'main' })}`;

/** A message may point to another scope if it names that scope, and to another plan with `--plan`. */
function wrongScope({ run, typed, pull, text }: Message, invocation: Invocation): string | undefined {
  if (!isScoped(invocation)) return undefined;
  const target = targetOf(invocation);
  const [environment = '', scope = ''] = target.split('/');
  const about = run
    ? `${run.environment}/${run.scope}`
    : typed
      ? targetOf(typed)
      : `${environment}/${pull && !(pull.merged && scope === 'main') ? `pr-${pull.number}` : 'main'}`;
  const prose = text.replaceAll(/`lockkeeper [^`]*`/g, '');
  const isNamed = prose.includes(environment) && (scope === 'main' || prose.includes(scope));
  if (run || typed ? target !== about && !isNamed : target !== about || !(pull || isNamed))
    return `selects ${target}, but the message is about ${about}`;
  const plan = run?.plan.path ?? typed?.plan ?? planPath;
  return invocation.plan === planPath && plan !== planPath && !text.includes(`--plan ${planPath}`)
    ? `selects the default plan, not ${plan}`
    : undefined;
}
