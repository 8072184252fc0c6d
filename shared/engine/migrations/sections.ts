/** The up and down sections of an SQL migration. */

/** The markers of dbmate, goose and sql-migrate. */
const toolMarker = String.raw`^-- ?(?:migrate:|\+goose |\+migrate )`;
const sectionMarker = new RegExp(String.raw`${toolMarker}(?:up|down)\b`, 'gim');
const plainMarker = /^-- (?:up|down) migration$/gim;

/** node-pg-migrate's markers could be comments in another tool's file, so the name must have its time in milliseconds too. */
export const nodePgMigrateName: RegExp = /^(?:\d{13}|\d{17})_/;

export const upMarker: RegExp = new RegExp(String.raw`${toolMarker}up\b|^-- ?up migration$`, 'im');
export const downMarker: RegExp = new RegExp(String.raw`${toolMarker}down\b.*|^-- ?down migration$`, 'im');

/** Undefined unless the SQL has one up section and then one down section. */
export function upSectionOf(name: string, text: string): string | undefined {
  const [up, down, ...more] = text.matchAll(nodePgMigrateName.test(name) ? plainMarker : sectionMarker);
  const isPair = up && down && more.length === 0 && /up/i.test(up[0]) && /down/i.test(down[0]);
  return isPair ? text.slice(0, down.index).trimEnd() : undefined;
}
