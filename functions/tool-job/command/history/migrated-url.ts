import { calledCommands } from '../../../../shared/engine/migrations/loaded-files.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';

interface ToolCall {
  readonly pattern: RegExp;
  /** It connects through Node.js or Python, where `connects_to` can see it. */
  readonly isSeen: boolean;
  /** Only a read before the command shows which rows of its table are new. */
  readonly needsFirstRead: boolean;
}

const toolCalls: readonly ToolCall[] = [
  { pattern: /\b(?:knex|drizzle-kit|node-pg-migrate|manage\.py)\b/, isSeen: true, needsFirstRead: false },
  { pattern: /\b(?:alembic|flask\b.* db)\b/, isSeen: true, needsFirstRead: true },
  { pattern: /\b(?:goose|prisma\S* migrate)\b/, isSeen: false, needsFirstRead: false },
  { pattern: /\b(?:dbmate|(?:rails|rake) db:|supabase\S* (?:db|migration))\b/, isSeen: false, needsFirstRead: true },
];

function toolsOf({ migrations, root, command }: CommandWork, tree: SourceTree): ToolCall[] {
  const text = migrations ? calledCommands(tree, root.path, command.text) : '';
  return toolCalls.filter(({ pattern }) => pattern.test(text));
}

/** The one PostgreSQL URL that a migration command is about to use, or undefined if that is unknown. */
export const expectedUrl = (work: CommandWork, tree: SourceTree): string | undefined =>
  work.migrations && (work.connectsTo || toolsOf(work, tree).length > 0) ? soleUrl(work) : undefined;

/** The one PostgreSQL URL that a successful command has used, or undefined if that is unknown. */
export const migratedUrl = (work: CommandWork, tree: SourceTree, hasConnected: boolean): string | undefined =>
  hasConnected || toolsOf(work, tree).some(({ isSeen }) => !isSeen) ? soleUrl(work) : undefined;

/** The database whose table must be read before the command, because its rows do not say when they were written. */
export const urlToReadFirst = (work: CommandWork, tree: SourceTree): string | undefined =>
  toolsOf(work, tree).some(({ needsFirstRead }) => needsFirstRead) ? soleUrl(work) : undefined;

function soleUrl({ connectsTo, command }: CommandWork): string | undefined {
  const isUrl = (value: string): boolean => /^postgres(ql)?:/.test(value);
  const named = connectsTo?.map((name) => command.environment[name]);
  const [url = '', ...others] = new Set(named ?? Object.values(command.environment).filter(isUrl));
  return others.length === 0 && isUrl(url) ? url : undefined;
}
