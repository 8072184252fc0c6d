import type { KnownProvider } from './detect.ts';

/** A pattern of variable names, the output that they get, and a name to add if none matches. */
type Wiring = readonly [provider: KnownProvider, names: RegExp, output: string, fallback?: string];

const direct =
  /^(DIRECT_URL|DIRECT_DATABASE_URL|DATABASE_DIRECT_URL|(DATABASE|POSTGRES)_URL_(DIRECT|UNPOOLED|NON_POOLING))$/;
const pooled = /^(POSTGRES_URL|POSTGRES_PRISMA_URL|DATABASE_URL_POOLED)$/;

/** The first match wins. */
const wirings: readonly Wiring[] = [
  ['neon', /^DATABASE_URL$/, 'db.connection_string', 'DATABASE_URL'],
  ['neon', direct, 'db.direct_connection_string'],
  ['neon', pooled, 'db.pooled_connection_string'],
  ['planetscale', /^DATABASE_URL$/, 'db-password.connection_string', 'DATABASE_URL'],
  ['planetscale', /^DATABASE_HOST$/, 'db-password.host'],
  ['planetscale', /^DATABASE_USERNAME$/, 'db-password.username'],
  ['planetscale', /^DATABASE_PASSWORD$/, 'db-password.password'],
  ['supabase', /SUPABASE_URL$/, 'supabase.api_url', 'SUPABASE_URL'],
  [
    'supabase',
    /SUPABASE_(ANON|PUBLISHABLE|PUBLISHABLE_DEFAULT)_KEY$/,
    'supabase.publishable_key',
    'SUPABASE_PUBLISHABLE_KEY',
  ],
  // Anchored, because a prefix such as VITE_ would send the key to browsers.
  ['supabase', /^SUPABASE_(SERVICE_ROLE|SECRET)_KEY$/, 'supabase.secret_key'],
  ['supabase', /^DATABASE_URL$/, 'supabase.pooled_connection_string'],
  ['supabase', pooled, 'supabase.pooled_connection_string'],
  // The direct host needs IPv6, which GitHub Actions and Vercel lack.
  ['supabase', direct, 'supabase.session_connection_string'],
];

/** Maps an application's variables to outputs of the starter's database lines. As secrets, they would point every preview at one shared database. */
export function databaseVariables(
  has: (id: KnownProvider) => boolean,
  variables: readonly string[],
): ReadonlyMap<string, string> {
  const wired = new Map<string, string>();
  for (const [, pattern, output, fallback] of wirings.filter(([provider]) => has(provider))) {
    const names = variables.filter((name) => pattern.test(name));
    for (const name of names.length === 0 && fallback ? [fallback] : names)
      if (!wired.has(name)) wired.set(name, output);
  }
  return wired;
}
