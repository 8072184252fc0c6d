import { posix } from 'node:path';
import { foreignText } from '../../../text/foreign-text.ts';
import type { RecordedMigration } from './record.ts';

/** For example `3_c.sql and 2 more`. @param paths oldest first. */
export function newestPaths(paths: readonly string[], maxShown: number = 1): string {
  const shown = paths.slice(-maxShown).map((path) => foreignText(path));
  const more = paths.length > maxShown ? ` and ${paths.length - maxShown} more` : '';
  return `${shown.join(', ')}${more}`;
}

export const pathOf = ({ folder, name }: RecordedMigration): string =>
  foreignText(name === undefined ? `a migration in ${folder}` : posix.join(folder, name));

export const pathsOfPair = (files: readonly RecordedMigration[]): string => files.slice(0, 2).map(pathOf).join(' and ');
