/** A merge request's notes. https://docs.gitlab.com/api/notes/ */
import { z } from 'zod';
import { codedError } from '../../../shared/errors/error.ts';
import { orAbsent } from '../../../shared/http/absent.ts';
import type { Context } from '../model/context.ts';
import type { CommentThread, HostComment } from './comment-thread.ts';
import { gitlabApi, readEveryPage } from './gitlab-api.ts';

const account = z.object({ id: z.int() });
const note = z.object({ id: z.int(), body: z.string(), system: z.boolean(), author: account.nullish() });

const member = z.object({ access_level: z.int() });
const reporterLevel = 20;

const accessHint =
  'Set LOCKKEEPER_GITLAB_TOKEN to the token of a service account with the Reporter role and the scope `api`. Never use a person’s token.';

/**
 * GitLab runs a row that starts with a slash, such as `/close`, as a quick action of the token's user. It drops
 * carriage returns first.
 */
// mutation-point: gitlab.quick-actions
const withoutQuickActions = (body: string): string => body.replaceAll('\r', '').replace(/^([ \t]*)\//gm, '$1\u200b/');

/** @throws LockkeeperError PROVIDER_AUTH without an access token: a job's own token may only read notes. */
export function gitlabThread(
  { environment, redactor }: Pick<Context, 'environment' | 'redactor'>,
  mergeRequest: number,
): CommentThread {
  const token = environment['LOCKKEEPER_GITLAB_TOKEN']?.trim();
  const baseUrl = environment['CI_API_V4_URL'];
  const project = environment['CI_MERGE_REQUEST_PROJECT_ID'] || environment['CI_PROJECT_ID'];
  if (!token) throw codedError('PROVIDER_AUTH', 'A job token cannot write notes.', accessHint);
  if (!baseUrl || !project) throw codedError('PROVIDER_AUTH', 'CI_API_V4_URL or CI_PROJECT_ID is not set.');
  const guard = { beforeWrite: () => undefined };
  const http = gitlabApi({ baseUrl, authorize: { 'private-token': token }, guard }, redactor);
  const path = `/projects/${encodeURIComponent(project)}/merge_requests/${mergeRequest}/notes`;
  const projectUrl = environment['CI_MERGE_REQUEST_PROJECT_URL'] || environment['CI_PROJECT_URL'];
  const urlOf = (id: number): string | undefined =>
    projectUrl && `${projectUrl}/-/merge_requests/${mergeRequest}#note_${id}`;
  const write = async (method: 'POST' | 'PUT', to: string, body: string): Promise<void> => {
    await http.send({ method, path: to, body: { body: withoutQuickActions(body) }, answer: z.unknown() });
  };
  let self: number | undefined;
  async function ownId(): Promise<number> {
    self ??= (await http.send({ method: 'GET', path: '/user', answer: account })).id;
    return self;
  }
  const members = `/projects/${encodeURIComponent(project)}/members/all`;
  const ownLevel = async (): Promise<number> =>
    (await http.send({ method: 'GET', path: `${members}/${await ownId()}`, answer: member })).access_level;
  return {
    // GitLab takes a million characters, but nobody reads so many.
    maxLength: 200_000,
    accessHint,
    async checkToken() {
      const message =
        'LOCKKEEPER_GITLAB_TOKEN has more than the Reporter role, and every merge request can read it. A maintainer’s token opens production’s variables.';
      return (await ownLevel().catch(() => 0)) > reporterLevel ? { code: 'TOKEN_TOO_BROAD', message } : undefined;
    },
    async listOwn() {
      const user = await ownId();
      const own = new Map<number, HostComment>();
      for (const { id, body, system, author } of await readEveryPage(http, path, note, { sort: 'asc' })) {
        // mutation-point: gitlab.own-note
        if (author?.id === user && !system) own.set(id, { id, body, url: urlOf(id) });
      }
      return [...own.values()];
    },
    create: (body) => write('POST', path, body),
    edit: (id, body) => write('PUT', `${path}/${id}`, body),
    async remove(id) {
      await orAbsent(http.send({ method: 'DELETE', path: `${path}/${id}`, answer: z.unknown() }));
    },
  };
}
