/** Neutral checks for commits that start no run. */
import { skippedText } from '../text/run/preview-state.ts';
import { type Check, checkName } from './check.ts';

export const renderNothingToDo = (): Check => ({
  name: 'lockkeeper',
  title: 'Nothing to do',
  summary: 'lockkeeper.yaml on the default branch maps this event to no environment.',
  text: '',
  conclusion: 'neutral',
});

/** The check of a commit from a fork. */
export const renderFork = (plan: string, environment: string): Check => ({
  name: checkName(plan, environment),
  title: 'From a fork: nothing is planned or applied',
  summary:
    'Lockkeeper does not read or run commits from forks. To deploy this commit, push the branch to this repository.',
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

/** The merge preview of a plan whose `paths` the pull request does not change. */
export const renderUnconcerned = (name: string): Check => ({
  name,
  title: 'Not planned: none of the plan’s paths changed',
  summary: skippedText({ state: 'skipped', reason: 'paths' }),
  text: '',
  conclusion: 'neutral',
});
