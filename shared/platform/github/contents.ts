import { LockkeeperError } from '../../errors/error.ts';
import type { FileContent } from '../../ports/code-host.ts';
import type { RepositoryApi } from './api.ts';

/**
 * Reads a file of up to 16 MiB at a commit. An unknown commit throws, because treating it as a missing file would end a new run.
 * https://docs.github.com/en/rest/repos/contents#get-repository-content
 * @returns `not-a-file` for a directory, submodule or broken link; undefined if the path does not exist.
 */
export async function fileAt(api: RepositoryApi, path: string, commit: string): Promise<FileContent> {
  const encoded = path.split('/').map(encodeURIComponent).join('/');
  try {
    const response = await api.send({ route: `GET /contents/${encoded}`, parameters: { ref: commit }, accept: 'application/vnd.github.raw+json' });
    return response.contentType.startsWith('application/json') ? 'not-a-file' : response.bytes;
  } catch (thrown) {
    if (thrown instanceof LockkeeperError && thrown.code === 'PROVIDER_NOT_FOUND' && !/no commit found/i.test(thrown.problem.message)) return undefined;
    throw thrown;
  }
}
