import type { Problem } from '../../errors/error.ts';

/** Transient problems are retried instead of being reported to the user. */
export const isTransientProblem = ({ code }: Problem): boolean =>
  /^(INTERNAL|CODE_HOST|STORE_UNREACHABLE|PROVIDER_.*)$/.test(code);
