import type { Json } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import { inWebhook, repositoryShape } from './repository-shape.ts';
import type { Context, Repository } from './state.ts';

/** Fields included in every App webhook. */
export function commonPayload(ctx: Context, repository: Repository, sender: string): Json {
  const { installationId } = ctx.state.app;
  return {
    repository: inWebhook(repositoryShape(ctx.url, repository)),
    organization: organizationShape(ctx, repository.owner),
    sender: accountShape(ctx.url, sender),
    installation: { id: installationId, node_id: nodeId('MDIzOkludGVncmF0aW9uSW5zdGFsbGF0aW9u', installationId) },
  };
}

function organizationShape(ctx: Context, login: string): Json {
  const { id } = accountShape(ctx.url, login, true);
  const url = `${ctx.url}/orgs/${login}`;
  return {
    login,
    id,
    node_id: nodeId('O', String(id)),
    url,
    repos_url: `${url}/repos`,
    events_url: `${url}/events`,
    hooks_url: `${url}/hooks`,
    issues_url: `${url}/issues`,
    members_url: `${url}/members{/member}`,
    public_members_url: `${url}/public_members{/member}`,
    avatar_url: `https://avatars.githubusercontent.com/u/${id}?v=4`,
    description: '',
  };
}
