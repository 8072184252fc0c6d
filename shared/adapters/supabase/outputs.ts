import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Outputs } from '../../model/op/resource.ts';
import { path } from '../http/path.ts';
import type { Database } from './requests.ts';

const apiKeys = z.array(z.object({ name: z.string(), type: z.string().nullish(), api_key: z.string().nullish() }));
const poolers = z.array(z.object({ database_type: z.string(), db_user: z.string(), db_host: z.string(), db_port: z.number() }));

/** Reads a branch's outputs, omitting those that Supabase withholds from this token or in this state. */
export async function readOutputs(call: OpCall, ref: string, database: Database | undefined): Promise<Outputs> {
  const address = { project_ref: ref, api_url: `https://${ref}.supabase.co` };
  if (database === undefined) return address;
  const keys = await unlessRefused(call.http.send({ method: 'GET', path: path`/projects/${ref}/api-keys`, query: { reveal: true }, answer: apiKeys }));
  const pools = await unlessRefused(call.http.send({ method: 'GET', path: path`/projects/${ref}/config/database/pooler`, answer: poolers }));
  const pooler = pools.find((one) => one.database_type === 'PRIMARY');
  const apiKey = (type: string, legacyName: string): string | null | undefined =>
    (keys.find((key) => key.type === type && key.name === 'default') ?? keys.find((key) => key.name === legacyName && (key.type ?? 'legacy') === 'legacy'))
      ?.api_key;
  const outputs = {
    ...address,
    db_host: database.db_host,
    connection_string: connectionString(database),
    pooled_connection_string: pooler && connectionString({ ...database, ...pooler }),
    publishable_key: apiKey('publishable', 'anon'),
    secret_key: apiKey('secret', 'service_role'),
  };
  return Object.fromEntries(Object.entries(outputs).flatMap(([name, text]) => (text ? [[name, text]] : [])));
}

const connectionString = ({ db_user: user, db_pass: password, db_host: host, db_port: port }: Database): string | undefined =>
  password ? `postgresql://${encodeURIComponent(user ?? 'postgres')}:${encodeURIComponent(password)}@${host}:${port}/postgres` : undefined;

async function unlessRefused<T>(response: Promise<T[]>): Promise<T[]> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof LockkeeperError && ['PROVIDER_AUTH', 'PROVIDER_NOT_FOUND', 'PROVIDER_INVALID'].includes(error.code)) return [];
    throw error;
  }
}
