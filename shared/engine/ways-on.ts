import type { Run } from '../run/items.ts';

type Where = Pick<Run, 'environment' | 'pullRequest' | 'branch' | 'plan'>;

/** Commands that resolve a blocked line, with the flags for its run's scope. */
export interface WaysOn {
  readonly reconcile: string;
  readonly accept: string;
  readonly absorb: string;
  readonly adopt: string;
  readonly plan: string;
}

export function waysOn(line: string, run: Where): WaysOn {
  const where = placeOf(run);
  return {
    reconcile: `lockkeeper reconcile ${typedWord(line)}${where}`,
    accept: `lockkeeper accept ${typedWord(line)} --until 7d --reason "why"${where}`,
    absorb: `lockkeeper absorb ${typedWord(line)}${where}`,
    adopt: `lockkeeper adopt ${typedWord(line)}${where}`,
    plan: `lockkeeper plan${where}`,
  };
}

/** The command that confirms a manual step or its undo. */
export const confirmCommand = (line: string, run: Where): string => `lockkeeper confirm ${typedWord(line)}${placeOf(run)}`;

/** Flags that select a run's scope from any checked-out branch. Defaults are omitted. */
export function placeOf({ environment, pullRequest, branch, plan }: Where): string {
  const flags = [
    ...(environment === 'preview' ? [] : ['--env', typedWord(environment)]),
    ...(pullRequest === undefined ? ['--branch', typedWord(branch)] : ['--pr', String(pullRequest)]),
    ...(plan.name === 'main' ? [] : ['--plan', typedWord(plan.path)]),
  ];
  return flags.map((flag) => ` ${flag}`).join('');
}

/** Lists the three ways to resolve drift. @param absorbs whether `lockkeeper absorb` can copy any of the live values. */
export const waysFromDrift = ({ reconcile, absorb, accept, plan }: WaysOn, absorbs: boolean): string => {
  const makeIt = absorbs ? `\`${absorb}\`` : `edit the line to match, then run \`${plan}\``;
  return `To overwrite the change: \`${reconcile}\`. To keep it in the plan file: ${makeIt}. To allow it for now: \`${accept}\`.`;
};

/** Lists the options for an existing resource that Lockkeeper does not manage. */
export const waysFromUnknown = ({ adopt }: WaysOn): string =>
  `To adopt and overwrite the resource: \`${adopt}\`. To leave it unchanged, set its value to \`{ keep: true }\`. Or point the line at a different resource.`;

/** Quotes an argument for a POSIX shell if necessary. */
export const typedWord = (text: string): string => (/^[\w./@:-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
