/** Branches and pull requests in the forms that CI hosts give them. */
const pullRequestForm =
  /^(?:[#!]|pr[-/]|refs\/(?:pull|merge-requests)\/|https?:\/\/\S+\/(?:pull|merge_requests|pull-requests)\/)?([1-9]\d{0,8})(?:\/(?:merge|head|files|changes|commits|checks|diffs?|pipelines|overview)?)?$/i;

/** Drops a URL's query and fragment. Other text stays as it is. */
export const withoutQuery = (text: string): string => text.replace(/^(https?:\/\/[^?#]+)[?#]\S*$/i, '$1');

/** Parses `42`, `#42`, `PR-42`, `refs/pull/42/merge` or a pull request URL. Returns null for "no pull request" and undefined for invalid text. */
export function parsePullRequest(text: string): number | null | undefined {
  if (/^(false|null)?$/i.test(text.trim())) return null;
  const number = pullRequestForm.exec(withoutQuery(text.trim()))?.[1];
  return number === undefined ? undefined : Number(number);
}

/** The facts without surrounding white space, and with a full ref reduced to the branch or pull request that it names. */
export function normalizeFacts(facts: Facts): Facts {
  const ref = facts.branch?.trim();
  const number = ref?.startsWith('refs/') ? parsePullRequest(ref) : undefined;
  return withoutEmpty({
    ...facts,
    environment: facts.environment?.trim(),
    sha: facts.sha?.trim(),
    branch: number ? undefined : ref?.replace(/^(?:refs\/(?:heads|tags|remotes\/[^/]+)|origin)\//, ''),
    pullRequest: facts.pullRequest === undefined ? number : facts.pullRequest,
  });
}

/** Release details from one source. `pullRequest: null` means there is no pull request; a missing field means unknown. */
export interface Facts {
  readonly environment?: string;
  readonly branch?: string;
  readonly sha?: string;
  readonly pullRequest?: number | null;
  readonly defaultBranch?: string;
}

/** For each field, the first source with a value wins. */
export function mergeFacts(...sources: readonly Facts[]): Facts {
  return Object.assign({}, ...[...sources].reverse().map(withoutEmpty)) as Facts;
}

/** An empty environment variable counts as unset. */
export const withoutEmpty = (facts: { readonly [K in keyof Facts]: Facts[K] | undefined }): Facts =>
  Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined && value !== ''));
