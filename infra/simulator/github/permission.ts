import { ok, type SimRequest, type SimResponse } from '../kit/message.ts';
import { accountShape } from './accounts.ts';
import { notFound } from './errors.ts';
import type { Context, Repository } from './state.ts';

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
export function getPermission(request: SimRequest, ctx: Context, repository: Repository): SimResponse {
  const login = request.params['login'] ?? '';
  if (unknownLogin.test(login)) return notFound();
  const role = repository.people?.[login.toLowerCase()] ?? (repository.private ? 'none' : 'read');
  const user = { ...accountShape(ctx.url, login), permissions: permissionsOf(role), role_name: role };
  return ok({ permission: legacyName(role), role_name: role, user });
}

const legacyName = (role: string): string => legacy[role] ?? 'write';

export function permissionsOf(role: string): Record<string, boolean> {
  const permission = legacyName(role);
  const [pull, push] = [permission !== 'none', permission === 'write' || permission === 'admin'];
  const admin = role === 'admin';
  return { admin, maintain: admin || role === 'maintain', push, triage: push || role === 'triage', pull };
}
