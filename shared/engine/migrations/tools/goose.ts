import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { type FormatRule, hasOnlyLineComments, whyMalformed } from '../model/file-format.ts';
import { expectedIfMarked, keysByVersion } from '../model/history-table.ts';
import type { ShellCommand } from '../model/input-rules.ts';
import { captured, filesMatching, foldersAt, sourceOf, withoutComputedFolders } from '../model/source-text.ts';
import type { MigrationTool } from '../model/tool.ts';

interface GooseCall {
  readonly isVersioned: boolean;
  /** Undefined if the command's text does not tell. */
  readonly folder: string | undefined;
}

/**
 * With `-no-versioning`, goose applies a whole folder on every run, so its files have no history.
 * Those of `folders` that the commands apply only without versions.
 */
function foldersWithoutVersions(
  tree: SourceTree,
  commands: readonly ShellCommand[],
  folders: readonly string[],
): string[] {
  const whole = [...new Set(commands.map(({ text }) => text))].join('\n');
  if (!whole.includes('-no-versioning')) return [];
  const calls = commands.flatMap(({ folder, scriptFolder = folder, text }) =>
    callsIn(tree, [folder, scriptFolder], expanded(text, whole)),
  );
  const foldersOf = (isVersioned: boolean): Set<string | undefined> =>
    new Set(calls.filter((call) => call.isVersioned === isVersioned).map(({ folder }) => folder));
  const [versioned, unversioned] = [foldersOf(true), foldersOf(false)];
  // If every versioned call names its folder, goose's other files are for the call that does not.
  const takesRest = unversioned.has(undefined) && versioned.size > 0 && !versioned.has(undefined);
  const isGoose = (folder: string): boolean =>
    filesMatching(tree, folder, ['*.sql']).some((path) => sourceOf(tree, path).includes('+goose'));
  return [...new Set(folders)].filter(
    (folder) => !versioned.has(folder) && (unversioned.has(folder) || (takesRest && isGoose(folder))),
  );
}

const assignment = /\b(\w+)(?: +[:?]?= *(.*)|[:?]?=("[^"\n]*"|[^\s;]*))/g;

/** Fills in the shell and Make variables that `commands` give a single value. */
function expanded(text: string, commands: string): string {
  const byName = Map.groupBy(commands.matchAll(assignment), ([, name]) => name);
  const fill = (part: string): string =>
    part.replace(/\$+(?:(\w+)|[{(](\w+)[})])/g, (whole, plain, enclosed) => {
      const [only, other] = byName.get(plain ?? enclosed) ?? [];
      return only && !other ? (only[2] ?? only[3] ?? '').slice(0, 200) : whole;
    });
  return withoutComputedFolders(fill(fill(text))).replace(/["']/g, '');
}

function callsIn(tree: SourceTree, bases: readonly string[], text: string): GooseCall[] {
  const calls: GooseCall[] = [];
  let [entered, exported]: [string[], string[]] = [[], []];
  for (const call of text.split(/[\n;&|]/)) {
    const resolve = (names: string[]): string[] => foldersAt(tree, [...entered, ...bases], names).slice(0, 1);
    const [targets, assigned] = [
      captured(call, /\b(?:cd|pushd) (\S+)/g),
      captured(call, /GOOSE_MIGRATION_DIR *[:?]?= *(\S+)/g),
    ];
    if (targets.length > 0) entered = resolve(targets);
    if (!/\bgoose(?![\w-])|-no-versioning|\$[{(]?GOOSE\b/.test(call)) {
      if (assigned.length > 0) exported = assigned;
    } else if (/ up\b| \$[@\d*]/.test(call)) {
      const [name] = [...captured(call, /\s--?dir[ =]+(\S+)/g), ...assigned, ...exported];
      const [folder] = name === undefined ? entered : resolve([name]);
      const hasSql = folder !== undefined && filesMatching(tree, folder, ['*.sql']).length > 0;
      calls.push({ isVersioned: !/-no-versioning\b(?!=false)/.test(call), folder: hasSql ? folder : undefined });
    }
  }
  return calls;
}

const annotation = /^--\s*\+goose\s*(?:up|down|Statement(?:Begin|End)|no transaction|envsub o(?:n|ff))\s*$/i;
const count = (text: string, marker: RegExp): number => text.match(marker)?.length ?? 0;

const format: readonly FormatRule[] = [
  { needs: 'a name that starts with a positive number and `_`', isMet: (name) => /^0*[1-9]\d*_/.test(name) },
  { needs: 'only one `-- +goose Up`', isMet: (_, text) => count(text, /^--\s*\+goose\s+up\s*$/gim) <= 1 },
  {
    needs: 'a `StatementEnd` for each `StatementBegin`',
    isMet: (_, text) =>
      count(text, /^--\s*\+goose\s+StatementBegin/gim) === count(text, /^--\s*\+goose\s+StatementEnd/gim),
  },
  {
    needs: '`-- +goose Up` before any SQL, byte order mark or `Down`',
    isMet: (_, text) => {
      const [above, way = ''] = text.split(/^--\s*\+goose\s+(up|down)\b/im);
      return hasOnlyLineComments(above) && /up/i.test(way);
    },
  },
  {
    needs: 'a known, unindented annotation in each comment with `+goose`',
    isMet: (_, text) => (text.match(/^[ \t]*--.*\+goose.*/gm) ?? []).every((line) => annotation.test(line)),
  },
];

const program = /\bgoose\b/;

export const goose: MigrationTool = {
  program,
  lateFile: 'refuses',
  failure: { code: /\(SQLSTATE (\w{5})\)$/, file: /\bERROR (\S+): failed to run / },
  files: {
    marked: { knownBy: 'number', test: (path, text) => path.endsWith('.sql') && /^-- *\+goose up\b/im.test(text) },
    runs: /\.go$/,
    sectionMarker: (way) => String.raw`^-- ?\+goose ${way}\b`,
    // With its `_`, the number is not taken for another tool's version.
    identityOf: ({ knownBy, name = '' }) => (knownBy === 'number' ? /^0*(\d+_)/.exec(name)?.[1] : undefined),
  },
  table: {
    shape: {
      tool: 'goose',
      columns: ['id', 'version_id', 'is_applied', 'tstamp'],
      keys: 'version_id',
      time: 'tstamp',
      commitsEachFile: true,
      // Older releases record a rollback in a new row.
      applied: (table) => `is_applied AND id IN (SELECT max(id) FROM ${table} GROUP BY version_id)`,
      skipsRolledBack: true,
    },
    keysOf: keysByVersion,
    expected: expectedIfMarked(/^-- *\+goose up\b|\bgoose\.Add\w*Migration/im),
    listsOnlyVersions: true,
    ignoresZeros: true,
    naming: { program, variable: 'GOOSE_TABLE', usual: 'goose_db_version' },
    refusesOlder: 'by number',
  },
  options: {
    anyOrder: /-allow-missing(?!=false)/,
    resets: /\b(?:down-to 0|goose\b[^\n;&|]* (?:drop|reset))(?![\w-])/,
  },
  transactions: { off: /\+goose no transaction|MigrationNoTx/i },
  inputs: { unversioned: foldersWithoutVersions },
  checks: { whyUnrunnable: (rebuild) => whyMalformed(rebuild, 'goose', 'number', format) },
};
