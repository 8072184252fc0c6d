import { foreignText } from '../../text/foreign-text.ts';

/** For example `3_c.sql and 2 more`. @param paths oldest first. */
export function newestPaths(paths: readonly string[], maxShown: number = 1): string {
  const shown = paths.slice(-maxShown).map((path) => foreignText(path));
  const more = paths.length > maxShown ? ` and ${paths.length - maxShown} more` : '';
  return `${shown.join(', ')}${more}`;
}
