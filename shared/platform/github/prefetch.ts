import { z } from 'zod';
import type { Prefetched, PrefetchedFile, PrefetchQuery, PullRequest, Repository } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';
import { blobId } from './files/restore-files.ts';
import { authorOf, graphqlBase } from './issue-edits.ts';

const blobEntry = z.object({
  mode: z.int(),
  oid: z.string(),
  object: z.object({ text: z.string().nullish() }).nullable(),
});
const entry = blobEntry.extend({
  object: z
    .object({ text: z.string().nullish(), entries: z.array(blobEntry.extend({ name: z.string() })).nullish() })
    .nullable(),
});
const commitNode = z.looseObject({ oid: z.string().min(1) });
const pullNode = z.object({
  number: z.int().min(1),
  title: z.string().optional(),
  state: z.enum(['OPEN', 'CLOSED', 'MERGED']),
  headRefOid: z.string().min(1),
  headRefName: z.string().min(1),
  headRepository: z.object({ databaseId: z.int() }).nullable(),
  baseRefName: z.string().min(1),
  author: z.object({ __typename: z.string(), login: z.string() }).nullable(),
});
/** A missing file is null with a NOT_FOUND error. After any other error, null might not mean that the file is missing. */
const cleanResponse = z.object({
  data: z.object({
    repository: z.looseObject({
      databaseId: z.int(),
      name: z.string().min(1),
      owner: z.object({ login: z.string().min(1) }),
      defaultBranchRef: z.object({ name: z.string().min(1), target: commitNode }),
      pullRequest: pullNode.optional(),
    }),
  }),
  errors: z.array(z.object({ type: z.literal('NOT_FOUND') })).optional(),
});

/**
 * Reads a repository, its default branch, a pull request and files in one GraphQL request, which costs one point.
 * https://docs.github.com/en/graphql/reference/objects#repository
 * @returns undefined if the repository, its default branch or the pull request is missing, or GitHub reports an error.
 */
export async function prefetch(
  api: RepositoryApi,
  apiUrl: string,
  asked: Repository,
  wanted: PrefetchQuery,
): Promise<Prefetched | undefined> {
  const parameters = { baseUrl: graphqlBase(apiUrl), ...prefetchRequest(asked, wanted) };
  const { data: response } = cleanResponse.safeParse(await api.query(parameters, z.unknown()));
  if (!response) return undefined;
  const { databaseId, name, owner, defaultBranchRef: branch, pullRequest, ...commits } = response.data.repository;
  const files = [
    ...filesOf('tip', branch.target, wanted.atTip),
    ...Object.values(wanted.atCommits).flatMap((paths, index) =>
      filesOf(`commit${index}`, commits[`commit${index}`], paths),
    ),
  ];
  return {
    repository: { id: String(databaseId), owner: owner.login, name, defaultBranch: branch.name },
    tip: branch.target.oid,
    ...(pullRequest && { pullRequest: pullRequestOf(pullRequest, databaseId) }),
    files,
  };
}

/** Paths and commits are passed as variables, never as query text. */
function prefetchRequest(
  { owner, name }: Repository,
  { pullRequest, atTip, atCommits }: PrefetchQuery,
): { query: string; variables: object } {
  const declared: [name: string, type: string, value: string | number][] = [];
  const variable = (key: string, type: string, value: string | number): string => {
    declared.push([key, type, value]);
    return `$${key}`;
  };
  const blob = '... on Blob { text }';
  const fields = `mode oid object { ${blob} ... on Tree { entries { name mode oid object { ${blob} } } } }`;
  const commit = (alias: string, paths: readonly string[]): string => {
    const files = paths.map(
      (path, index) => `${alias}_${index}: file(path: ${variable(`${alias}_${index}`, 'String', path)}) { ${fields} }`,
    );
    return `{ ... on Commit { oid ${files.join(' ')} } }`;
  };
  const pullFields =
    'number title state headRefOid headRefName headRepository { databaseId } baseRefName author { __typename login }';
  const selection = [
    `repository(owner: ${variable('owner', 'String', owner)}, name: ${variable('name', 'String', name)}) {`,
    `databaseId name owner { login } defaultBranchRef { name target ${commit('tip', atTip)} }`,
    ...(pullRequest === undefined
      ? []
      : [`pullRequest(number: ${variable('number', 'Int', pullRequest)}) { ${pullFields} }`]),
    ...Object.entries(atCommits).map(
      ([sha, paths], index) =>
        `commit${index}: object(oid: ${variable(`commit${index}`, 'GitObjectID', sha)}) ${commit(`commit${index}`, paths)}`,
    ),
    '}',
  ];
  return {
    query: `query Prefetch(${declared.map(([key, type]) => `$${key}: ${type}!`).join(', ')}) { ${selection.join(' ')} }`,
    variables: Object.fromEntries(declared.map(([key, , value]) => [key, value])),
  };
}

function filesOf(alias: string, node: unknown, paths: readonly string[]): PrefetchedFile[] {
  const { data: found } = commitNode.safeParse(node);
  if (!found) return [];
  const commit = found.oid;
  return paths.flatMap((path, index): PrefetchedFile[] => {
    const given = found[`${alias}_${index}`];
    if (given === null) return [{ commit, path, content: undefined }];
    const { data: file } = entry.safeParse(given);
    const inside = file?.object?.entries;
    if (!inside) return file ? exactFile(commit, path, file) : [];
    const folder = { commit, path, content: 'not-a-file', names: inside.map(({ name }) => name) } as const;
    return [folder, ...inside.flatMap((one) => exactFile(commit, `${path}/${one.name}`, one))];
  });
}

const regularModes: readonly number[] = [0o100644, 0o100755];

/** GraphQL returns text, which may be truncated or re-encoded, and does not follow links. Only text that matches its blob id is used. */
function exactFile(commit: string, path: string, { mode, oid, object }: z.infer<typeof blobEntry>): PrefetchedFile[] {
  const content = Buffer.from(object?.text ?? '');
  const isExact = regularModes.includes(mode) && blobId(content) === oid;
  return isExact ? [{ commit, path, content }] : [];
}

function pullRequestOf(node: z.infer<typeof pullNode>, own: number): PullRequest {
  const { number, title, state, headRefOid, headRefName, headRepository, baseRefName, author } = node;
  return {
    number,
    ...(title && { title }),
    open: state === 'OPEN',
    ...(state === 'MERGED' && { merged: true }),
    head: { sha: headRefOid, branch: headRefName, fork: headRepository?.databaseId !== own },
    base: baseRefName,
    ...(author && { openedBy: { login: authorOf(author).login, bot: author.__typename === 'Bot' } }),
  };
}
