import { packedFiles } from '../../../shared/iac/checkout/tar-file.ts';
import type { SimRequest, SimResponse } from '../kit/message.ts';
import { resolve } from './commits.ts';
import { githubError, notFound } from './errors.ts';
import type { Context, Repository } from './state.ts';

/** Path prefix of the simulated download host. */
export const codeloadPath = '/codeload/';

/** Redirects to another name for loopback, so that clients treat it as a different host. */
export function getTarball(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const commit = resolve(repository, request.params['ref'] ?? '');
  if (commit === undefined) return notFound();
  const base = `${ctx.url.replace('127.0.0.1', 'localhost')}${codeloadPath}${repository.owner}/${repository.name}`;
  const location = `${base}/legacy.tar.gz/${commit.sha}?token=once-${commit.sha.slice(0, 8)}`;
  return { status: 302, headers: { location } };
}

/** Rejects requests with a GitHub token, to catch credential leaks across hosts. */
export function download(request: SimRequest, ctx: Context): SimResponse {
  const { owner = '', repo = '', sha = '' } = request.params;
  if (request.headers['authorization'] !== undefined)
    return githubError(400, 'A credential was sent to another host than the one it is for');
  if (request.query.get('token') !== `once-${sha.slice(0, 8)}`) return notFound();
  const commit = ctx.state.repositories.find((each) => each.owner === owner && each.name === repo)?.commits[sha];
  if (commit === undefined) return notFound();
  const files = Object.entries(commit.files).map(([path, text]) => ({ path, body: Buffer.from(text) }));
  return { status: 200, raw: packedFiles(files, `${owner}-${repo}-${sha.slice(0, 7)}`), type: 'application/x-gzip' };
}
