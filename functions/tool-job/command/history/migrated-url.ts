import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';

/** These connect outside Node.js and Python, where `connects_to` sees nothing. */
const unseenTool = /\b(?:goose|dbmate|prisma\S* migrate|(?:rails|rake) db:|supabase\S* (?:db|migration))\b/;

/** The one PostgreSQL URL that a successful command has used, or undefined if that is unknown. */
export function migratedUrl({ connectsTo, command }: CommandWork, hasConnected: boolean): string | undefined {
  if (!hasConnected && !unseenTool.test([command.text].flat().join(' '))) return undefined;
  const isUrl = (value: string): boolean => /^postgres(ql)?:/.test(value);
  const named = connectsTo?.map((name) => command.environment[name]);
  const [url = '', ...others] = new Set(named ?? Object.values(command.environment).filter(isUrl));
  return others.length === 0 && isUrl(url) ? url : undefined;
}
