import { calledCommands } from '../../../../shared/engine/migrations/loaded-files.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';

/** These connect outside Node.js and Python, where `connects_to` sees nothing. */
const unseenTool = /\b(?:goose|dbmate|prisma\S* migrate|(?:rails|rake) db:|supabase\S* (?:db|migration))\b/;

/** Their tables do not say when a migration ran. */
const untimedTool = /\b(?:alembic|flask\b.* db|dbmate|(?:rails|rake) db:|supabase\S* (?:db|migration))\b/;

const runs = ({ migrations, root, command }: CommandWork, tree: SourceTree, tool: RegExp): boolean =>
  migrations !== undefined && tool.test(calledCommands(tree, root.path, command.text));

/** The one PostgreSQL URL that a successful command has used, or undefined if that is unknown. */
export const migratedUrl = (work: CommandWork, tree: SourceTree, hasConnected: boolean): string | undefined =>
  hasConnected || runs(work, tree, unseenTool) ? soleUrl(work) : undefined;

/** Defined if only a read before the command can show what had already run. */
export const urlToReadFirst = (work: CommandWork, tree: SourceTree): string | undefined =>
  runs(work, tree, untimedTool) ? soleUrl(work) : undefined;

function soleUrl({ connectsTo, command }: CommandWork): string | undefined {
  const isUrl = (value: string): boolean => /^postgres(ql)?:/.test(value);
  const named = connectsTo?.map((name) => command.environment[name]);
  const [url = '', ...others] = new Set(named ?? Object.values(command.environment).filter(isUrl));
  return others.length === 0 && isUrl(url) ? url : undefined;
}
