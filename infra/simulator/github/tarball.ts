import { packedFiles } from '../../../shared/iac/checkout/tar-file.ts';
import type { SimContext } from '../state/world.ts';
import type { SimRequest, SimResponse } from '../wire/message.ts';
import { resolve } from './commits.ts';
import { githubError, notFound } from './errors.ts';
import type { Repository } from './state.ts';

/** Path prefix of the simulated download host. */
export const codeloadPath = '/codeload/';

/** Redirects to another name for loopback, so that clients treat it as a different host. */
export function getTarball(request: SimRequest, scene: SimContext, repository: Repository): SimResponse {
  const commit = resolve(repository, request.params['ref'] ?? '');
  if (commit === undefined) return notFound();
  const host = scene.urls.github.replace('127.0.0.1', 'localhost');
  return {
    status: 302,
    headers: {
      location: `${host}${codeloadPath}${repository.owner}/${repository.name}/legacy.tar.gz/${commit.sha}?token=once-${commit.sha.slice(0, 8)}`,
    },
  };
}

/** Rejects requests with a GitHub token, to catch credential leaks across hosts. */
export function download(request: SimRequest, scene: SimContext): SimResponse {
  const { owner = '', repo = '', sha = '' } = request.params;
  if (request.headers['authorization'] !== undefined)
    return githubError(400, 'A credential was sent to another host than the one it is for');
  if (request.query.get('token') !== `once-${sha.slice(0, 8)}`) return notFound();
  const commit = scene.world.github.repositories.find((each) => each.owner === owner && each.name === repo)?.commits[
    sha
  ];
  if (commit === undefined) return notFound();
  const files = Object.entries(commit.files).map(([path, text]) => ({ path, body: Buffer.from(text) }));
  return { status: 200, raw: packedFiles(files, `${owner}-${repo}-${sha.slice(0, 7)}`), type: 'application/x-gzip' };
}
