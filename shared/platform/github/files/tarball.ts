import { codedError, LockkeeperError } from '../../../errors/error.ts';
import { maxSourceBytes, sourceTooLarge } from '../../../iac/checkout/source-size.ts';
import { ResponseTooLarge } from '../../../input/read-bytes.ts';
import type { Repository } from '../../../ports/code-host.ts';
import type { RepositoryApi } from '../client/api.ts';
import type { GithubSend } from '../client/send.ts';
import { isSecureUrl } from '../client/urls.ts';
import { repositoryAt } from './repository.ts';

/** Allows for 64 MB, which GitHub compresses while sending. */
const DOWNLOAD_MS = 25_000;

/**
 * Downloads a commit's tarball. GitHub redirects to another host with a token in the URL, so the download omits the App's token and errors
 * omit the URL. https://docs.github.com/en/rest/repos/contents#download-a-repository-archive-tar
 */
export async function tarballOf(
  of: (repository: Repository) => RepositoryApi,
  send: GithubSend,
  repository: Repository,
  commit: string,
): Promise<Uint8Array> {
  const { owner, name } = repository;
  const first = await downloadUrl(of(repository), commit);
  // A renamed repository redirects to the API instead of the download.
  const renamed =
    first && /\/repositories\/\d+\//.test(first.pathname) ? await repositoryAt(of(repository)) : undefined;
  const to = renamed ? await downloadUrl(of(renamed), commit) : first;
  if (!to || !isSecureUrl(to))
    throw codedError('CODE_HOST', `GitHub did not return a valid download URL for ${owner}/${name}.`);
  try {
    const displayName = `the files of ${owner}/${name}`;
    const route = `GET ${escapeBraces(to)}` as const;
    const limits = { maxBytes: maxSourceBytes, timeoutMs: DOWNLOAD_MS };
    return (await send({ route, displayName, accept: '*/*', idempotent: true, ...limits })).bytes;
  } catch (thrown) {
    if (thrown instanceof LockkeeperError && thrown.cause instanceof ResponseTooLarge) throw sourceTooLarge();
    throw thrown;
  }
}

async function downloadUrl(api: RepositoryApi, commit: string): Promise<URL | undefined> {
  const { location } = await api.send({ route: 'GET /tarball/{commit}', parameters: { commit }, manualRedirect: true });
  return URL.parse(location ?? '') ?? undefined;
}

/** Octokit would treat braces as a URL template. */
const escapeBraces = (to: URL): `http${string}` =>
  to.href.replaceAll('{', '%7B').replaceAll('}', '%7D') as `http${string}`;
