/** Finds the commands that Lockkeeper's results suggest. */
import { suggestionsIn } from '../../../scenarios/advice/suggestions.ts';
import type { Result } from '../hosts/host.ts';
import { type Branch, isLive, type Repository, scopeOf } from '../model/repository.ts';
import { branchOfResult } from './inbox.ts';

export interface Advice {
  readonly repository: Repository;
  readonly branch: Branch;
  readonly words: readonly string[];
}

/** `accept` and `absorb` are left out, because they change what a scope declares. */
const followed = new Set(['adopt', 'apply', 'destroy', 'forget', 'move', 'prune', 'reconcile', 'recreate', 'retry']);

const flagOf = (words: readonly string[], flag: string): string | undefined =>
  words.includes(flag) ? words[words.indexOf(flag) + 1] : undefined;

/** Nobody follows the advice of a preview that is gone, unless its removal failed. */
const isCurrent = (result: Result): boolean =>
  isLive(branchOfResult(result))
    ? result.actor.scope === scopeOf(branchOfResult(result)) && result.actor.does !== 'close'
    : result.actor.does !== 'apply';

/** The suggested commands that change something and have no `<placeholder>`. */
export const adviceIn = (result: Result): Advice[] =>
  (isCurrent(result) ? suggestionsIn(result.text()) : [])
    .filter(({ command, name }) => followed.has(name) && /^lockkeeper [^<]*$/.test(command))
    .map(({ argv, name: verb }) => {
      // The players give every command by its name, as a comment does.
      const words = [verb, ...argv.slice(argv[0] === verb ? 1 : 2)];
      const { repository } = result.actor;
      const [pr, name] = [flagOf(words, '--pr'), flagOf(words, '--branch')];
      const named = repository.branches.find((one) =>
        pr === undefined ? one.name === name : one.pullRequest === Number(pr),
      );
      return { repository, branch: named ?? branchOfResult(result), words };
    });
