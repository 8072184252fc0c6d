import { calledCommands } from '../../../../shared/engine/migrations/loaded-files.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import { urlFromParts } from './url-from-parts.ts';

const timedTool = /\b(?:knex|drizzle-kit|node-pg-migrate|manage\.py|goose|prisma\S* migrate)\b/;

/** These tools do not record when a migration ran, so the job also reads their table before the command. */
const untimedTool = /\b(?:alembic|flask\b.* db|dbmate|(?:rails|rake) db:|supabase\S* (?:db|migration))\b/;

/** Their tables list migrations by name, and can have any name themselves. */
const otherTool = /\b(?:kysely|sequelize|typeorm|mikro-orm|flyway|yoyo)\b/;

function runs({ root, command }: CommandWork, tree: SourceTree, tools: readonly RegExp[]): boolean {
  const text = calledCommands(tree, root.path, command.text);
  return tools.some((tool) => tool.test(text));
}

/** The one PostgreSQL URL that a migration command is meant to use, or undefined if that is unknown. */
export const migratedUrl = (work: CommandWork, tree: SourceTree): string | undefined =>
  work.migrations && (work.connectsTo || runs(work, tree, [timedTool, untimedTool, otherTool]))
    ? soleUrl(work)
    : undefined;

/** Which tables to read before the command. One that names no known tool may use a table without times. */
export function firstRead(work: CommandWork, tree: SourceTree): 'all' | 'other' | 'none' {
  if (runs(work, tree, [untimedTool])) return 'all';
  return runs(work, tree, [timedTool]) ? 'none' : 'other';
}

/** SQLAlchemy names its driver in the scheme, as in `postgresql+psycopg2:`. */
const withoutDriver = (value: string): string => value.replace(/^postgres(?:ql)?\+\w+:/, 'postgresql:');

function soleUrl({ connectsTo, command }: CommandWork): string | undefined {
  const isUrl = (value: string): boolean => /^postgres(ql)?:/.test(value);
  const named = connectsTo?.map((name) => {
    const value = withoutDriver(command.environment[name] ?? '');
    return isUrl(value) ? value : (urlFromParts(command.environment, name) ?? '');
  });
  const [url = '', ...others] = new Set(named ?? Object.values(command.environment).map(withoutDriver).filter(isUrl));
  return others.length === 0 && isUrl(url) ? url : undefined;
}
