/** Compares the selectors that a user typed with those that the command declares. */
import { spelled } from '../../../events/command-spelling.ts';
import { usageError } from '../../../shared/errors/error.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { ciFacts } from '../checkout/git/ci-variables.ts';
import { normalizeFacts, withoutEmpty } from '../checkout/git/ref-forms.ts';
import type { Context } from '../model/context.ts';
import { chosenPlan, type Invocation, type Selector } from '../model/input.ts';
import { type SelectorName, type Selectors, selectorNames } from './declarations.ts';

const givenSelectors = (flags: Selector): SelectorName[] =>
  selectorNames.filter((name) => (name === 'plan' ? chosenPlan(flags) : flags[name]) !== undefined);

/** As a script passes an unset variable. Such a flag counts as left out. */
export const emptySelectors = (flags: Partial<Selector>): SelectorName[] =>
  (['env', 'branch', 'sha'] as const).filter((name) => flags[name]?.trim() === '');

export const selectorsFor = (declared: Selectors, flags: Partial<Invocation>): Selectors =>
  declared.unless?.given(flags) ? selectorsFor(declared.unless.selectors, flags) : declared;

/** @throws LockkeeperError USAGE */
export function refuseSelectors(declared: Selectors, flags: Invocation): void {
  const given = givenSelectors(flags);
  const refusal = selectorsFor(declared, flags).refuses?.find(({ names }) => names.some((one) => given.includes(one)));
  if (refusal) throw usageError(refusal.message, refusal.hint);
}

/** A warning if the command ignores a selector. It is no error, because scripts pass the same flags to every command. */
export function unusedSelectorNote(name: string, declared: Selectors, flags: Invocation): string | undefined {
  const { uses, because, removes } = selectorsFor(declared, flags);
  const unused = givenSelectors(flags).filter((one) => !uses.includes(one));
  if (unused.length > 0) return `${noEffect(unused)} on ${spelled(name)}${because ? `: ${because}` : ''}.`;
  const empty = removes ? [] : emptySelectors(flags);
  return empty.length === 0 ? undefined : `${noEffect(empty)} without a value.`;
}

/** A note if a CI job names another branch but no commit, because from a terminal that selects the branch's tip. */
export function jobCommitNote(flags: Partial<Selector>, environment: Context['environment']): string | undefined {
  const job = ciFacts(environment);
  const { branch, pullRequest } = normalizeFacts(withoutEmpty({ branch: flags.branch, pullRequest: flags.pr }));
  if (!job.sha || !branch || branch === job.branch || pullRequest || job.pullRequest) return undefined;
  if (flags.sha || environment['LOCKKEEPER_CTX_SHA']) return undefined;
  return `This job releases its own commit ${job.sha.slice(0, 7)} in the scope of ${plain(branch)}. For that branch’s code, check it out and pass --sha.`;
}

/** For example `--pr and --sha have no effect`. */
export function noEffect(names: readonly SelectorName[]): string {
  const flags = names.map((name) => `--${name}`);
  return `${new Intl.ListFormat('en-GB').format(flags)} ${flags.length === 1 ? 'has' : 'have'} no effect`;
}
