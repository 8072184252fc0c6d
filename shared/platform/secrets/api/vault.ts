import { z } from 'zod';
import type { ReferenceTo } from '../../../secrets/reference.ts';
import { explain, LookupFailed, type Session } from './session.ts';

const mountInfo = z.object({
  data: z.object({
    type: z.string(),
    path: z.string(),
    options: z.object({ version: z.string().optional() }).nullish(),
  }),
});
const version1 = z.object({ data: z.record(z.string(), z.unknown()) });
const version2 = z.object({ data: version1 }).transform(({ data }) => data);

/** Detects the KV version as `vault kv get` does. Other engines are refused: `auth/token/lookup-self`, for one, returns the token. */
export async function readVault(session: Session, { path, key }: ReferenceTo<'vault'>): Promise<string> {
  const base = `${await session.server('LOCKKEEPER_VAULT_ADDR')}/v1`;
  const token = await session.credential('LOCKKEEPER_VAULT_TOKEN');
  const namespace = await session.optional('LOCKKEEPER_VAULT_NAMESPACE');
  const headers = { 'x-vault-token': token, 'x-vault-request': 'true' };
  const request = { headers: namespace ? { ...headers, 'x-vault-namespace': namespace } : headers };
  const { data: mount } = await session.json(`${base}/sys/internal/ui/mounts/${path}`, mountInfo, request).catch(
    explain({
      403: `the token is invalid or has no access to ${path}, or no engine is mounted there: check the token, the mount name and the namespace`,
      503: 'Vault is sealed or unavailable',
    }),
  );
  if (!['kv', 'generic'].includes(mount.type) || !path.startsWith(mount.path))
    throw new LookupFailed(`${path} is not a secret in a KV engine of this namespace`);
  const name = path.slice(mount.path.length);
  const isVersion2 = mount.options?.version === '2';
  const apiPath = isVersion2 ? `${mount.path}data/${name}` : path;
  const doubled =
    isVersion2 && name.startsWith('data/')
      ? `Lockkeeper adds \`data/\` itself: write vault://${mount.path}${name.slice('data/'.length)}#${key}`
      : undefined;
  const { data } = await session.json(`${base}/${apiPath}`, isVersion2 ? version2 : version1, request).catch(
    explain({
      403: doubled ?? `access denied: the token’s policy needs \`read\` on ${apiPath}`,
      404: doubled ?? 'the secret does not exist, or its latest version is deleted',
    }),
  );
  if (!Object.hasOwn(data, key)) throw new LookupFailed(`the secret has no key ${key}`);
  if (typeof data[key] === 'object') throw new LookupFailed(`the key ${key} is not a string, number or boolean`);
  return String(data[key]);
}
