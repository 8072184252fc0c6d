import { type FormatRule, hasOnlyLineComments, whyMalformed } from '../model/file-format.ts';
import { expectedIfMarked } from '../model/history-table.ts';
import type { MigrationTool } from '../model/tool.ts';
import { schemaMigrations } from './rails.ts';

const program = /\bdbmate\b/;
const upBlock = /^--\s*migrate:up\b/m;
const marker = /^-- *migrate:up\b/m;

const blocks: FormatRule = {
  needs: '`-- migrate:up` before any SQL or byte order mark, and then `-- migrate:down`',
  isMet: (name, text) => {
    const [above, up = ''] = text.split(upBlock);
    return !/^\d/.test(name) || (hasOnlyLineComments(above) && /^--\s*migrate:down\b/m.test(up));
  },
};

export const dbmate: MigrationTool = {
  program,
  lateFile: 'runs',
  failure: { code: /^Error: .*pq: .* \((\w{5})\)$/, status: 2, file: /^Applying: (.+)$/ },
  files: {
    marked: { knownBy: 'digits', test: (path, text) => path.endsWith('.sql') && marker.test(text) },
    sectionMarker: (way) => String.raw`^-- ?migrate:${way}\b`,
    identityOf: ({ knownBy, name = '' }) => (knownBy === 'digits' ? /^\d+/.exec(name)?.[0] : undefined),
  },
  order: { sortsAsText: (_, { knownBy }) => knownBy === 'digits' },
  table: {
    ...schemaMigrations,
    expected: expectedIfMarked(marker),
    naming: { program, variable: 'DBMATE_MIGRATIONS_TABLE', usual: 'schema_migrations' },
  },
  options: { strictOrder: /--strict\b|\bDBMATE_STRICT\b/, resets: /\bdbmate\b[^\n;&|]* (?:drop|reset)(?![\w-])/ },
  transactions: {
    off: /\btransaction *: *false/i,
    // Each up block is committed: https://github.com/amacneil/dbmate/issues/820
    isSplit: (text) => text.split(upBlock).length > 2,
  },
  checks: { whyUnrunnable: (rebuild) => whyMalformed(rebuild, 'dbmate', 'digits', [blocks]) },
};
