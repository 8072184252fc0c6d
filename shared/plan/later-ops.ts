/** Adapters and ops that the plan format defines but this version does not implement. They are reported as unavailable rather than misspelled. */
export const laterOps: Readonly<Record<string, readonly string[]>> = {
  cloudflare: ['pages_env'],
  launchdarkly: ['flag_target'],
  netlify: ['env'],
  planetscale: ['branch', 'password'],
  supabase: ['branch', 'auth_redirect'],
};

export const isLaterAdapter = (adapter: string): boolean => Object.hasOwn(laterOps, adapter);
export const isLaterOp = (adapter: string, op: string): boolean => isLaterAdapter(adapter) && (laterOps[adapter] ?? []).includes(op);
