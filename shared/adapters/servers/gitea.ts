import { descendantsOf } from '../../json/members.ts';
import { hasFields, valueAt, withValueAt } from '../../json/pointer.ts';
import type { ServerProfile } from './profile.ts';

const webhook = ['branch_filter', 'config', 'events'];
const organization = ['repo_admin_change_team_access'];
const label = ['color', 'exclusive', 'is_archived'];
const application = ['client_id', 'confidential_client', 'redirect_uris'];

/** Gitea also hides objects as GitHub does, which that profile covers. */
export const gitea: ServerProfile = {
  erasesOnPatch: (live) => [webhook, organization, label, application].some((fields) => hasFields(live, fields)),

  /** When Gitea returns `issues` or `pull_request`, it means one event. In a write, each name turns on a whole group. */
  writeForm(body, live, declared) {
    const [events, current] = [valueAt(body, 'events'), valueAt(live, 'events')];
    if (!hasFields(live, webhook) || !Array.isArray(events) || !Array.isArray(current)) return undefined;
    const literal = descendantsOf([declared]).map(({ value }) => value);
    const echoed = ['issues', 'pull_request'].filter((name) => current.includes(name) && !literal.includes(name));
    const written = events.map((name) => (echoed.includes(name) ? `${name}_only` : name));
    return withValueAt(body, '/events', written);
  },

  updateWarning(live, path) {
    if (!hasFields(live, application)) return undefined;
    return {
      code: 'FIELD_NOT_KEPT',
      message: `Gitea replaces the client secret whenever its API updates ${path}.`,
      hint: 'To keep the secret, make the change in Gitea’s settings. After an apply, generate a new secret there, or recreate this line if other lines use the secret.',
    };
  },
};
