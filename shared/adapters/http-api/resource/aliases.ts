import type { StoredRequest } from '../../../model/op/kinds.ts';
import { type AliasesOf, aliasesOf } from '../aliases.ts';
import { jsonWith, pathWith } from './find/locate.ts';
import { recallOf } from './line/recall.ts';
import { providerId } from './write/requests.ts';

/** An object that is kept has no delete request, so its `read` path counts as one. */
export const resourceAliases: AliasesOf = (resource) => {
  const { remove, read, read_graphql: query } = recallOf(resource.recall, resource.key);
  const id = providerId(resource);
  const templates = [...(remove ? [remove] : []), ...(read && !query ? [{ method: 'DELETE', path: read }] : [])];
  const removals = templates
    .filter((template) => id !== undefined || !JSON.stringify(template).includes('{id}'))
    .map(({ body, ...request }: StoredRequest | NonNullable<typeof remove>) => ({
      ...request,
      path: pathWith(request.path, id),
      ...(body !== undefined && { body: jsonWith(body, id) }),
    }));
  return aliasesOf(resource.account, removals, id === undefined ? [] : [id]);
};
