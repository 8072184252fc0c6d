/** Addresses in an installation's console. `consoleUrl` ends with a slash. Messages keep these links for good, so their form must not change. */

export const repositoryLink = (consoleUrl: string, repository: string): string =>
  `${consoleUrl}r/${encodeURIComponent(repository)}/`;

export const runLink = (consoleUrl: string, repository: string, run: string, line?: string): string =>
  `${repositoryLink(consoleUrl, repository)}#/runs/${run}${line === undefined ? '' : `?line=${encodeURIComponent(line)}`}`;

export const approvalLink = (consoleUrl: string, repository: string, digest: string): string =>
  `${repositoryLink(consoleUrl, repository)}#/approvals/${digest}`;
