import type { SimContext } from '../state/world.ts';
import type { SimRequest, SimResponse } from '../wire/message.ts';
import { accountShape } from './accounts.ts';
import { notFound } from './errors.ts';
import type { Repository } from './state.ts';

const legacy: Readonly<Record<string, string>> = {
  admin: 'admin',
  maintain: 'write',
  write: 'write',
  triage: 'read',
  read: 'read',
  none: 'none',
};
/** Logins that are treated as nonexistent. */
const unknownLogin = /^nobody(-|$)/;

/** `GET /collaborators/{username}/permission`. Custom roles count as `write`. */
export function getPermission(request: SimRequest, scene: SimContext, repository: Repository): SimResponse {
  const login = request.params['login'] ?? '';
  if (unknownLogin.test(login)) return notFound();
  const role = repository.people?.[login.toLowerCase()] ?? (repository.private ? 'none' : 'read');
  const permission = legacy[role] ?? 'write';
  const [pull, push] = [permission !== 'none', permission === 'write' || permission === 'admin'];
  const admin = role === 'admin';
  const permissions = { admin, maintain: admin || role === 'maintain', push, triage: push || role === 'triage', pull };
  return {
    status: 200,
    body: {
      permission,
      role_name: role,
      user: { ...accountShape(scene.urls.github, login), permissions, role_name: role },
    },
  };
}
