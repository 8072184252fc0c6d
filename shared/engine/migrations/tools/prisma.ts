import { posix } from 'node:path';
import type { SeedSearch } from '../model/input-rules.ts';
import { captured, filesAt, filesMatching, sourceOf } from '../model/source-text.ts';
import { type MigrationTool, placeByVersion } from '../model/tool.ts';

const migrationFile = /\/migration\.sql$/;
const schemaFiles = ['schema.prisma', 'prisma/schema.prisma', 'prisma/.env'];

const configuredSeeds = ({ tree, root }: SeedSearch): string[] =>
  filesMatching(tree, root, ['package.json', 'prisma.config.*'])
    .flatMap((path) => captured(sourceOf(tree, path), /(?:"prisma"|\bmigrations): *\{[^{}]*?\bseed"?:(.*)/g))
    .flatMap((command) => filesAt(tree, [root], command.match(/[\w./-]+/g) ?? []));

export const prisma: MigrationTool = {
  program: /\bprisma\S* migrate\b/,
  lateFile: 'runs',
  failure: { code: /^Database error code: (\w{5})\s+Database error:\s+ERROR: /, file: /^Migration name: (.+)$/ },
  push: /\bprisma\S* db (?:push|execute)\b/,
  files: {
    runs: migrationFile,
    ignored: /^(?:migration_lock\.toml|schema\.prisma)$/,
    // A migration's folder may have any name.
    place: (_, path) => (posix.basename(path) === 'migration.sql' ? placeByVersion(path) : undefined),
  },
  order: { sortsAsText: (_, { name, knownBy }) => !knownBy && migrationFile.test(name) },
  table: {
    shape: {
      tool: 'prisma',
      columns: ['migration_name', 'finished_at', 'rolled_back_at'],
      usualName: '_prisma_migrations',
      keys: 'migration_name',
      time: 'finished_at',
      applied: () => 'finished_at IS NOT NULL AND rolled_back_at IS NULL',
    },
    keysOf: (_, { name }) => (name.includes('/') ? [posix.dirname(name)] : []),
  },
  transactions: {
    // Drizzle 1.0 has the same name beside a snapshot.
    recordsFailure: (tree, { folder, name = '' }) =>
      migrationFile.test(name) && !tree.files.has(posix.join(folder, name, '../snapshot.json')),
  },
  inputs: {
    settings: ['prisma.config.*'],
    settingsFor: (tree, folder, command) => filesMatching(tree, folder, /\bprisma\b/.test(command) ? schemaFiles : []),
    seeds: [{ call: /\bprisma\S* db seed\b/, usual: /(?:^|\/)prisma\/seed[/.]/, configured: configuredSeeds }],
  },
};
