import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { idOf, resolve } from './commits.ts';
import { notFound } from './errors.ts';
import type { Context, Repository } from './state.ts';

/** A commit's files and folders; without `recursive`, only those at the top. */
export function getTree(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const commit = resolve(repository, request.params['sha'] ?? '');
  if (commit === undefined) return notFound();
  const blobs = Object.entries(commit.files).map(([path, text]) => ({
    path,
    mode: '100644',
    type: 'blob',
    sha: idOf('blob', text),
    size: Buffer.byteLength(text),
  }));
  const folders = new Set(
    blobs.flatMap(({ path }) => [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index))),
  );
  const trees = [...folders].map((path) => ({
    path,
    mode: '040000',
    type: 'tree',
    sha: idOf('tree', commit.sha + path),
  }));
  const tree = [...trees, ...blobs].filter(({ path }) => request.query.has('recursive') || !path.includes('/'));
  const url = `${ctx.url}/repos/${repository.owner}/${repository.name}/git/trees/${commit.sha}`;
  return ok({ sha: commit.sha, url, tree, truncated: false });
}
