/** How many cases a search draws, or how long it may take: `short` in both tiers of CI, and `long` in `npm run test:searches`. */
export const searchSize = ({ short, long }: { readonly short: number; readonly long: number }): number =>
  process.env['LOCKKEEPER_SEARCH'] === 'long' ? long : short;

/** Whether a search plays its case number `at`: one in `every` before a merge, and all in `npm run test:searches`. */
export const isDrawn = (at: number, every: number): boolean => at % searchSize({ short: every, long: 1 }) === 0;
