import { definedFields } from '../../../shared/json/defined-fields.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import type { Context } from '../model/context.ts';
import { gitWith } from './git.ts';

/** The texts are masked and on one line, and are whatever the commit's author wrote. */
export interface CommitSummary {
  readonly subject: string;
  readonly author: string;
  readonly pullRequest?: number;
}

/** By full hash. Leaves out the commits that the clone lacks. */
export type DescribeCommits = (commits: readonly string[]) => Promise<ReadonlyMap<string, CommitSummary>>;

export const withoutClone: DescribeCommits = async () => new Map();

/** Reads the clone without fetching. A host's merge commit is described by its pull request's title and last author. */
export const commitsInClone =
  ({ cwd, redactor }: Pick<Context, 'cwd' | 'redactor'>): DescribeCommits =>
  async (commits) => {
    const found = await readCommits(cwd, commits);
    const heads = await readCommits(
      cwd,
      found.flatMap(({ merged }) => merged ?? []),
    );
    return new Map(
      found.map((commit) => {
        const { subject, pullRequest } = titleOf(redactor.mask(commit.message));
        const { author } = (pullRequest && heads.find(({ sha }) => sha === commit.merged)) || commit;
        const texts = { subject: plain(subject, 200), author: plain(redactor.mask(author), 100) };
        return [commit.sha, { ...texts, ...definedFields({ pullRequest }) }];
      }),
    );
  };

interface Commit {
  readonly sha: string;
  /** Its second parent. */
  readonly merged: string | undefined;
  readonly author: string;
  readonly message: string;
}

/** A partial clone would otherwise ask its remote for each missing commit. */
const offlineGit = gitWith({ GIT_NO_LAZY_FETCH: '1', GIT_ALLOW_PROTOCOL: '' });

async function readCommits(folder: string, commits: readonly string[]): Promise<Commit[]> {
  const wanted = new Set(commits.filter((sha) => /^[0-9a-f]{40,64}$/.test(sha)));
  if (wanted.size === 0) return [];
  const flags = [
    '--no-walk',
    '--ignore-missing',
    '--no-show-signature',
    '--encoding=UTF-8',
    '-z',
    '--format=%H %P%n%aN%n%B',
  ];
  const log = await offlineGit(folder, 'log', ...flags, ...wanted, '--');
  return (log.ok ? log.text.split('\0') : []).flatMap((record) => {
    const [ids = '', author = '', ...message] = record.split('\n');
    const [sha = '', , merged] = ids.split(' ');
    return wanted.has(sha) ? [{ sha, merged, author, message: message.join('\n') }] : [];
  });
}

/** Knows the default messages of GitHub's merge and squash commits, and of GitLab's merge commits. */
function titleOf(message: string): Pick<CommitSummary, 'subject' | 'pullRequest'> {
  const [first = '', ...body] = message.split('\n').flatMap((row) => row.trim() || []);
  const [, onGitLab] = /^See merge request \S*!(\d{1,9})$/.exec(body.at(-1) ?? '') ?? [];
  if (onGitLab)
    return {
      subject: (first.startsWith('Merge branch ') && body.length > 1 && body[0]) || first,
      pullRequest: Number(onGitLab),
    };
  const [, merged] = /^Merge pull request #(\d{1,9}) from /.exec(first) ?? [];
  if (merged) return { subject: body[0] ?? first, pullRequest: Number(merged) };
  const [, title, squashed] = /^(.+) \(#(\d{1,9})\)$/.exec(first) ?? [];
  return title ? { subject: title, pullRequest: Number(squashed) } : { subject: first };
}
