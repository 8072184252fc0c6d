const maxReported = 50;

/** The diagnostics that a job reports: its errors, and then its warnings. */
export const errorsFirst = <T extends { readonly severity: string }>(all: readonly T[]): T[] =>
  ['error', 'warning'].flatMap((wanted) => all.filter(({ severity }) => severity === wanted)).slice(0, maxReported);
