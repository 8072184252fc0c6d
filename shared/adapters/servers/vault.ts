import { advised } from '../../errors/advice.ts';
import { LockkeeperError, withHint } from '../../errors/error.ts';
import { hasFields, valueAt, withValueAt } from '../../json/pointer.ts';
import type { ServerProfile } from './profile.ts';

const mountTuning = ['default_lease_ttl', 'max_lease_ttl', 'force_no_cache'];
const roleSettings = ['policies', 'ttl', 'max_ttl', 'explicit_max_ttl', 'period', 'num_uses', 'bound_cidrs'];

export const vault: ServerProfile = {
  secondNames: Object.fromEntries(roleSettings.map((name) => [name, `token_${name}`])),

  /** Vault shows a mount's effective lease times. If they were sent back, the mount would stop following the server's. */
  mayInherit: (live, pointer) => hasFields(live, mountTuning) && pointer.endsWith('_lease_ttl'),

  /** A secret with `cas_required` needs the version that was read. */
  retryForm({ providerText }, body, live) {
    const version = valueAt(live, '/metadata/version');
    const isRequired = providerText.includes('check-and-set parameter required');
    return isRequired && typeof version === 'number' ? withValueAt(body, '/options/cas', version) : undefined;
  },

  /** The write's `cas` version is missing or outdated. */
  explain(error, request) {
    if (!error.providerText.includes('check-and-set parameter')) return undefined;
    if (request.kind === 'update') return versionConflict(request.path);
    return request.kind === 'create' ? withHint(error, createHint) : undefined;
  },
};

const createHint =
  'Set `options.cas` in `create.body` to 0 for a new secret. A deleted secret keeps its version: use the `current_version` that `vault kv metadata get` shows.';

const versionConflict = (path: string): LockkeeperError =>
  new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `Vault refused the write to ${path}, because it did not name the secret’s current version.`,
    ...advised('Another client may have written the secret meanwhile.', {
      verb: 'retry',
      note: 'If this repeats, set `item_path: /data`, and give the update no `cas` of its own.',
    }),
    details: { path },
  });
