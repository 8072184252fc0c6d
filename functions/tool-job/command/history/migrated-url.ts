import { calledCommands } from '../../../../shared/engine/migrations/guesses/index.ts';
import type { MigrationTool } from '../../../../shared/engine/migrations/model/tool.ts';
import { migrationTools } from '../../../../shared/engine/migrations/tools/registry.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import { urlFromParts } from './url-from-parts.ts';

/** The tools that the command or its scripts run. */
function toolsRunBy({ root, command }: CommandWork, tree: SourceTree): MigrationTool[] {
  const text = calledCommands(tree, root.path, command.text);
  return migrationTools.filter(({ program }) => program?.test(text));
}

/** The one PostgreSQL URL that a migration command is meant to use, or undefined if that is unknown. */
export const migratedUrl = (work: CommandWork, tree: SourceTree): string | undefined =>
  work.migrations && (work.connectsTo || toolsRunBy(work, tree).length > 0) ? soleUrl(work) : undefined;

/** Which tables to read before the command. One that names no known tool may use a table without times. */
export function firstRead(work: CommandWork, tree: SourceTree): 'all' | 'other' | 'none' {
  const wanted = toolsRunBy(work, tree).map(({ table }) => table?.firstRead ?? 'none');
  if (wanted.includes('all')) return 'all';
  return wanted.includes('none') ? 'none' : 'other';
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
