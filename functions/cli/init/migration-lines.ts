import { posix } from 'node:path';
import type { Refusal, StarterDatabase } from '../../../shared/adapters/definition/starter.ts';
import { anyReader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Advice, Step } from '../../../shared/errors/advice.ts';
import { foldersOf, isUsable, lacksVariable, type Migration, titleOf } from './migrations/find.ts';
import { text } from './migrations/source/connection.ts';
import { droppedFlagNotes, stepsOf } from './migrations/source/script-steps.ts';
import { valuesFor } from './migrations/values.ts';
import type { Doubt } from './model/doubts.ts';
import type { NewLine } from './model/line-text.ts';
import { folderNames, scriptsOf } from './repository/project-folders.ts';

export interface MigrationLines {
  readonly lines: readonly NewLine[];
  readonly notes: readonly string[];
  readonly doubts: readonly Doubt[];
}

const again = { verb: 'init', flags: { 'add-migrations': true } } as const;
const withVariable: Step = { verb: 'init', flags: { ...again.flags, 'database-variable': { blank: 'name' } } };

export const variableName = /^(?!(PATH|HOME|TMPDIR|LOCKKEEPER_.*)$)[A-Za-z_]\w{0,80}$/;

/** Each continues a sentence, and may give the next step. */
const reasons: Readonly<Record<Refusal, readonly [string, ...Advice]>> = {
  'other-database': ['its database is not PostgreSQL.'],
  'unknown-database': [
    'nothing shows that its database is PostgreSQL.',
    'If it is, add a command line that migrates it.',
  ],
  'other-driver': [
    "its driver takes no connection string, so it cannot reach a preview's database.",
    { ...again, first: 'let it read one from a variable' },
  ],
  'fixed-connection': [
    'its configuration contains a fixed connection string or host.',
    { ...again, first: 'make it read a variable' },
  ],
  'no-variable': [
    'its configuration names no variable for a connection string.',
    { ...withVariable, when: 'If it reads one' },
  ],
  'unknown-connection': [
    "nothing shows that it would connect to the preview's database.",
    { ...withVariable, when: 'If it takes its connection string only from a variable' },
  ],
  'overriding-dotenv': [
    "it lets a .env file override the preview's connection.",
    { ...again, first: 'remove the override' },
  ],
  'unsafe-script': ['it may reset a database, ask questions or choose its own connection.'],
  'old-version': ['its version has no command that applies migrations.', { ...again, first: 'upgrade it' }],
  'own-program': [
    'it has migrations in Go, which only your own program can run.',
    'Add a command line that starts it.',
  ],
};

/** An id that none of `taken` has. */
export function freeId(wanted: string, taken: readonly string[]): string {
  let id = wanted;
  for (let number = 2; taken.includes(id); number += 1) id = `${wanted}-${number}`;
  return id;
}

/** @param databases the plan's PostgreSQL lines. A provider's own tool migrates that provider's, and any other the first. */
export function migrationLines(
  migrations: readonly Migration[],
  databases: readonly StarterDatabase[],
  taken: readonly string[] = [],
): MigrationLines {
  const usable = migrations.filter(isUsable).flatMap((migration) => {
    const database = databases.find(({ op }) => op.adapter === migration.provider) ?? databases[0];
    return database ? [{ ...migration, database }] : [];
  });
  const ids = folderNames(usable.map(({ folder }) => folder)).map((name) =>
    freeId(usable.length > 1 ? `migrate-${name}` : 'migrate', taken),
  );
  const refused = migrations.filter((one) => !isUsable(one) || databases.length === 0);
  const shareOne = new Set(usable.map(({ database }) => database)).size < usable.length;
  return {
    lines: usable.map((one, index) => lineOf(one, ids[index] ?? '', one.database, ids[index - 1])),
    doubts: refused.map(migrationDoubt),
    notes: [
      ...usable.flatMap(notesOf),
      ...(shareOne ? [`The lines ${ids.join(', ')} migrate the same database. Check that they share one.`] : []),
    ],
  };
}

const noBranch = [
  'the plan has no PostgreSQL branch to run it on.',
  'If it uses PostgreSQL, choose a provider with `--database`.',
] as const;

export function migrationDoubt(migration: Migration): Doubt {
  const { refusal } = migration.tool;
  const [why, ...advice] = refusal ? reasons[refusal] : noBranch;
  const query: Doubt['query'] = {
    text: `Which variable gives ${titleOf(migration)} its connection string?`,
    accepts: { test: (name) => variableName.test(name), retry: 'Type a name such as DATABASE_URL.' },
    answer: (answers, databaseVariable) => ({ ...answers, databaseVariable }),
  };
  return {
    saw: `No migration line was written for ${titleOf(migration)}: ${why}`,
    remedy: say(anyReader, ...advice),
    ...(lacksVariable(migration) && { query }),
  };
}

function notesOf(migration: Migration): string[] {
  const { folder, tool } = migration;
  const missing = foldersOf(migration).length === 0 ? tool.migrations : [];
  return [
    ...missing.map(
      (path) =>
        `${titleOf(migration)} has no migrations in ${folder.shown(path)}. Add one, and name that folder in its line's \`migrations\`.`,
    ),
    ...[...(tool.notes ?? []), ...missingPartNotes(migration), ...droppedFlagNotes(folder, tool.run)].map(
      (note) => `${titleOf(migration)}: ${note}`,
    ),
  ];
}

/** A configuration that reads the host may still name its own database or user, which a preview may lack. */
function missingPartNotes({ tool }: Migration): string[] {
  const given = Object.values(tool.variables).map((one) => (one.is === 'part' ? one.part : one.is));
  if (!given.includes('host') || given.some((kind) => kind.endsWith('url'))) return [];
  return (['database', 'user'] as const)
    .filter((part) => !given.includes(part))
    .map(
      (part) =>
        `No variable was found for its ${part} name. Check that the preview's ${part} has the name in its configuration.`,
    );
}

/** @param after the previous migration, because two tools must not alter one database at once. */
function lineOf(migration: Migration, id: string, database: StarterDatabase, after: string | undefined): NewLine {
  const { tool, commands } = migration;
  const folders = foldersOf(migration).map((path) => posix.join('.', path, '.'));
  const [first] = folders.every((path) => /^[\p{L}\d_./* -]+$/u.test(path)) ? folders : [];
  const server = serverVariable(migration);
  return {
    id,
    adapter: 'command',
    op: 'run',
    environments: ['preview'],
    params: {
      ...(after !== undefined && { depends_on: [after] }),
      ...commands,
      env: valuesFor(
        { ...(ignoresSslMode(migration) && { PGSSLMODE: text('require') }), ...tool.ownVariables, ...tool.variables },
        database,
      ),
      ...(server !== undefined && { connects_to: server }),
      ...(first !== undefined && { migrations: folders.length > 1 ? folders : first }),
      // A script's folder is a guess, so a migration elsewhere must start the line too.
      ...(first !== undefined && tool.run.by === 'script' && { when_changed: ['**'] }),
      // These tools record what they have applied.
      ...(tool.run.by !== 'script' && { repeatable: true }),
    },
  };
}

/** Early releases of pg and Knex take no `sslmode` from a connection string. */
const ignoresSslMode = ({ folder }: Migration): boolean =>
  /"(pg":\s*"[~^]?([67]|8\.[0-3])|knex":\s*"[~^]?0\.(1\d|2[01]))\b/.test(folder.read('package.json') ?? '');

/** A variable that names the database's server, unless the tool connects outside Node.js and Python. */
function serverVariable({ tool: { run, variables }, provider, folder }: Migration): string | undefined {
  if (run.by === 'go' || run.by === 'ruby' || run.program === 'prisma' || provider !== undefined) return undefined;
  const isUnchecked = (step: string): boolean =>
    /^(psql|dbmate|goose|atlas|flyway|liquibase|sqlx|migrate(?=.* --?database))\s/.test(step);
  if (run.by === 'script' && stepsOf(scriptsOf(folder), run.program).every(isUnchecked)) return undefined;
  const all = Object.entries(variables);
  const url = all.find(([, { is }]) => is !== 'part' && is !== 'text');
  return (url ?? all.find(([, one]) => one.is === 'part' && one.part === 'host'))?.[0];
}
