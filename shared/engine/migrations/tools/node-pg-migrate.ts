import { keysByName } from '../model/history-table.ts';
import { isTimed, type Migration, pathOf, scriptFile, textOf } from '../model/migration.ts';
import { filesMatching, hasStatement } from '../model/source-text.ts';
import { type Check, type MigrationTool, sortable } from '../model/tool.ts';

/** Its markers could be comments in another tool's file, so the name must have its time in milliseconds too. */
const timedName = /^(?:\d{13}|\d{17})_/;
const utcName = /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(\d{3})_.*/;

/** It accepts any text after its marker. */
const sectionMarker = (way: string): string => String.raw`^[ \t]*--[ \t-]*${way}[ \t]+migration.*`;
const markers = new RegExp(sectionMarker('(up|down)'), 'gim');
const otherToolsMarker = /^-- ?(?:migrate:|\+goose |\+migrate )(?:up|down)\b/im;

const markersIn = (name: string, text: string): RegExpExecArray[] =>
  timedName.test(name) && !otherToolsMarker.test(text) ? [...text.matchAll(markers)] : [];

const isDown = (marker: RegExpExecArray): boolean => marker[1]?.toLowerCase() === 'down';

function upSection(name: string, text: string): string | undefined {
  const [up, down, ...more] = markersIn(name, text);
  return up && down && !isDown(up) && [down, ...more].every(isDown) ? text.slice(0, down.index).trimEnd() : undefined;
}

/** Whether there is SQL above the markers, or below a sentence that the tool takes for the down marker. */
function hasStraySql(name: string, text: string): boolean {
  const [up, ...others] = markersIn(name, text);
  if (!up || isDown(up)) return false;
  const [down, next] = others.filter(isDown);
  const isSentence = down && (next !== undefined || /migration *[a-z]/i.test(down[0]));
  return hasStatement(text.slice(0, up.index) + (isSentence ? text.slice(down.index, next?.index) : ''));
}

const straySql: Check = ({ tree, own }) => {
  const stray = own.find((file) => file.ifLate === 'unknown' && hasStraySql(file.name, textOf(tree, file)));
  return (
    stray && {
      says: `may skip SQL in ${pathOf(stray)}, because node-pg-migrate runs only from \`-- Up Migration\` to the first comment that starts with “down migration”`,
      hint: 'Move the SQL between those two, or reword the comment. If the file is released, use a new migration.',
    }
  );
};

/** It sorts its UTC names among its epoch names by time. Another form of time shows another tool. */
function withEpochTimes(folder: Migration[]): Migration[] {
  if (folder.some((file) => isTimed(file) || /^2\d{12,15}\D/.test(file.name))) return folder;
  const epochOf = ({ name }: Migration): number => Date.parse(name.replace(utcName, '$1-$2-$3T$4:$5:$6.$7Z'));
  if (folder.some((file) => utcName.test(file.name) && !(epochOf(file) > 0))) return folder;
  return folder.map((file) =>
    file.position !== '' && utcName.test(file.name)
      ? { ...file, position: `${sortable(String(epochOf(file)))} ${file.name}` }
      : file,
  );
}

function breaksTie(now: Migration, ran: Migration): boolean {
  const [time] = (!now.knownBy && timedName.exec(now.name)) || [];
  const isTie = time !== undefined && ran.name.startsWith(time);
  return isTie && now.name.localeCompare(ran.name, 'en', { numeric: true, ignorePunctuation: true }) > 0;
}

export const isPgMigrateScript = (name: string, text: string): boolean => timedName.test(name) || /\bpgm\b/.test(text);

export const nodePgMigrate: MigrationTool = {
  program: /\bnode-pg-migrate\b/,
  failure: { file: /^### MIGRATION (.+) \(UP\) ###$(?<sql>(?:(?!^### MIGRATION|^Error executing:).*\n)*)/ },
  files: { runs: scriptFile, runsPlainSql: true, isScriptAmongSql: isPgMigrateScript, sectionMarker, upSection },
  lateFile: 'refuses',
  order: { reorder: withEpochTimes, breaksTie, strictProgram: 'node-pg-migrate' },
  table: {
    shape: { tool: 'node-pg-migrate', columns: ['id', 'name', 'run_on'], keys: 'name', time: 'run_on' },
    keysOf: keysByName,
    // While it has files to run, it compares the files with the rows by index.
    refusesUnknown: 'if ordered',
    refusesOlder: 'by file',
  },
  options: { anyOrder: /--no-check-order|--check-order[ =]false/ },
  transactions: { off: /\bnoTransaction\b/i },
  inputs: {
    settingsFor: (tree, folder, command) => filesMatching(tree, folder, /pg-migrate/.test(command) ? ['config/*'] : []),
  },
  checks: { lint: [straySql] },
};
