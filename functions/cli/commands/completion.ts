import type { CommandResult } from '../../queries/result.ts';
import { completionScripts } from '../completion/scripts.ts';
import type { Input } from '../model/input.ts';

export function completionCommand({ shell }: Input<'shell'>): CommandResult {
  const script = completionScripts[shell];
  return { exit: 0, document: { shell, script }, text: () => script, verbatim: true };
}
