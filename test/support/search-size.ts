/** How many cases a search draws, or how long it may take: `short` before a merge, and `long` in `npm run test:searches`. */
export const searchSize = ({ short, long }: { readonly short: number; readonly long: number }): number =>
  process.env['LOCKKEEPER_SEARCH'] === 'long' ? long : short;

/** Whether a search plays its case number `at`: one in `every` before a merge, and all in `npm run test:searches`. */
export const isDrawn = (at: number, every: number): boolean => at % searchSize({ short: every, long: 1 }) === 0;

/** Before a merge, every `every`th case from index `first`. In `npm run test:searches`, all cases. */
export const sample = <T>(cases: readonly T[], every: number, first = 0): T[] =>
  cases.filter((_, at) => isDrawn(at + every - first, every));

/** These cases only in `npm run test:searches`. */
export const atNight = <T>(...cases: T[]): T[] => cases.slice(0, searchSize({ short: 0, long: cases.length }));
