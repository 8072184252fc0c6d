import { type FormatRule, hasOnlyLineComments, whyMalformed } from '../../model/file-format.ts';
import { expectedIfMarked, keysByVersion } from '../../model/history-table.ts';
import type { MigrationTool } from '../../model/tool.ts';
import { foldersWithoutVersions } from './unversioned.ts';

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
