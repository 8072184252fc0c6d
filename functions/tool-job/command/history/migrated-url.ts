import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';

/** These connect outside Node.js and Python, where `connects_to` sees nothing. */
const unseenTool = /\b(?:goose|dbmate|prisma\S* migrate|(?:rails|rake) db:|supabase\S* (?:db|migration))\b/;

/** Their tables do not say when a migration ran. */
const untimedTool = /\b(?:alembic|flask\b.* db|dbmate|(?:rails|rake) db:|supabase\S* (?:db|migration))\b/;

const runs = ({ command }: CommandWork, tool: RegExp): boolean => tool.test([command.text].flat().join(' '));

/** The one PostgreSQL URL that a successful command has used, or undefined if that is unknown. */
export const migratedUrl = (work: CommandWork, hasConnected: boolean): string | undefined =>
  hasConnected || runs(work, unseenTool) ? soleUrl(work) : undefined;

/** Defined if only a read before the command can show what had already run. */
export const urlToReadFirst = (work: CommandWork): string | undefined =>
  work.migrations && runs(work, untimedTool) ? soleUrl(work) : undefined;

function soleUrl({ connectsTo, command }: CommandWork): string | undefined {
  const isUrl = (value: string): boolean => /^postgres(ql)?:/.test(value);
  const named = connectsTo?.map((name) => command.environment[name]);
  const [url = '', ...others] = new Set(named ?? Object.values(command.environment).filter(isUrl));
  return others.length === 0 && isUrl(url) ? url : undefined;
}
