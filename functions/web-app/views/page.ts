import type { Policy } from '../../../shared/model/config/policy.ts';
import type { CommitSummary } from '../../../shared/model/run/commit-summary.ts';
import type { EnvironmentStatus } from '../../../shared/model/run/status/environment-status.ts';
import { remoteAddress } from '../../../shared/platform/git/remote-address.ts';
import { policyOf } from '../../../shared/policy/policy.ts';
import { type CommitSources, type DescribeCommits, withoutClone } from '../../queries/commit-sources.ts';
import { readEnvironments } from '../../queries/environments.ts';
import type { CurrentPlans } from '../../queries/former-plans.ts';
import type { State, View } from '../../queries/reader.ts';
import type { Visitor } from '../buttons/offer.ts';
import type { ReleaseName } from '../model/views.ts';

/** The facts that a page needs from the git clone or the code host, because the stored state lacks them. */
export interface Project extends CommitSources {
  /** Environments to show even if they have no state. */
  readonly environments?: readonly string[];
  readonly site?: Site | undefined;
  /** Asks the code host about a few commits, where there is no clone. */
  readonly lookUp?: DescribeCommits;
  /** Reads the default branch's policy, which orders the releases. */
  readonly policy?: (repository: State['repository']) => Promise<Policy>;
  readonly isOpen?: (pullRequest: number) => Promise<boolean>;
  /** Tells which plans were removed or renamed. */
  readonly plans?: (repository: State['repository']) => Promise<CurrentPlans | undefined>;
  /** The commits that `commit` has and `since` lacks, oldest first. Undefined if the clone does not tell. */
  readonly history?: (commit: string, since: string) => Promise<readonly string[] | undefined>;
  /** Adds what the providers serve now, where their credentials are at hand. */
  withServed?(view: View, statuses: readonly EnvironmentStatus[]): Promise<readonly EnvironmentStatus[]>;
  /** Whether no process executes runs at the moment. Only local state can be without workers. */
  lacksWorkers?(): Promise<boolean>;
}

/** Everything from which a page is made. */
export interface Page extends View, Visitor {
  readonly project?: Project;
}

export const policyFor = async ({ project, repository }: Page): Promise<Policy> =>
  (await project?.policy?.(repository)) ?? policyOf();

export async function visibleStatuses(page: Page, policy: Policy): Promise<EnvironmentStatus[]> {
  const { statuses, hidden } = await readEnvironments(page, policy, await page.project?.plans?.(page.repository));
  return statuses.filter(({ environment }) => !hidden.includes(environment));
}

export const describerOf = ({ project }: Page): DescribeCommits => project?.describe ?? project?.lookUp ?? withoutClone;

/** The repository's pages at its code host. */
export interface Site {
  readonly host: keyof typeof paths;
  readonly url: string;
}

const paths = {
  github: { commit: 'commit', compare: 'compare', pull: 'pull', files: 'blob' },
  gitlab: { commit: '-/commit', compare: '-/compare', pull: '-/merge_requests', files: '-/blob' },
} as const;

/** Only for gitlab.com and hosts that are named like GitHub, because other hosts use other paths. */
export function siteOf(remote = ''): Site | undefined {
  const address = remoteAddress(remote);
  const url = `https://${address}`;
  if (/^(github(\.[\w-]+)*\.[a-z]+|[\w-]+\.ghe\.com)(\/[\w.-]+){2}$/.test(address)) return { host: 'github', url };
  return /^gitlab\.com(\/[\w.-]+){2,}$/.test(address) ? { host: 'gitlab', url } : undefined;
}

export function linkTo(
  { project }: Pick<Page, 'project'>,
  what: keyof typeof paths.github,
  id: string | number,
): string | undefined {
  const site = project?.site;
  return site && `${site.url}/${paths[site.host][what]}/${id}`;
}

export function nameOf(page: Page, commit: string, summary: Partial<CommitSummary> = {}): ReleaseName {
  const { subject, author, pullRequest: number, edited } = summary;
  const pullRequest = number === undefined ? undefined : { number, url: linkTo(page, 'pull', number) };
  return { commit, url: linkTo(page, 'commit', commit), subject, author, pullRequest, isEdited: edited };
}

/** For a commit that may have no stored summary. */
export const describedName = async (page: Page, commit: string, stored?: CommitSummary): Promise<ReleaseName> =>
  nameOf(page, commit, stored ?? (await describerOf(page)([commit])).get(commit));
