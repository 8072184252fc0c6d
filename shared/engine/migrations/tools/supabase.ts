import { posix } from 'node:path';
import type { SourceTree } from '../../../iac/checkout/tree.ts';
import { keysByVersion } from '../model/history-table.ts';
import type { RecordedMigration } from '../model/record.ts';
import { captured, filesMatching, sourceOf } from '../model/source-text.ts';
import type { MigrationTool } from '../model/tool.ts';

const isInOwnFolder = ({ folder }: RecordedMigration): boolean => folder.endsWith('supabase/migrations');

/** Its files have no marker, so only their folder shows that it knows them by their version. */
const isOwn = (file: RecordedMigration): boolean => !file.knownBy && isInOwnFolder(file);

function seedsIn(tree: SourceTree, root: string): string[] {
  const folder = posix.join(root, 'supabase');
  const [list] = captured(sourceOf(tree, posix.join(folder, 'config.toml')), /^ *sql_paths *= *\[([^\]]*)/gm);
  return filesMatching(tree, folder, list === undefined ? ['seed.sql'] : captured(list, /["']([^"'\n]+)["']/g));
}

export const supabase: MigrationTool = {
  program: /\bsupabase\S* (?:db|migration)\b/,
  lateFile: 'refuses',
  failure: { code: /\(SQLSTATE (\w{5})\)$/, file: /^Applying migration (.+)\.\.\.$/ },
  files: {
    folder: /(?:^|\/)supabase\/migrations\/[^/]+$/,
    runsPlainSql: true,
    identityOf: (file) => (isOwn(file) ? /^(\d+)_.*\.sql$/.exec(file.name ?? '')?.[1] : undefined),
  },
  order: {
    sortsAsText: (_, file) => isOwn(file),
    // It compares only the versions, so `20260301_a` precedes `20260301120000_b`: https://github.com/supabase/cli/pull/6038
    sortText: (file) => (isOwn(file) ? file.name.replace(/^(\d+)_/, '$1!') : undefined),
  },
  table: {
    shape: { tool: 'supabase', columns: ['version', 'statements'], keys: 'version', usualName: 'schema_migrations' },
    keysOf: keysByVersion,
    firstRead: 'all',
    listsOnlyVersions: true,
    refusesUnknown: 'always',
    refusesOlder: 'by file',
  },
  options: { anyOrder: /--include-all(?!=false)/ },
  inputs: {
    settingsAbove: 'config.toml',
    seeds: [
      { call: /--include-seed\b|\bsupabase\S* db reset\b/, configured: ({ tree, root }) => seedsIn(tree, root) },
      { call: /--include-roles\b/, configured: ({ tree, root }) => filesMatching(tree, root, ['supabase/roles.sql']) },
    ],
    // `--include-seed` runs each seed once. After an edit, it only updates the file's hash.
    appliedOnce({ tree, migrations, commands }) {
      const folder = migrations.find(isInOwnFolder)?.folder;
      return folder && commands().includes('--include-seed') ? seedsIn(tree, posix.join(folder, '../..')) : [];
    },
  },
};
