import type { Policy } from '../model/config/policy.ts';
import type { PullRequest } from '../ports/code-host.ts';

/** Whether `exclude_bots` covers the author of a pull request. An App matches with or without its `[bot]` suffix. */
export function isExcludedBot({ excludeBots }: Policy, { openedBy }: Pick<PullRequest, 'openedBy'>): boolean {
  if (!excludeBots || !openedBy) return false;
  if (excludeBots === true) return openedBy.bot;
  const login = openedBy.login.toLowerCase();
  return excludeBots.map((listed) => listed.toLowerCase()).some((listed) => login === listed || login === `${listed}[bot]`);
}
