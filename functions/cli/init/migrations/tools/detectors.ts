/** How `init` finds each migration tool. */
import type { MigrationTool } from '../../../../../shared/adapters/definition/starter.ts';
import type { MigrationToolName } from '../../../../../shared/engine/migrations/tools/registry.ts';
import type { ProjectFolder } from '../../repository/project-folders.ts';
import { alembic } from './alembic.ts';
import { django } from './django.ts';
import { drizzle } from './drizzle.ts';
import { golangMigrate } from './golang-migrate.ts';
import { goose } from './goose.ts';
import { knex } from './knex.ts';
import { nodePgMigrate } from './node-pg-migrate.ts';
import { prisma } from './prisma.ts';
import { rails } from './rails.ts';

interface Detector {
  detect(folder: ProjectFolder): MigrationTool | undefined;
  /** A file's name, and the text that makes it the tool's configuration. `init` names one that no line uses. */
  readonly configurations?: readonly (readonly [name: RegExp, text: RegExp])[];
  /** The tool's program, and how code calls it as a library. */
  readonly library?: readonly [program: string, call: RegExp];
}

/**
 * In a folder with several tools, the first counts. `provider`: the adapter of its provider finds it.
 * `script`: only a package script shows it.
 */
const byTool: Readonly<Record<MigrationToolName, Detector | 'provider' | 'script'>> = {
  prisma: { detect: prisma, configurations: [[/\.prisma$/, /^\s*datasource\s/m]] },
  drizzle: {
    detect: drizzle,
    configurations: [[/drizzle.*\.([cm]?[jt]s|json)$|\.config\.[cm]?[jt]s$/, /\bdbCredentials\b|["']drizzle-kit["']/]],
    library: ['drizzle-kit', /drizzle-orm\/[\w/-]+\/migrator/],
  },
  knex: {
    detect: knex,
    configurations: [[/knexfile.*\.[cm]?[jt]s$/, /\S/]],
    library: ['knex', /\.migrate\s*\.latest\(/],
  },
  'node-pg-migrate': { detect: nodePgMigrate, library: ['node-pg-migrate', /node-pg-migrate/] },
  django: { detect: django },
  alembic: {
    detect: alembic,
    configurations: [
      [/^env\.py$/, /\balembic\b/],
      [/^(?!alembic\.ini).*\.ini$/, /^script_location\b/m],
    ],
  },
  rails: { detect: rails },
  goose: { detect: goose },
  supabase: 'provider',
  dbmate: 'script',
  flyway: 'script',
  kysely: 'script',
  sequelize: 'script',
  typeorm: 'script',
  other: { detect: golangMigrate },
};

export const detectors: readonly Detector[] = Object.values(byTool).filter((row) => typeof row !== 'string');
