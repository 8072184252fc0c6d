/** Messages name a command briefly, as in `lockkeeper resource prune db` or `lockkeeper run retry <run>`. This makes it runnable for a reader on any branch. */

import { named, spelled } from '../../../events/command-spelling.ts';
import { shellQuote } from '../../text/shell-quote.ts';
import { defaultPlanPath } from '../config/plan.ts';
import type { Run } from './run.ts';
import { isRemoval } from './run-kind.ts';

/** What a message is about. Unknown parts are left as the message wrote them. */
export interface CommandContext {
  readonly environment?: string | undefined;
  readonly pullRequest?: number | undefined;
  readonly branch?: string | undefined;
  /** The value of `--plan`. */
  readonly plan?: string | undefined;
  /** Stands for `plan` if the reader may be in a folder where that path means another plan. */
  readonly planName?: string | undefined;
  readonly run?: string | undefined;
  readonly line?: string | undefined;
  readonly digest?: string | undefined;
  readonly installation?: string | undefined;
  readonly sim?: boolean | undefined;
  readonly local?: boolean | undefined;
  readonly stateDir?: string | undefined;
}

/** A removal does not know whether there are other plans. Locally, `main` may be the name of any file. */
export function nameInCommands(
  { kind, plan }: Pick<Run, 'kind' | 'plan'>,
  { amongPlans, isLocal }: { readonly amongPlans: true | undefined; readonly isLocal: boolean },
): string | undefined {
  return amongPlans || (isRemoval(kind) && (!isLocal || plan.path === defaultPlanPath)) ? plan.name : undefined;
}

export function contextOfRun(run: Run): CommandContext {
  const { id, environment, pullRequest, branch, plan, approval, settings, request } = run;
  const planName = nameInCommands(run, {
    amongPlans: settings.amongPlans,
    isLocal: request.options.localUser !== undefined,
  });
  return {
    environment,
    pullRequest,
    branch,
    plan: plan.path,
    ...(planName && { planName }),
    run: id,
    digest: approval.request?.digest,
  };
}

const verbs = (names: string): ReadonlySet<string> => new Set(names.split(' '));

/** These act on one plan, environment and scope. */
const scopeCommands = verbs(
  'absorb accept adopt apply confirm destroy drift exec forget move plan prune reconcile recover recreate',
);
/** These do so unless they name a run or a digest. */
const scopeCommandsIfBare = verbs('receipt show');
const installationCommands = verbs('doctor secrets setup');
/** These use no state, or name it themselves. Any command that this file does not list gets the flags that select it. */
const offlineCommands = verbs('completion init recipes schema simulate state validate');

/** Matches a command in backticks, and captures it without them. */
export const commandSpan = /`(lockkeeper [a-z][^`]*)`/g;

export const suggestsCommand = (text: string): boolean => text.includes('`lockkeeper ');

/** Whether a command in the text still has a placeholder such as `<line>`. */
export const hasPlaceholder = (text: string): boolean => /`lockkeeper [^`]*</.test(text);

/** Applies {@link completeCommand} to each command in backticks. */
export const completeCommands = (text: string, context: CommandContext): string =>
  text.replaceAll(commandSpan, (_, command: string) => `\`${completeCommand(command, context)}\``);

/** A command with its name, such as `lockkeeper retry`, in place of its spelling. */
export const byName = (command: string): string => command.replace(/(?<=^lockkeeper ).*/s, named);

/**
 * Fills in placeholders and adds the missing flags. Idempotent. A command about another scope or plan must name it itself. Stored messages
 * may use an alias, which is replaced.
 */
export function completeCommand(written: string, context: CommandContext): string {
  const command = byName(written).replace(/'[^']*'|"[^"]*"| -- .*| --stack(?= )/g, (part) =>
    part === ' --stack' ? ' --installation' : part,
  );
  return completeNamed(command, context).replace(/(?<=^lockkeeper ).*/s, spelled);
}

function completeNamed(written: string, context: CommandContext): string {
  // What follows `--` belongs to the program of `exec`.
  const [, own, program] = /^(lockkeeper exec.*?)( -- .*)$/.exec(written) ?? [];
  if (own) return completeNamed(own, context) + program;
  const command = withPlanName(fillPlaceholders(written, context), context);
  const [, verb = '', argument = '--'] = command.split(' ');
  // A flag's name inside a quoted value is not a flag.
  const unquoted = command.replace(/'[^']*'|"[^"]*"/g, '');
  const unless = (names: string, flags: string): string =>
    new RegExp(` --(${names})(?![\\w-])`).test(unquoted) ? '' : flags;
  if (unquoted.endsWith(' --help') || (verb === 'drift' && argument === 'ingest')) return command;
  if (verb === 'validate') return command + unless('plan', planFlag(context));
  if (offlineCommands.has(verb)) return command;
  if (installationCommands.has(verb))
    return command + unless('installation|sim', flag('installation', context.installation));
  const isScoped = scopeCommands.has(verb) || (scopeCommandsIfBare.has(verb) && argument.startsWith('--'));
  const where = isScoped
    ? unless('env|branch|pr', scopeFlags(context, verb)) + unless('plan|all-plans', planFlag(context))
    : '';
  return command + where + unless('sim|local|installation|state-dir', stateFlags(context));
}

/** Messages are written with the plan's path. */
function withPlanName(command: string, { plan, planName }: CommandContext): string {
  if (plan === undefined || planName === undefined) return command;
  return command.replace(/ --plan (?:'[^']*'|\S+)|'[^']*'|"[^"]*"/g, (part) =>
    part === flag('plan', plan) ? flag('plan', planName) : part,
  );
}

function fillPlaceholders(command: string, { run, line, digest, environment, installation }: CommandContext): string {
  const values: Record<string, string | undefined> = {
    run: run?.slice(0, 12),
    line,
    digest: digest?.slice(0, 12),
    environment,
  };
  return command
    .replace(/^lockkeeper retry(?=$| --)/, '$& <run>')
    .replace(' --installation <name>', (whole) => flag('installation', installation) || whole)
    .replace(/(?<= )<(run|line|digest|environment)>(?= |$)/g, (whole, name: string) =>
      values[name] ? shellQuote(values[name]) : whole,
    );
}

/** `drift` has no default environment. */
function scopeFlags({ environment, pullRequest, branch }: CommandContext, verb: string): string {
  const env = environment === 'preview' && verb !== 'drift' ? '' : flag('env', environment);
  return env + (pullRequest === undefined ? flag('branch', branch) : flag('pr', String(pullRequest)));
}

const planFlag = ({ plan, planName }: CommandContext): string =>
  flag('plan', planName ?? (plan === defaultPlanPath ? undefined : plan));

/** The flags that select the installation, the simulator or the state folder, each after a space. */
export const stateFlags = ({ sim, local, stateDir, installation }: CommandContext): string =>
  `${sim ? ' --sim' : ''}${local ? ' --local' : ''}${stateDir === '.lockkeeper' ? '' : flag('state-dir', stateDir)}${flag('installation', installation)}`;

const flag = (name: string, value: string | undefined): string =>
  value === undefined ? '' : ` --${name} ${shellQuote(value)}`;
