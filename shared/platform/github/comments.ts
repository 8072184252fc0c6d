import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { Comment, UpsertOptions } from '../../ports/code-host.ts';
import { createOrFind, type RepositoryApi } from './client/api.ts';
import type { Author } from './client/identity.ts';

const commentResponse = z.object({
  id: z.int(),
  body: z.string().nullish(),
  user: z.object({ login: z.string(), type: z.string() }).nullable(),
});
const dated = commentResponse.extend({
  created_at: z.iso.datetime(),
  updated_at: z.string().optional(),
  issue_url: z.string().optional(),
});
const written = z.object({ id: z.int() });

export async function commentOf(api: RepositoryApi, id: number): Promise<Comment | undefined> {
  const found = await orAbsent(api.request('GET /issues/comments/{id}', { id }, dated));
  if (!found?.user) return undefined;
  const { user, body, created_at: at, updated_at: updated = at, issue_url: url = '' } = found;
  const issue = /\/issues\/(\d+)$/.exec(url)?.[1];
  return {
    login: user.login,
    body: body ?? '',
    at,
    ...(issue && { issue: Number(issue) }),
    ...(updated !== at && { edited: true }),
  };
}

export interface CommentText {
  readonly pullRequest: number;
  readonly marker: string;
  readonly body: string;
}

type IsOwnAuthor = (author: Author | null) => Promise<boolean>;
type OwnComment = { id: number; body: string };

/** Skips comments by other authors, who may have quoted a marker. */
async function* eachOwnComment(
  api: RepositoryApi,
  isOwn: IsOwnAuthor,
  pullRequest: number,
): AsyncGenerator<OwnComment> {
  const listed = api.list('GET /issues/{pullRequest}/comments', { pullRequest }, z.array(commentResponse));
  for await (const { id, body, user } of listed) if (body && (await isOwn(user))) yield { id, body };
}

export async function ownComments(api: RepositoryApi, isOwn: IsOwnAuthor, pullRequest: number): Promise<OwnComment[]> {
  const comments = [];
  for await (const comment of eachOwnComment(api, isOwn, pullRequest)) comments.push(comment);
  return comments;
}

/** Updates or creates our comment with this marker and returns its id. */
export async function upsertComment(
  api: RepositoryApi,
  isOwnAuthor: IsOwnAuthor,
  text: CommentText,
  known?: number,
  { exact }: UpsertOptions = {},
): Promise<number> {
  const { pullRequest, marker, body } = text;
  const update = (id: number) => orAbsent(api.request('PATCH /issues/comments/{id}', { id, body }, written));
  const find = async (): Promise<number | undefined> => {
    for await (const comment of eachOwnComment(api, isOwnAuthor, pullRequest))
      if (comment.body.includes(marker)) return comment.id;
    return undefined;
  };

  if (known !== undefined && (await update(known))) return known;
  const found = exact ? undefined : await find();
  if (found !== undefined && (await update(found))) return found;
  const create = api.request('POST /issues/{pullRequest}/comments', { pullRequest, body }, written);
  return (await createOrFind(create, find)).id;
}

export async function deleteComment(api: RepositoryApi, id: number): Promise<void> {
  await orAbsent(api.send({ route: 'DELETE /issues/comments/{id}', parameters: { id } }));
}
