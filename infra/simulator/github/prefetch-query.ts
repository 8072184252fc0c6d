/** The GraphQL query for a repository with its default branch, one pull request and files. It is recognized by its operation name. */

import { type Json, objectOf, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { actorOf } from './accounts.ts';
import { idOf } from './commits.ts';
import type { Commit, Context, PullRequest, Repository } from './state.ts';

interface PrefetchQuery {
  readonly query: string;
  readonly variables: { readonly owner: string; readonly name: string; readonly number?: number } & Readonly<
    Record<string, string | number | undefined>
  >;
}

export function prefetchQueryOf({ path, body }: SimRequest): PrefetchQuery | undefined {
  return path.endsWith('/graphql') && String(objectOf(body)?.['query']).startsWith('query Prefetch')
    ? (body as PrefetchQuery)
    : undefined;
}

/** The REST paths that read the same data, so that a fault rule for one of them also meets the query. */
export function restPathsOf(request: SimRequest): string[] {
  const { variables } = prefetchQueryOf(request) ?? {};
  if (!variables) return [];
  const files = Object.entries(variables).flatMap(([name, path]) => (/_\d+$/.test(name) ? [`/contents/${path}`] : []));
  const pull = variables.number === undefined ? [] : [`/pulls/${variables.number}`];
  return ['', '/git/ref/heads/main', ...pull, ...files].map(
    (rest) => `/repos/${variables.owner}/${variables.name}${rest}`,
  );
}

/** Whatever is missing is null, with a NOT_FOUND error beside the data. */
export function prefetch({ query, variables }: PrefetchQuery, ctx: Context): SimResponse {
  const errors: Json[] = [];
  const missing = (what: string): null => {
    errors.push({ type: 'NOT_FOUND', message: `Could not resolve ${what}.` });
    return null;
  };
  const commitNode = (alias: string, commit: Commit | undefined): Json | null => {
    if (!commit) return null;
    const fields = [...query.matchAll(new RegExp(`(${alias}_\\d+): file\\(path: \\$(\\w+)\\)`, 'g'))].map(
      ([, field, variable = '']) => {
        const path = String(variables[variable]);
        return [field, entryOf(commit, path) ?? missing(`file for path '${path}'`)];
      },
    );
    return { oid: commit.sha, ...Object.fromEntries(fields) };
  };
  const repositoryNode = (repository: Repository): Json => {
    const tip = commitNode('tip', repository.commits[repository.branches[repository.defaultBranch] ?? '']);
    const pull = repository.pulls.find(({ number }) => number === variables.number);
    const commits = [...query.matchAll(/(\w+): object\(oid: \$(\w+)\)/g)].map(([, alias = '', variable = '']) => [
      alias,
      commitNode(alias, repository.commits[String(variables[variable])]),
    ]);
    return {
      databaseId: repository.id,
      name: repository.name,
      owner: { login: repository.owner },
      defaultBranchRef: tip && { name: repository.defaultBranch, target: tip },
      ...(variables.number !== undefined && {
        pullRequest: pull
          ? pullNode(repository, pull)
          : missing(`to a PullRequest with the number of ${variables.number}`),
      }),
      ...Object.fromEntries(commits),
    };
  };
  const wanted = `${variables.owner}/${variables.name}`.toLowerCase();
  const visible = ctx.state.repositories.filter(({ installed }) => installed);
  const found =
    visible.find(({ owner, name }) => `${owner}/${name}`.toLowerCase() === wanted) ??
    visible.find(({ formerNames }) => formerNames?.some((name) => name.toLowerCase() === wanted));
  const data = { repository: found ? repositoryNode(found) : missing(`to a Repository with the name '${wanted}'`) };
  return ok({ data, ...(errors.length > 0 && { errors }) });
}

function pullNode(repository: Repository, pull: PullRequest): Json {
  return {
    number: pull.number,
    title: pull.title,
    state: pull.open ? 'OPEN' : pull.merged ? 'MERGED' : 'CLOSED',
    headRefOid: pull.head,
    headRefName: pull.branch,
    headRepository: pull.fork === null ? null : { databaseId: pull.fork?.id ?? repository.id },
    baseRefName: pull.base,
    author: actorOf(pull.fork?.owner ?? pull.author ?? 'kim'),
  };
}

const blobEntry = (text: string): Json => ({ mode: 0o100644, oid: idOf('blob', text), object: { text } });
const folderEntry = (path: string, object: Json): Json => ({ mode: 0o40000, oid: idOf('tree', path), object });

function entryOf({ files }: Commit, path: string): Json | undefined {
  if (Object.hasOwn(files, path)) return blobEntry(files[path] ?? '');
  const inside = Object.entries(files).filter(([file]) => file.startsWith(`${path}/`));
  const entries = inside.map(([file, text]) => {
    const [name = '', ...deeper] = file.slice(path.length + 1).split('/');
    return { name, ...(deeper.length > 0 ? folderEntry(name, {}) : blobEntry(text)) };
  });
  return entries.length > 0 ? folderEntry(path, { entries }) : undefined;
}
