/** Serves the reads of one control step from one or two requests to the code host. Nothing is kept from one step to the next. */

import { posix } from 'node:path';
import { failedRequest } from '../../errors/details.ts';
import { LockkeeperError } from '../../errors/error.ts';
import { defaultPlanPath } from '../../model/config/plan.ts';
import { planSpellings } from '../../plan/plan-path.ts';
import { recipeFolder } from '../../plan/recipes/schema.ts';
import { misspelledPolicyPath, policyPath } from '../../policy/policy.ts';
import type {
  CodeHost,
  FileContent,
  Prefetched,
  PrefetchedFile,
  PrefetchQuery,
  Repository,
} from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { loadPolicy } from './load-policy.ts';

type PrefetchPorts = Pick<Ports, 'codeHost' | 'log' | 'timing'>;

export interface StepReads {
  readonly repository: Repository;
  readonly pullRequest?: number | undefined;
  readonly commit?: string | undefined;
  /** The plan file to read at the commit. Default: every plan of the policy. */
  readonly plan?: string | undefined;
}

export interface PrefetchedPorts<P> {
  /** Reads the policy, recipes and plan files from the prefetch. Pull requests and branches are still read from the code host. */
  readonly files: P;
  /** Also answers for the repository, the pull request and the default branch, as they were when the prefetch was made. */
  readonly state: P;
}

/** GitHub ends a query after ten seconds. */
const maxPathsPerQuery = 100;

/** Both results are `ports` itself if the code host cannot prefetch. */
export async function prefetchForStep<P extends PrefetchPorts>(
  ports: P,
  { repository, pullRequest, commit, plan }: StepReads,
): Promise<PrefetchedPorts<P>> {
  const atCommits = commit === undefined ? {} : { [commit]: [policyPath, ...planSpellings(plan ?? defaultPlanPath)] };
  const first = await tryPrefetch(ports, repository, {
    pullRequest,
    atTip: [policyPath, misspelledPolicyPath, recipeFolder],
    atCommits,
  });
  if (first?.repository.id !== repository.id) return { files: ports, state: ports };
  const known = [...first.files];
  const files = { ...ports, codeHost: withFiles(ports.codeHost, first, known) };
  if (commit !== undefined && plan === undefined) known.push(...(await otherPlanFiles(files, first, commit)));
  return { files, state: { ...ports, codeHost: withState(files.codeHost, first) } };
}

async function otherPlanFiles(
  ports: PrefetchPorts,
  { repository, files }: Prefetched,
  commit: string,
): Promise<PrefetchedFile[]> {
  // The step itself reports a policy that cannot be read.
  const { plans } = await loadPolicy(ports, repository).catch(() => ({ plans: [] }));
  const paths = plans.flatMap(({ path }) => planSpellings(path)).filter((path) => !lookUp(files, path, commit));
  const found: PrefetchedFile[] = [];
  for (let from = 0; from < paths.length; from += maxPathsPerQuery) {
    const more = await tryPrefetch(ports, repository, {
      atTip: [],
      atCommits: { [commit]: paths.slice(from, from + maxPathsPerQuery) },
    });
    found.push(...(more?.files ?? []));
  }
  return found;
}

/** After a failure other than a rate limit, the step makes its single reads, which tell a missing object from an outage. */
async function tryPrefetch(
  { codeHost, log }: PrefetchPorts,
  repository: Repository,
  query: PrefetchQuery,
): Promise<Prefetched | undefined> {
  // A path with `.` or `..` in it could be reported as missing although a single read finds it.
  const atCommits = Object.entries(query.atCommits).map(([commit, paths]) => [
    commit,
    paths.filter((path) => posix.resolve('/', path) === `/${path}`),
  ]);
  try {
    return await codeHost.prefetch?.(repository, { ...query, atCommits: Object.fromEntries(atCommits) });
  } catch (error) {
    if (!(error instanceof LockkeeperError) || error.code === 'PROVIDER_AGAIN') throw error;
    log.warn('could not prefetch from GitHub; using single requests', {
      repository: repository.id,
      status: failedRequest(error).status,
    });
    return undefined;
  }
}

function lookUp(
  files: readonly PrefetchedFile[],
  path: string,
  commit: string,
): { readonly content: FileContent } | undefined {
  const at = (wanted: string) => files.find((file) => file.commit === commit && file.path === wanted);
  const folder = at(posix.dirname(path));
  const isMissing = folder && (folder.content === undefined || folder.names?.includes(posix.basename(path)) === false);
  return at(path) ?? (isMissing ? { content: undefined } : undefined);
}

function withFiles(
  host: CodeHost,
  { repository: { id }, tip, pullRequest }: Prefetched,
  known: PrefetchedFile[],
): CodeHost {
  return {
    ...host,
    prefetchedPull: pullRequest,
    defaultTip: async (repository) => (repository.id === id ? tip : host.defaultTip(repository)),
    async file(repository, path, commit) {
      const found = repository.id === id ? lookUp(known, path, commit) : undefined;
      if (found) return found.content;
      const content = await host.file(repository, path, commit);
      if (repository.id === id && /^[0-9a-f]{40}$/.test(commit)) known.push({ commit, path, content });
      return content;
    },
  };
}

function withState(host: CodeHost, { repository: current, tip, pullRequest }: Prefetched): CodeHost {
  const isOwn = ({ id }: Repository): boolean => id === current.id;
  return {
    ...host,
    repository: async (repository) => (isOwn(repository) ? current : host.repository(repository)),
    branchTip: async (repository, branch) =>
      isOwn(repository) && branch === current.defaultBranch ? tip : host.branchTip(repository, branch),
    pullRequest: async (repository, number) =>
      isOwn(repository) && number === pullRequest?.number ? pullRequest : host.pullRequest(repository, number),
  };
}
