import { z } from 'zod';
import { orAbsent } from '../../adapters/http/absent.ts';
import type { Comment } from '../../ports/code-host.ts';
import type { RepositoryApi } from './api.ts';
import { createOrFind } from './api.ts';
import type { Author } from './identity.ts';

const commentResponse = z.object({ id: z.int(), body: z.string().nullish(), user: z.object({ login: z.string(), type: z.string() }).nullable() });
const dated = commentResponse.extend({ created_at: z.iso.datetime() });
const written = z.object({ id: z.int() });

export async function commentOf(api: RepositoryApi, id: number): Promise<Comment | undefined> {
  const found = await orAbsent(api.request({ route: 'GET /issues/comments/{id}', parameters: { id } }, dated));
  return found?.user ? { login: found.user.login, body: found.body ?? '', at: found.created_at } : undefined;
}

export interface CommentText {
  readonly pullRequest: number;
  readonly marker: string;
  readonly body: string;
}

/** Updates or creates the comment with this marker and returns its id. Ignores comments by other authors, who may have quoted the marker. */
export async function upsertComment(
  api: RepositoryApi,
  isOwnAuthor: (author: Author | null) => Promise<boolean>,
  text: CommentText,
  known?: number,
): Promise<number> {
  const { pullRequest, marker, body } = text;
  const update = (id: number) => orAbsent(api.request({ route: 'PATCH /issues/comments/{id}', parameters: { id, body } }, written));
  const find = async (): Promise<number | undefined> => {
    const listed = api.list({ route: 'GET /issues/{pullRequest}/comments', parameters: { pullRequest } }, z.array(commentResponse), (page) => page);
    for await (const comment of listed) {
      if (comment.body?.includes(marker) && (await isOwnAuthor(comment.user))) return comment.id;
    }
    return undefined;
  };

  if (known !== undefined && (await update(known))) return known;
  const found = await find();
  if (found !== undefined && (await update(found))) return found;
  const create = api.request({ route: 'POST /issues/{pullRequest}/comments', parameters: { pullRequest, body } }, written);
  return (await createOrFind(create, find)).id;
}
