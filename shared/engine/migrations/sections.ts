/** The up and down sections of an SQL migration. */

/** The markers of dbmate, goose and sql-migrate. */
const toolMarker = String.raw`^-- ?(?:migrate:|\+goose |\+migrate )`;
const sectionMarker = new RegExp(String.raw`${toolMarker}(up|down)\b`, 'gim');
/** node-pg-migrate accepts any text after its marker. */
const plainMarker = (way: string): string => String.raw`^[ \t]*--[ \t-]*${way}[ \t]+migration.*`;
const plainMarkers = new RegExp(plainMarker('(up|down)'), 'gim');

/** node-pg-migrate's markers could be comments in another tool's file, so the name must have its time in milliseconds too. */
export const nodePgMigrateName: RegExp = /^(?:\d{13}|\d{17})_/;

export const upMarker: RegExp = new RegExp(String.raw`${toolMarker}up\b|${plainMarker('up')}`, 'im');
export const downMarker: RegExp = new RegExp(String.raw`${toolMarker}down\b.*|${plainMarker('down')}`, 'im');

/** Undefined unless the SQL has one up section and then one down section. */
export function upSectionOf(name: string, text: string): string | undefined {
  const isPlain = isNodePgMigrate(name, text);
  const [up, down, ...more] = text.matchAll(isPlain ? plainMarkers : sectionMarker);
  const isPair =
    down && more.every((one) => isPlain && wayOf(one) === 'down') && wayOf(up) === 'up' && wayOf(down) === 'down';
  return isPair ? text.slice(0, down.index).trimEnd() : undefined;
}

const wayOf = (marker: RegExpExecArray | undefined): string | undefined => marker?.[1]?.toLowerCase();

/** goose and dbmate accept such a name too. */
const isNodePgMigrate = (name: string, text: string): boolean =>
  nodePgMigrateName.test(name) && text.search(sectionMarker) < 0;

export const hasStatement = (sql: string): boolean => sql.replace(/--.*|\/\*[\s\S]*?(?:\*\/|$)/g, '').trim() !== '';

/** Whether node-pg-migrate leaves out SQL above its markers, or below a sentence that it takes for the down marker. */
export function hasStraySql(name: string, text: string): boolean {
  const markers = isNodePgMigrate(name, text) ? [...text.matchAll(plainMarkers)] : [];
  if (wayOf(markers[0]) !== 'up') return false;
  const [down, next] = markers.filter((one) => wayOf(one) === 'down');
  const isSentence = down && (next !== undefined || /migration *[a-z]/i.test(down[0]));
  return hasStatement(text.slice(0, markers[0]?.index) + (isSentence ? text.slice(down.index, next?.index) : ''));
}
