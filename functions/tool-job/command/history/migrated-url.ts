import { calledCommands } from '../../../../shared/engine/migrations/guesses/index.ts';
import type { MigrationTool } from '../../../../shared/engine/migrations/model/tool.ts';
import { migrationTools } from '../../../../shared/engine/migrations/tools/registry.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';

/** The tools that the command or its scripts run. */
function toolsRunBy({ root, command }: CommandWork, tree: SourceTree): MigrationTool[] {
  const text = calledCommands(tree, root.path, command.text);
  return migrationTools.filter(({ program }) => program?.test(text));
}

/** Whether it runs a tool that changes schemas, with or without migration files. */
export function runsSchemaTool({ root, command }: CommandWork, tree: SourceTree): boolean {
  const text = calledCommands(tree, root.path, command.text);
  return migrationTools.some(({ program, push }) => program?.test(text) || push?.test(text));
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
export const withoutDriver = (value: string): string => value.replace(/^postgres(?:ql)?\+\w+:/, 'postgresql:');

function soleUrl({ connectsTo, command }: CommandWork): string | undefined {
  const isUrl = (value: string): boolean => /^postgres(ql)?:/.test(value);
  const named = connectsTo?.map((name) => {
    const value = withoutDriver(command.environment[name] ?? '');
    return isUrl(value) ? value : (urlFromParts(command.environment, name) ?? '');
  });
  const [url = '', ...others] = new Set(named ?? Object.values(command.environment).map(withoutDriver).filter(isUrl));
  return others.length === 0 && isUrl(url) ? url : undefined;
}

type Variables = Readonly<Record<string, string>>;

/**
 * The URL for a host's variable and those that share its prefix, such as DB_HOST, DB_USER, DB_PASSWORD and DB_NAME.
 * Undefined if a part is missing or ambiguous, because a guess could lead to another database's table.
 */
export function urlFromParts(variables: Variables, hostVariable: string): string | undefined {
  const prefix = /^(.*?)(?:HOST(?:_?NAME)?|SERVER)$/i.exec(hostVariable)?.[1];
  if (prefix === undefined) return undefined;
  const related = Object.entries(variables).filter(([name, value]) => name.startsWith(prefix) && value !== '');
  function part(ending: RegExp, otherwise?: string): string | undefined {
    const values = related.flatMap(([name, value]) => (ending.test(name.slice(prefix?.length)) ? value : []));
    return new Set(values).size > 1 ? undefined : (values[0] ?? otherwise);
  }
  const host = variables[hostVariable] ?? '';
  // A developer's machine often has another server on the default port.
  const usualPort = /^(?:localhost$|127\.|::1$)/i.test(host) ? undefined : '5432';
  const parts = Object.entries({
    host,
    port: part(/^PORT$/i, variables['PGPORT'] ?? usualPort),
    user: part(/^USER(?:_?NAME)?$/i),
    password: part(/^(?:PASS(?:WORD|WD)?|PWD)$/i),
    dbname: part(/^(?:(?:DB|DATABASE)(?:_?NAME)?|NAME)$/i),
    sslmode: part(/^SSL_?MODE$/i, variables['PGSSLMODE'] ?? 'prefer'),
  });
  if (parts.some(([, value]) => !value)) return undefined;
  return `postgresql://?${parts.map(([name, value = '']) => `${name}=${encodeURIComponent(value)}`).join('&')}`;
}
