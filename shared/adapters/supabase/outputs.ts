import { z } from 'zod';
import { LockkeeperError } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { OutputReasons, Reading } from '../../model/op/resource.ts';
import { get, path } from '../http/requests.ts';
import { type Database, orRefusal } from './requests.ts';

const apiKeys = z.array(z.object({ name: z.string(), type: z.string().nullish(), api_key: z.string().nullish() }));
const poolers = z.array(
  z.object({ database_type: z.string(), db_user: z.string(), db_host: z.string(), db_port: z.number() }),
);

/** A value, or why there is none. */
type Output = string | OutputReasons[string];

/** The pooler serves session mode on this port, and transaction mode on the one that it reports. */
const sessionPort = 5432;
const tokenHint =
  'Use a SUPABASE_ACCESS_TOKEN that may read it. Supabase can refuse scoped tokens even with full access; a classic token works.';

/** Reads a branch's outputs, and explains those that Supabase withholds from this token or in this state. */
export async function readOutputs(
  call: OpCall,
  ref: string,
  database: Database | undefined,
): Promise<Pick<Reading<never>, 'outputs' | 'unavailable'>> {
  const address = { project_ref: ref, api_url: `https://${ref}.supabase.co` };
  if (database === undefined) return { outputs: address };
  const all: Record<string, Output> = {
    ...address,
    db_host: database.db_host,
    ...(await readKeys(call, ref)),
    ...(await readUris(call, ref, database)),
  };
  const outputs: Record<string, string> = {};
  const unavailable: Record<string, OutputReasons[string]> = {};
  for (const [name, output] of Object.entries(all)) {
    if (typeof output === 'string') outputs[name] = output;
    else unavailable[name] = database.status === 'ACTIVE_HEALTHY' ? output : notRunning(database);
  }
  return { outputs, unavailable };
}

export const notRunning = ({ status }: Database): OutputReasons[string] & { hint: string } =>
  status === 'INACTIVE' || status === 'PAUSING'
    ? { message: 'The branch is paused.', hint: 'Restore it under Branches in the Supabase dashboard.' }
    : {
        message: `The branch’s database has the status ${status}.`,
        hint: 'Check it under Branches in the Supabase dashboard.',
      };

const withheld = (what: string, refusal: unknown): Output => ({
  message: refusal instanceof LockkeeperError ? refusal.message : `Supabase did not return the branch’s ${what}.`,
  hint: tokenHint,
});

/** A token that may not reveal keys can still list them, with the secret ones masked (B9). */
async function readKeys(call: OpCall, ref: string): Promise<Record<string, Output>> {
  const list = (query: { reveal?: true }): Promise<z.infer<typeof apiKeys> | LockkeeperError> =>
    orRefusal(get(call, path`/projects/${ref}/api-keys`, apiKeys, query));
  const revealed = await list({ reveal: true });
  const listed = Array.isArray(revealed) ? revealed : await list({});
  const keys = Array.isArray(listed) ? listed : [];
  function keyOf(type: string, legacyName: string): Output {
    const key =
      keys.find((one) => one.type === type && one.name === 'default') ??
      keys.find((one) => one.name === legacyName && (one.type ?? 'legacy') === 'legacy');
    const isMasked = (key?.type === 'secret' && listed !== revealed) || /[·•*]/.test(key?.api_key ?? '');
    return key?.api_key && !isMasked ? key.api_key : withheld(`${type} key`, revealed);
  }
  return { publishable_key: keyOf('publishable', 'anon'), secret_key: keyOf('secret', 'service_role') };
}

async function readUris(call: OpCall, ref: string, database: Database): Promise<Record<string, Output>> {
  const pools = await orRefusal(get(call, path`/projects/${ref}/config/database/pooler`, poolers));
  const pooler = Array.isArray(pools) ? pools.find((one) => one.database_type === 'PRIMARY') : undefined;
  const password = database.db_pass || withheld('database password', undefined);
  const pooled = (port?: number): Output =>
    pooler ? uriOf({ ...database, ...pooler, db_port: port ?? pooler.db_port }) : withheld('pooler settings', pools);
  return {
    pooler_host: pooler?.db_host ?? withheld('pooler settings', pools),
    pooler_user: pooler?.db_user ?? withheld('pooler settings', pools),
    password,
    encoded_password: typeof password === 'string' ? encodeURIComponent(password) : password,
    connection_string: uriOf(database),
    pooled_connection_string: pooled(),
    session_connection_string: pooled(sessionPort),
  };
}

const uriOf = ({ db_user: user, db_pass: password, db_host: host, db_port: port }: Database): Output =>
  password
    ? `postgresql://${encodeURIComponent(user ?? 'postgres')}:${encodeURIComponent(password)}@${host}:${port}/postgres`
    : withheld('database password', undefined);
