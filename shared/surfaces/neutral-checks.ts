/** Neutral checks for commits that start no run. */
import { type Check, checkName } from './check.ts';

export const renderNothingToDo = (): Check => ({
  name: 'lockkeeper',
  title: 'Nothing to do',
  summary: 'The policy on the default branch lets this event touch no environment.',
  text: '',
  conclusion: 'neutral',
});

/** The check of a commit from a fork. */
export const renderFork = (plan: string, environment: string): Check => ({
  name: checkName(plan, environment),
  title: 'From a fork: nothing is planned or applied',
  summary: 'Nothing of this commit was read, no secret was opened and nothing was written. Push the branch to the repository itself to have it released.',
  text: '',
  conclusion: 'neutral',
});

/** The check of a pull request whose author `exclude_bots` covers. */
export const renderExcludedBot = (name: string): Check => ({
  name,
  title: 'Opened by a bot: nothing is planned or applied',
  summary:
    '`exclude_bots` in `lockkeeper.yaml` excludes the author of this pull request. To get a preview, review the change and open your own pull request with it.',
  text: '',
  conclusion: 'neutral',
});
