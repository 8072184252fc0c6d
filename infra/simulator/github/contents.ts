import { type Json, ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { idOf, resolve } from './commits.ts';
import { githubError, notFound } from './errors.ts';
import type { Context, Repository } from './state.ts';

/** Above this size GitHub leaves the content of a file out of the JSON. */
const inlineLimit = 1_048_576;

export function getContents(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const path = (request.params['path'] ?? '').replace(/\/+$/, '');
  const ref = request.query.get('ref') ?? repository.defaultBranch;
  const commit = resolve(repository, ref);
  if (commit === undefined) return githubError(404, `No commit found for the ref ${ref}`);
  const text = commit.files[path];
  if (text !== undefined) {
    if (wantsRaw(request)) return { status: 200, raw: text, type: 'application/vnd.github.raw+json; charset=utf-8' };
    const { _links, ...file } = fileShape(ctx, repository, ref, path, text);
    return ok({ ...file, ...contentOf(Buffer.from(text)), _links });
  }
  const inside = Object.entries(commit.files).filter(([file]) => file.startsWith(`${path}/`));
  if (inside.length === 0) return notFound();
  const direct = inside.filter(([file]) => !file.slice(path.length + 1).includes('/'));
  return ok(direct.map(([file, content]) => fileShape(ctx, repository, ref, file, content)));
}

function wantsRaw(request: SimRequest): boolean {
  return /application\/vnd\.github(\.v3)?\.raw\b/.test(request.headers['accept'] ?? '');
}

function fileShape(ctx: Context, repository: Repository, ref: string, path: string, text: string): Json {
  const sha = idOf('blob', text);
  const api = `${ctx.url}/repos/${repository.owner}/${repository.name}`;
  const html = `https://github.com/${repository.owner}/${repository.name}/blob/${ref}/${path}`;
  const self = `${api}/contents/${path}?ref=${encodeURIComponent(ref)}`;
  return {
    name: path.split('/').at(-1),
    path,
    sha,
    size: Buffer.byteLength(text),
    url: self,
    html_url: html,
    git_url: `${api}/git/blobs/${sha}`,
    download_url: `https://raw.githubusercontent.com/${repository.owner}/${repository.name}/${ref}/${path}`,
    type: 'file',
    _links: { self, git: `${api}/git/blobs/${sha}`, html },
  };
}

/** GitHub breaks base64 after 60 characters. */
function contentOf(bytes: Buffer): Json {
  if (bytes.length > inlineLimit) return { content: '', encoding: 'none' };
  return { content: bytes.toString('base64').replace(/.{1,60}/g, '$&\n'), encoding: 'base64' };
}
