/** What a tool's program demands of an SQL file. Its library may accept more. */

import type { KnownBy } from '../../../model/ledger/migration-record.ts';
import { bytesOf, fileOf, pathOf } from './migration.ts';
import type { RebuildCase } from './tool.ts';

export interface FormatRule {
  /** Ends "<program> would refuse <path>, which needs". */
  readonly needs: string;
  isMet(name: string, text: string): boolean;
}

/** For the text above a marker, where a block comment or a byte order mark counts as SQL. */
export const hasOnlyLineComments = (text = ''): boolean => text.replace(/--.*/g, '').trim() === '';

/** Checks the folders that have a file with the tool's mark. The tool has accepted the parent's files. */
export function whyMalformed(
  { tree, current, ran, unmerged, commands }: RebuildCase,
  program: string,
  knownBy: KnownBy,
  rules: readonly FormatRule[],
): string | undefined {
  if (!commands.includes(program)) return undefined;
  const folders = new Set([...current, ...ran].filter((file) => file.knownBy === knownBy).map(({ folder }) => folder));
  const files = unmerged.filter(({ folder, name }) => name.endsWith('.sql') && folders.has(folder));
  for (const { needs, isMet } of rules) {
    const refused = files.find((file) => !isMet(file.name, bytesOf(tree, fileOf(file))));
    if (refused) return `${program} would refuse ${pathOf(refused)}, which needs ${needs}`;
  }
  return undefined;
}
