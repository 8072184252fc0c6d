import { posix } from 'node:path';
import { codedError, isOutage, LockkeeperError } from '../../../errors/error.ts';
import {
  type Checkout,
  mergeCheckouts,
  mountedAt,
  onlyGap,
  packCheckout,
  submoduleGap,
} from '../../../iac/checkout/checkout.ts';
import { submodulesIn } from '../../../iac/checkout/gitmodules.ts';
import { type SourceLimits, sourceLimitsFor } from '../../../iac/checkout/source-size.ts';
import { readTar, type TarFile, TarTooLargeError } from '../../../iac/checkout/tar-file.ts';
import { ResponseTooLarge } from '../../../input/read-bytes.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Repository } from '../../../ports/code-host.ts';
import { type RepositoryApi, repositoryApi } from '../client/api.ts';
import type { GithubIdentity } from '../client/identity.ts';
import type { GithubSend } from '../client/send.ts';
import { isSecureUrl } from '../client/urls.ts';
import { repositoryAt } from './repository.ts';
import { type Budget, restoreFiles, type TreeEntry, treeOf } from './restore-files.ts';

interface GithubAccess {
  readonly send: GithubSend;
  readonly identity: GithubIdentity;
  readonly baseUrl: string;
  readonly clock: Pick<Clock, 'now'>;
  /** The function's memory in MB, if it runs in Lambda. */
  readonly memory?: number | undefined;
}

interface FetchContext extends GithubAccess {
  readonly of: (repository: Repository) => RepositoryApi;
  readonly budget: Budget & { submodules: number };
  readonly limits: SourceLimits;
}

/** No blob or submodule is started after this, so that the controller has time to pack and store the rest. */
const FETCH_MS = 40_000;

/** The packed checkout of a commit. Downloads its tarball, then adds the files and submodules that the tarball omits. */
export async function archiveOf(access: GithubAccess, repository: Repository, commit: string): Promise<Uint8Array> {
  const { send, identity, clock } = access;
  // Submodules are read with this repository's token: `.gitmodules` must not reach into another account's installation.
  const own: GithubIdentity = {
    ...identity,
    authorization: (_other, renew) => identity.authorization(repository, renew),
  };
  const until = clock.now() + FETCH_MS;
  const hasTime = () => clock.now() < until;
  const limits = sourceLimitsFor(access.memory);
  const budget = { bytes: limits.unpacked, files: limits.files, blobs: 300, submodules: 50, hasTime };
  const fetching: FetchContext = { ...access, budget, limits, of: (other) => repositoryApi(other, send, own) };
  return packCheckout({ ...(await checkoutOf(fetching, repository, commit)), commit });
}

async function checkoutOf(fetching: FetchContext, repository: Repository, commit: string): Promise<Checkout> {
  const { of, budget } = fetching;
  const tree = await treeOf(of(repository), commit);
  const { blob: blobs = [], commit: submodules = [] } = Object.groupBy(tree, ({ type }) => type);
  const archived = unpacked(await tarballOf(fetching, repository, commit), fetching);
  const own = await restoreFiles(of(repository), blobs, archived, budget);
  const declared = submodulesIn(own.files);
  const parts = [own];
  for (const entry of submodules)
    parts.push(await submoduleOf(fetching, repository, entry, declared.get(entry.path)?.url));
  return mergeCheckouts(parts);
}

function unpacked(tarball: Uint8Array, { budget, limits }: FetchContext): TarFile[] {
  let files: TarFile[];
  try {
    ({ files } = readTar(tarball, Math.max(1, budget.bytes)));
  } catch (cause) {
    if (cause instanceof TarTooLargeError) throw limits.tooLarge();
    const message = 'GitHub sent a damaged archive of the commit.';
    throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message }, { cause });
  }
  if (files.length > budget.files) throw limits.tooLarge();
  budget.files -= files.length;
  // With room for each file's headers and padding when it is packed again.
  for (const { body } of files) budget.bytes -= body.length + 2048;
  return files;
}

async function submoduleOf(
  fetching: FetchContext,
  parent: Repository,
  { path, sha }: TreeEntry,
  url: string | undefined,
): Promise<Checkout> {
  const { budget, baseUrl } = fetching;
  const gap = (why: string): Checkout => onlyGap(submoduleGap(path, why));
  const instead = 'Commit the files that the stack needs, or use a remote module source.';
  if (!url) return gap('without a URL. Add it to .gitmodules.');
  const repository = repositoryNamed(url, parent, baseUrl);
  if (repository === undefined) return gap(`that is not hosted on this GitHub. ${instead}`);
  budget.submodules -= 1;
  if (budget.submodules < 0 || !budget.hasTime())
    return gap(`beyond the number or time limit for submodules. ${instead}`);
  try {
    return mountedAt(path, await checkoutOf(fetching, repository, sha));
  } catch (error) {
    // The rate limit also applies to the parent repository, so the whole step must wait.
    if (!(error instanceof LockkeeperError) || error.code === 'PROVIDER_AGAIN') throw error;
    if (error.code === 'SOURCE_TOO_LARGE') return gap(`that exceeds the size limit. ${instead}`);
    if (isOutage(error.code)) return gap('that GitHub failed to deliver. Start a new run.');
    return gap(
      `that the GitHub App cannot read. Give the App access to ${repository.owner}/${repository.name}, and check that commit ${sha.slice(0, 7)} is pushed.`,
    );
  }
}

/** Parses a relative, HTTPS, SSH or scp-style URL. Returns undefined unless it points to the configured GitHub host. */
function repositoryNamed(url: string, parent: Repository, baseUrl: string): Repository | undefined {
  const api = new URL(baseUrl);
  const absolute = /^\.\.?\//.test(url)
    ? `${api.origin}${posix.join('/', parent.owner, parent.name, url)}`
    : url.replace(/^([^/:]+):(?!\/\/)\/?/, 'ssh://$1/');
  const location = URL.parse(absolute);
  const site = ({ hostname }: URL): string => hostname.toLowerCase().replace(/^(?:api|www|ssh)\./, '');
  if (location === null || site(location) !== site(api)) return undefined;
  const [, owner, name] = /^\/([\w-]+)\/((?!\.+(?:git)?\/?$)[\w.-]+?)(?:\.git)?\/?$/.exec(location.pathname) ?? [];
  return owner === undefined || name === undefined ? undefined : { ...parent, owner, name };
}

/** Allows for 64 MB, which GitHub compresses while sending. */
const DOWNLOAD_MS = 25_000;

/**
 * Downloads a commit's tarball. GitHub redirects to another host with a token in the URL, so the download omits the App's token and errors
 * omit the URL. https://docs.github.com/en/rest/repos/contents#download-a-repository-archive-tar
 */
async function tarballOf(
  { of, send, limits }: FetchContext,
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
    const bounds = { maxBytes: limits.packed, timeoutMs: DOWNLOAD_MS };
    return (await send({ route, displayName, accept: '*/*', idempotent: true, ...bounds })).bytes;
  } catch (thrown) {
    if (thrown instanceof LockkeeperError && thrown.cause instanceof ResponseTooLarge) throw limits.tooLarge();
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
