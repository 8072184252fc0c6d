import type { DescribedCommit } from '../../ports/code-host.ts';
import { runGit } from './git-process.ts';

/** Reads the clone without fetching, and leaves out the commits that it lacks. */
export async function describeCommits(
  folder: string,
  commits: readonly string[],
): Promise<Map<string, DescribedCommit>> {
  const found = await readCommits(folder, commits);
  const heads = await readCommits(
    folder,
    found.flatMap(({ merged }) => merged ?? []),
  );
  return new Map(
    found.map(({ sha, merged, author, message }) => [
      sha,
      { author, message, mergedAuthor: heads.find((head) => head.sha === merged)?.author },
    ]),
  );
}

interface Commit {
  readonly sha: string;
  /** Its second parent. */
  readonly merged: string | undefined;
  readonly author: string;
  readonly message: string;
}

/** A partial clone would otherwise ask its remote for each missing commit. */
const offline = { GIT_NO_LAZY_FETCH: '1', GIT_ALLOW_PROTOCOL: '' };

const logFlags = [
  '--no-walk',
  '--ignore-missing',
  '--no-show-signature',
  '--encoding=UTF-8',
  '-z',
  '--format=%H %P%n%aN%n%B',
];

async function readCommits(folder: string, commits: readonly string[]): Promise<Commit[]> {
  const wanted = new Set(commits.filter((sha) => /^[0-9a-f]{40,64}$/.test(sha)));
  if (wanted.size === 0) return [];
  const { status, stdout } = await runGit({
    folder,
    args: ['log', ...logFlags, ...wanted, '--'],
    environment: offline,
    maxBytes: 8 * 1024 * 1024,
  });
  return (status === 0 ? stdout.toString('utf8').split('\0') : []).flatMap((record) => {
    const [ids = '', author = '', ...message] = record.split('\n');
    const [sha = '', , merged] = ids.split(' ');
    return wanted.has(sha) ? [{ sha, merged, author, message: message.join('\n') }] : [];
  });
}
