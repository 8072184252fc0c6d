/** Objects whose updates depart from the usual rules. Their servers are self-hosted, so they are recognized by their members. */
import { ProviderError } from '../../../http/provider-error.ts';
import { valueAt, withValueAt } from '../pointer.ts';
import { descendantsOf } from './members.ts';

const signatures = {
  giteaWebhook: ['branch_filter', 'config', 'events'],
  giteaOrganization: ['repo_admin_change_team_access'],
  giteaLabel: ['color', 'exclusive', 'is_archived'],
  giteaApplication: ['client_id', 'confidential_client', 'redirect_uris'],
  vaultTuning: ['default_lease_ttl', 'max_lease_ttl', 'force_no_cache'],
} as const;

const isOneOf = (live: unknown, ...kinds: (keyof typeof signatures)[]): boolean =>
  kinds.some((kind) => signatures[kind].every((name) => valueAt(live, name) !== undefined));

export const isErasedByPatch = (live: unknown): boolean =>
  isOneOf(live, 'giteaWebhook', 'giteaOrganization', 'giteaLabel', 'giteaApplication');

export const isRekeyedByUpdate = (live: unknown): boolean => isOneOf(live, 'giteaApplication');

/** Vault shows a mount's effective lease times. If they were sent back, the mount would stop following the server's. */
export const mayBeInherited = (live: unknown, pointer: string): boolean =>
  isOneOf(live, 'vaultTuning') && pointer.endsWith('_lease_ttl');

/** When Gitea returns `issues` or `pull_request`, it means one event. In a write, each name turns on a whole group. */
export function inWriteForm(body: unknown, live: unknown, declared: unknown): unknown {
  const [events, current] = [valueAt(body, 'events'), valueAt(live, 'events')];
  if (!isOneOf(live, 'giteaWebhook') || !Array.isArray(events) || !Array.isArray(current)) return body;
  const literal = descendantsOf([declared]).map(({ value }) => value);
  const echoed = ['issues', 'pull_request'].filter((name) => current.includes(name) && !literal.includes(name));
  return withValueAt(
    body,
    '/events',
    events.map((name) => (echoed.includes(name) ? `${name}_only` : name)),
  );
}

/** A Vault secret with `cas_required` needs the version that was read. Rethrows any other refusal. */
export function withRequiredVersion(thrown: unknown, body: unknown, live: unknown): unknown {
  const version = valueAt(live, '/metadata/version');
  const isRequired =
    thrown instanceof ProviderError && thrown.providerText.includes('check-and-set parameter required');
  if (!isRequired || typeof version !== 'number') throw thrown;
  return withValueAt(body, '/options/cas', version);
}

/** Vault refused a write because its `cas` version is missing or outdated. */
export const isVersionRefusal = (thrown: unknown): boolean =>
  thrown instanceof ProviderError && thrown.providerText.includes('check-and-set parameter');
