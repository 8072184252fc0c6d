/** The up and down sections of an SQL migration. */

import type { MigrationTool } from '../model/tool.ts';
import { firstAnswer, fromTools, migrationTools } from '../tools/registry.ts';

const markersFor = (way: string, tools: readonly MigrationTool[] = migrationTools): string =>
  fromTools(({ files }) => files?.sectionMarker?.(way), tools).join('|');

export const upMarker: RegExp = new RegExp(markersFor('up'), 'im');
export const downMarker: RegExp = new RegExp(`(?:${markersFor('down')}).*`, 'im');

const plainTools = migrationTools.filter(({ files }) => !files?.upSection);
const plainMarkers = new RegExp(markersFor('(?:up|down)', plainTools), 'gim');

/** Undefined unless the SQL has one up section and then one down section. */
export function upSectionOf(name: string, text: string): string | undefined {
  const [up, down, ...more] = text.matchAll(plainMarkers);
  if (!up) return firstAnswer(({ files }) => files?.upSection?.(name, text));
  const isPair = down && more.length === 0 && /up$/i.test(up[0]) && /down$/i.test(down[0]);
  return isPair ? text.slice(0, down.index).trimEnd() : undefined;
}
