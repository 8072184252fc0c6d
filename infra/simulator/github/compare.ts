import type { Json, SimRequest, SimResponse } from '../kit/message.ts';
import { ancestry, commitShape, idOf, resolve } from './commits.ts';
import { notFound } from './errors.ts';
import { pageOf } from './pages.ts';
import type { Commit, Context, Repository } from './state.ts';

export function compare(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const [from, to] = (request.params['basehead'] ?? '').split('...');
  const base = resolve(repository, from ?? '');
  const head = resolve(repository, to ?? '');
  if (base === undefined || head === undefined) return notFound();
  const ofBase = ancestry(repository, base.sha);
  const ofHead = ancestry(repository, head.sha);
  const ahead = [...ofHead].filter((sha) => !ofBase.has(sha)).flatMap((sha) => repository.commits[sha] ?? []);
  const behind = [...ofBase].filter((sha) => !ofHead.has(sha)).length;
  const shared = [...ofHead].filter((sha) => ofBase.has(sha)).flatMap((sha) => repository.commits[sha] ?? []);
  const [merge] = shared.toSorted((a, b) => b.at - a.at);
  if (merge === undefined) return notFound();
  const api = ctx.url;
  const url = `${api}/repos/${repository.owner}/${repository.name}/compare/${from}...${to}`;
  const html = `https://github.com/${repository.owner}/${repository.name}/compare/${from}...${to}`;
  // Commits made in the same instant keep the order of their ancestry.
  const oldestFirst = ahead.toReversed().toSorted((a, b) => a.at - b.at);
  return pageOf(request, ctx, oldestFirst, (items) => ({
    url,
    html_url: html,
    permalink_url: html,
    diff_url: `${html}.diff`,
    patch_url: `${html}.patch`,
    base_commit: commitShape(api, repository, base),
    merge_base_commit: commitShape(api, repository, merge),
    status: statusOf(ahead.length, behind),
    ahead_by: ahead.length,
    behind_by: behind,
    total_commits: ahead.length,
    commits: items.map((commit) => commitShape(api, repository, commit)),
    files: Number(request.query.get('page') ?? 1) === 1 ? diffOf(html, merge, head).slice(0, maxFiles) : [],
  }));
}

const maxFiles = 300;

/** The changed files by name. A file that disappears while its content appears elsewhere was renamed. */
function diffOf(html: string, { files: before }: Commit, { files: after }: Commit): Json[] {
  const removed = new Set(Object.keys(before).filter((path) => after[path] === undefined));
  const entry = (filename: string, status: string, text = ''): Json => ({
    sha: idOf('blob', text),
    filename,
    status,
    additions: 1,
    deletions: 0,
    changes: 1,
    blob_url: html,
    raw_url: html,
    contents_url: html,
  });
  const written = Object.entries(after).flatMap(([path, text]): Json[] => {
    if (before[path] !== undefined) return before[path] === text ? [] : [entry(path, 'modified', text)];
    const former = [...removed].find((one) => before[one] === text);
    if (former === undefined) return [entry(path, 'added', text)];
    removed.delete(former);
    return [{ ...entry(path, 'renamed', text), previous_filename: former }];
  });
  const all = [...written, ...[...removed].map((path) => entry(path, 'removed', before[path]))];
  return all.sort((a, b) => (String(a['filename']) < String(b['filename']) ? -1 : 1));
}

/** A commit's history, newest first. With `path`, only the commits that differ from every parent in that file or folder. */
export function listCommits(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const head = resolve(repository, request.query.get('sha') ?? repository.defaultBranch);
  if (head === undefined) return notFound();
  const path = request.query.get('path');
  const below = (sha: string): string =>
    JSON.stringify(
      Object.entries(repository.commits[sha]?.files ?? {})
        .filter(([name]) => name === path || name.startsWith(`${path}/`))
        .sort(),
    );
  const changes = ({ sha, parents }: Commit): boolean =>
    (parents.length === 0 ? [''] : parents).every((parent) => below(parent) !== below(sha));
  const all = [...ancestry(repository, head.sha)]
    .flatMap((sha) => repository.commits[sha] ?? [])
    .toSorted((a, b) => b.at - a.at);
  return pageOf(request, ctx, path === null ? all : all.filter(changes), (items) =>
    items.map((commit) => commitShape(ctx.url, repository, commit)),
  );
}

function statusOf(ahead: number, behind: number): 'identical' | 'ahead' | 'behind' | 'diverged' {
  if (ahead === 0) return behind === 0 ? 'identical' : 'behind';
  return behind === 0 ? 'ahead' : 'diverged';
}
