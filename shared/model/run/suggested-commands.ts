import { shellQuote } from '../../text/shell-quote.ts';
import { defaultPlanPath } from '../config/plan.ts';
import type { RollbackRequest } from './rollback.ts';
import type { Run } from './run.ts';

type RunLocation = Pick<Run, 'environment' | 'pullRequest' | 'branch' | 'plan'>;

/** Commands that resolve a blocked line, with the flags for its run's scope. */
export interface SuggestedCommands {
  readonly reconcile: string;
  readonly accept: string;
  readonly absorb: string;
  readonly adopt: string;
  readonly plan: string;
}

export function suggestCommands(line: string, run: RunLocation): SuggestedCommands {
  const where = scopeFlagsOf(run);
  return {
    reconcile: `lockkeeper drift reconcile ${shellQuote(line)}${where}`,
    accept: `lockkeeper drift accept ${shellQuote(line)} --until 7d --reason "why"${where}`,
    absorb: `lockkeeper drift absorb ${shellQuote(line)}${where}`,
    adopt: `lockkeeper resource adopt ${shellQuote(line)}${where}`,
    plan: `lockkeeper plan${where}`,
  };
}

/** The command that confirms a manual step or its undo. */
export const confirmCommand = (line: string, run: RunLocation): string =>
  `lockkeeper run confirm ${shellQuote(line)}${scopeFlagsOf(run)}`;

/** Flags that select a run's scope from any checked-out branch. Defaults are omitted. */
export function scopeFlagsOf({ environment, pullRequest, branch, plan }: RunLocation): string {
  const flags = [
    ...(environment === 'preview' ? [] : ['--env', shellQuote(environment)]),
    ...(pullRequest === undefined ? ['--branch', shellQuote(branch)] : ['--pr', String(pullRequest)]),
    ...(plan.path === defaultPlanPath ? [] : ['--plan', shellQuote(plan.path)]),
  ];
  return flags.map((flag) => ` ${flag}`).join('');
}

/** Lists the three ways to resolve drift. @param absorbs whether `lockkeeper drift absorb` can copy any of the live values. */
export const driftHint = ({ reconcile, absorb, accept, plan }: SuggestedCommands, absorbs: boolean): string => {
  const keepLive = absorbs ? `\`${absorb}\`` : `edit the line to match, then run \`${plan}\``;
  return `To overwrite the change: \`${reconcile}\`. To keep it in the plan file: ${keepLive}. To allow it for now: \`${accept}\`.`;
};

/** Lists the options for an existing resource that Lockkeeper does not manage. */
export const adoptionHint = ({ adopt }: SuggestedCommands): string =>
  `To adopt and overwrite the resource: \`${adopt}\`. To leave it unchanged, edit the line to match, or use \`{ keep: true }\` where a value allows it. Or point the line at a different resource.`;

/** A rollback always means the default branch. */
export function rollbackCommand(
  { environment, plan }: Pick<RunLocation, 'environment' | 'plan'>,
  to?: string,
  { include = [], exclude = [], plan: name }: Pick<RollbackRequest, 'include' | 'exclude' | 'plan'> = {},
): string {
  return [
    `lockkeeper rollback --env ${shellQuote(environment)}`,
    ...(!name && plan.path === defaultPlanPath ? [] : [`--plan ${shellQuote(name ?? plan.path)}`]),
    ...(to === undefined ? [] : [`--to ${to.slice(0, 7)}`]),
    ...include.map((line) => `--include ${shellQuote(line)}`),
    ...exclude.map((line) => `--exclude ${shellQuote(line)}`),
  ].join(' ');
}
