import type { DriftPolicy } from '../../model/config/policy.ts';

/** Returns the paths from this op's `drift.show` entries (`<adapter>.<op>#<path>`). */
export function shownPaths({ show = [] }: Pick<DriftPolicy, 'show'>, { adapter, op }: { readonly adapter: string; readonly op: string }): string[] {
  const type = `${adapter}.${op}#`;
  return show.filter((one) => one.startsWith(type)).map((one) => one.slice(type.length));
}
