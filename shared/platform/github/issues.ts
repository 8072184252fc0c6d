import { z } from 'zod';
import { failedRequest } from '../../errors/details.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import { withLineFeeds } from '../../model/dashboard/marker.ts';
import type { HostIssues, Issue, Repository } from '../../ports/code-host.ts';
import { createOrFind, type RepositoryApi } from './client/api.ts';
import type { Author } from './client/identity.ts';
import { issueEdits } from './issue-edits.ts';

/** Issue lists include pull requests, marked by `pull_request`. https://docs.github.com/en/rest/issues/issues#get-an-issue */
const issueResponse = z.object({
  number: z.int(),
  state: z.enum(['open', 'closed']),
  title: z.string(),
  body: z.string().nullish(),
  updated_at: z.iso.datetime(),
  repository_url: z.string(),
  user: z.object({ login: z.string(), type: z.string() }).nullable(),
  pull_request: z.unknown().optional(),
});
type IssueResponse = z.infer<typeof issueResponse>;

export interface IssuesOptions {
  readonly of: (repository: Repository) => RepositoryApi;
  /** Whether the author is Lockkeeper's own account. */
  readonly wrote: (repository: Repository, author: Author | null) => Promise<boolean>;
  readonly apiUrl: string;
}

export function githubIssues({ of, wrote, apiUrl }: IssuesOptions): HostIssues {
  const findOwnIssues = async (repository: Repository, label: string, marker: RegExp): Promise<Issue[]> => {
    const parameters = { labels: label, state: 'all', sort: 'created', direction: 'asc' };
    const found: Issue[] = [];
    for await (const one of of(repository).list('GET /issues', parameters, z.array(issueResponse))) {
      const [first = ''] = withLineFeeds(one.body ?? '').split('\n', 1);
      if (one.pull_request === undefined && marker.test(first) && (await wrote(repository, one.user)))
        found.push(issueOf(one));
    }
    return found.sort((a, b) => a.number - b.number);
  };

  return {
    find: (repository, label, marker) => requireIssuesEnabled(repository, findOwnIssues(repository, label, marker)),
    async create(repository, { title, body, label, marker }) {
      const create = of(repository).request('POST /issues', { title, body, labels: [label] }, issueResponse);
      const created = create.then(({ number }) => ({ id: number }));
      const find = async () => (await findOwnIssues(repository, label, marker)).find(({ open }) => open)?.number;
      const { id } = await requireIssuesEnabled(repository, createOrFind(created, find));
      const issue = await create.catch(() => undefined);
      return issue ? issueOf(issue) : { number: id, open: true, title, body, updatedAt: '' };
    },
    async read(repository, number) {
      const read = of(repository).request('GET /issues/{number}', { number }, issueResponse);
      const found = await orAbsent(requireIssuesEnabled(repository, read));
      return found && isSameIssue(found, repository, number) ? issueOf(found) : undefined;
    },
    async write(repository, number, { open, ...change }) {
      const state = open === undefined ? {} : { state: open ? 'open' : 'closed' };
      const written = of(repository).request('PATCH /issues/{number}', { number, ...change, ...state }, issueResponse);
      return (await orAbsent(requireIssuesEnabled(repository, written))) !== undefined;
    },
    edits: (repository, number, since) =>
      issueEdits(of(repository), { repository, number, apiUrl, wrote: (author) => wrote(repository, author) }, since),
  };
}

/** GitHub redirects a transferred issue to its new repository. */
const isSameIssue = (issue: IssueResponse, { owner, name }: Repository, number: number): boolean =>
  issue.number === number && issue.repository_url.toLowerCase().endsWith(`/repos/${owner}/${name}`.toLowerCase());

const issueOf = ({ number, state, title, body, updated_at }: IssueResponse): Issue => ({
  number,
  open: state === 'open',
  title,
  body: withLineFeeds(body ?? ''),
  updatedAt: updated_at,
});

/** Throws ISSUES_OFF if issues are disabled (410) or the App lacks permission (403). A deleted issue also gives 410. */
async function requireIssuesEnabled<T>({ owner, name }: Repository, response: Promise<T>): Promise<T> {
  try {
    return await response;
  } catch (thrown) {
    const { status, refusal } = failedRequest(thrown);
    const off = status === 410 && refusal === 'disabled';
    if (!off && status !== 403) throw thrown;
    const why = off ? 'issues are turned off' : 'the GitHub App lacks permission to write issues';
    throw new LockkeeperError(
      { code: 'ISSUES_OFF', message: `Cannot use issues in ${owner}/${name}: ${why}.`, details: { status } },
      { cause: thrown },
    );
  }
}
