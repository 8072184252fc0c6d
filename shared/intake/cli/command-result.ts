import type { CommandRecord } from '../../../events/command-record.ts';
import type { RetireCommand } from '../../../events/retire-command.ts';
import { readerAt, type Topic } from '../../advice/reader.ts';
import { spellProblem } from '../../advice/sentences.ts';
import { hasOwnAdvice, type Problem } from '../../errors/error.ts';
import { equal } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { commandKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

export type CommandResult =
  Pick<CommandRecord, 'run' | 'held' | 'tested'> | Pick<RetireCommand, 'retired'> | { readonly problem: Problem };

/** The first result written wins. Released CLIs reject a problem with steps, so they are spelled here. The CLI adds a code's own advice. */
export async function storeCommandResult(
  ports: Pick<Ports, 'table' | 'ids' | 'installation'>,
  id: string,
  status: 'done' | 'died',
  result: CommandResult,
  topic: Topic = {},
): Promise<void> {
  const reader = readerAt({ mode: 'installation', installation: ports.installation }, 'terminal', topic);
  const stored =
    'problem' in result && hasOwnAdvice(result.problem) ? { problem: spellProblem(result.problem, reader) } : result;
  await write(ports, commandKey(id), { set: { status, ...stored }, remove: ['since'] }, equal('status', 'recorded'));
}
