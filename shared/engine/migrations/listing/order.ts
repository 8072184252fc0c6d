/** Puts a folder in its tool's order. */

import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { isSql, isTimed, type Migration } from '../model/migration.ts';
import { type MigrationTool, sortable } from '../model/tool.ts';
import { anyTool, firstAnswer, migrationTools, toolsFor } from '../tools/registry.ts';

const datePrefix = /^((?:19|20)\d{6})(\d*\D)(.*)/;

/** What a tool that sorts as text compares. */
export const sortText = (file: Migration): string => firstAnswer(({ order }) => order?.sortText?.(file)) ?? file.name;

/** As text, `20260301_b` follows `20260201120000_a`. */
export function inToolOrder(tree: SourceTree, folder: Migration[]): Migration[] {
  if (!folder.some((file) => anyTool(({ order }) => order?.sortsAsText?.(tree, file))))
    return migrationTools.reduce((files, { order }) => order?.reorder?.(files) ?? files, folder);
  const hasOnlyDates = folder.every(({ name }) => datePrefix.test(name) || !/^\d{9}/.test(name));
  return folder.map((file) => {
    const [, day, time, rest = ''] = (hasOnlyDates && datePrefix.exec(sortText(file))) || [];
    return {
      ...file,
      sortsAsText: true,
      ...(day && { position: `${sortable(day)}${time} ${rest.replace(/\d+/g, sortable)}` }),
    };
  });
}

/** Whether the tool runs `now` after `ran`, although their positions say otherwise. */
export const followsByName = (now: Migration, ran: Migration): boolean =>
  now.sortsAsText ? sortText(now) > sortText(ran) : anyTool(({ order }) => order?.breaksTie?.(now, ran));

/** Whether the commands tell their tool to run an older migration after a newer one. */
export const allowsAnyOrder = (commands: string): boolean =>
  anyTool(({ options }) => options?.anyOrder?.test(commands.replace(/^\s*#.*/gm, '')));

/** Whether the commands name a tool that sorts by number and refuses an older file. */
export const hasStrictOrder = (commands: string): boolean =>
  anyTool(({ order }) => order?.strictProgram !== undefined && commands.includes(order.strictProgram));

/** What the line's tool does with this file on a database that has run a newer one. Undefined if it may skip it. */
export function ifRunLate(file: Migration, commands: string): MigrationTool['lateFile'] {
  if (file.ifLate === 'skipped' || file.precedes?.length) return undefined;
  if (allowsAnyOrder(commands)) return 'runs';
  const able = toolsFor(file);
  const takesAnyScript = ({ files }: MigrationTool): boolean => !isSql(file.name) && !files?.runs && !files?.marked;
  const named = migrationTools.filter(
    (tool) => tool.program?.test(commands) && (able.includes(tool) || takesAnyScript(tool)),
  );
  const [answer, ...others] = new Set(
    (named.length > 0 ? named : able).map(({ lateFile, options }) =>
      options?.strictOrder?.test(commands) ? 'refuses' : lateFile,
    ),
  );
  return others.length === 0 ? answer : undefined;
}

/** Tools that record only the version refuse a second file with it. Other tools would run a stray copy twice. */
export function findTwins(all: readonly Migration[]): Migration[][] {
  const numbered = all.filter((file) => /^\d/.test(file.name) && file.position !== '' && !isTimed(file));
  const groups = Map.groupBy(numbered, (file) => {
    const [digits = ''] = /^\d+/.exec(file.name) ?? [];
    const tables = toolsFor(file).map(({ table }) => table);
    const version = tables.some((table) => table?.ignoresZeros) ? BigInt(digits) : digits;
    const hasOnlyVersion = tables.length > 0 && tables.every((table) => table?.listsOnlyVersions);
    return `${file.folder} ${version} ${hasOnlyVersion ? '' : file.digest}`;
  });
  return [...groups.values()].filter((files) => files.length > 1);
}
