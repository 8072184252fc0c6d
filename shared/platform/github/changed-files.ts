import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import type { RepositoryApi } from './client/api.ts';

const comparison = z.object({
  files: z.array(z.object({ filename: z.string(), previous_filename: z.string().optional() })),
});

/** GitHub cuts the list off here, and does not say so. */
const maxListedFiles = 300;

/**
 * The paths that differ between a commit and its merge base with a branch, with both names of a renamed file. Unlike a
 * pull request's file list, a comparison names its commit, so it cannot describe another push. Its first page has all
 * the files, whatever the page size. https://docs.github.com/en/rest/commits/commits#compare-two-commits
 * @returns undefined if the list may be incomplete, or GitHub fails to compute it, as it can for a large diff.
 * @throws LockkeeperError PROVIDER_AGAIN for a rate limit.
 */
export async function changedFiles(api: RepositoryApi, commit: string, base: string): Promise<string[] | undefined> {
  try {
    const { files } = await api.request('GET /compare/{base}...{commit}', { base, commit, per_page: 1 }, comparison);
    if (files.length >= maxListedFiles) return undefined;
    return files.flatMap(({ filename, previous_filename: former }) => (former ? [filename, former] : [filename]));
  } catch (thrown) {
    if (!(thrown instanceof LockkeeperError) || thrown.code === 'PROVIDER_AGAIN') throw thrown;
    return undefined;
  }
}
