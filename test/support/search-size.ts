/** How many cases a seeded search draws, or how long it may take: `short` before a merge, and `long` in `npm run test:searches`. */
export const searchSize = ({ short, long }: { readonly short: number; readonly long: number }): number =>
  process.env['LOCKKEEPER_SEARCH'] === 'long' ? long : short;
