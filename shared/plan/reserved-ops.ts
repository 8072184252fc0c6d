/** Adapters and ops that the plan format defines but this version does not implement. They are reported as unavailable rather than misspelled. */
export const reservedOps: Readonly<Record<string, readonly string[]>> = {
  algolia: ['index'],
  cloud_run: ['revision'],
  digitalocean: ['app'],
  xata: ['branch'],
};

export const isReservedAdapter = (adapter: string): boolean => Object.hasOwn(reservedOps, adapter);
export const isReservedOp = (adapter: string, op: string): boolean =>
  isReservedAdapter(adapter) && (reservedOps[adapter] ?? []).includes(op);
