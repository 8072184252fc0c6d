import { iso } from '../kit/context.ts';
import type { Json } from '../kit/message.ts';
import { accountShape, nodeId } from './accounts.ts';
import type { Context, Repository } from './state.ts';

export const permissions = {
  checks: 'write',
  contents: 'read',
  deployments: 'read',
  issues: 'write',
  members: 'read',
  merge_queues: 'read',
  metadata: 'read',
  pull_requests: 'write',
  statuses: 'read',
};
const events = [
  'check_run',
  'check_suite',
  'deployment_status',
  'issue_comment',
  'issues',
  'merge_group',
  'pull_request',
  'push',
  'status',
];

const grantedIn = ({ state }: Context): typeof permissions =>
  state.settings.writesDeployments ? { ...permissions, deployments: 'write' } : permissions;

/** Creation time of the App and its installation. */
const founded = Date.UTC(2026, 0, 5, 9);

/** The account under which the app writes. */
export function botOf(ctx: Context): string {
  return `${ctx.state.app.slug}[bot]`;
}

export const clientIdOf = ({ state }: Context): string => `Iv23li${state.app.id}`;

export function appShape(ctx: Context): Json {
  const { app } = ctx.state;
  return {
    id: app.id,
    slug: app.slug,
    node_id: nodeId('A', app.id),
    client_id: clientIdOf(ctx),
    owner: accountShape(ctx.url, 'acme', true),
    name: app.slug,
    description: null,
    external_url: 'https://acme.example',
    html_url: `${ctx.url}/apps/${app.slug}`,
    created_at: iso(founded),
    updated_at: iso(founded),
    permissions: grantedIn(ctx),
    events,
  };
}

export function installationShape(ctx: Context, repository: Repository): Json {
  const { app } = ctx.state;
  const api = ctx.url;
  const account = accountShape(api, repository.owner, true);
  return {
    id: app.installationId,
    account,
    repository_selection: 'selected',
    access_tokens_url: `${api}/app/installations/${app.installationId}/access_tokens`,
    repositories_url: `${api}/installation/repositories`,
    html_url: `https://github.com/organizations/${repository.owner}/settings/installations/${app.installationId}`,
    app_id: app.id,
    app_slug: app.slug,
    client_id: clientIdOf(ctx),
    target_id: account['id'],
    target_type: 'Organization',
    permissions: grantedIn(ctx),
    events,
    created_at: iso(founded),
    updated_at: iso(founded),
    single_file_name: null,
    has_multiple_single_files: false,
    single_file_paths: [],
    suspended_by: null,
    suspended_at: null,
  };
}
