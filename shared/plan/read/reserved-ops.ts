/**
 * Names that the plan format set aside before they were implemented. This list is fixed: the registry decides which are
 * available, and the others are reported as unavailable rather than misspelled.
 */
export const reservedOps: Readonly<Record<string, readonly string[]>> = {
  algolia: ['index'],
  cloud_run: ['revision'],
  cloudflare: ['pages_env'],
  digitalocean: ['app'],
  launchdarkly: ['flag_target'],
  netlify: ['env'],
  planetscale: ['branch', 'password'],
  supabase: ['branch', 'auth_redirect'],
  xata: ['branch'],
};

export const isReservedAdapter = (adapter: string): boolean => Object.hasOwn(reservedOps, adapter);
export const isReservedOp = (adapter: string, op: string): boolean =>
  isReservedAdapter(adapter) && (reservedOps[adapter] ?? []).includes(op);
