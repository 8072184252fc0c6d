import type { RunReport } from '../../../shared/model/run/report.ts';
import { storedToolOutput } from '../../../shared/model/run/run-line.ts';
import { readRunLine } from '../../../shared/store/runs/run-store.ts';
import type { Backend } from '../backends/backend.ts';
import type { CommandResult } from '../model/result.ts';
import type { Store } from '../model/session.ts';
import { printable, readEncrypted } from '../output/tool-text.ts';

const [maxLines, maxCharacters] = [20, 4000];

/** Adds the end of each failed command's output. A user who may not read tool output still has the line's hint. */
export async function withFailedCommands(result: CommandResult, backend: Backend): Promise<CommandResult> {
  const { report } = result;
  const failed = report?.lines.filter(({ adapter, problem }) => adapter === 'command' && problem) ?? [];
  if (!report || failed.length === 0) return result;
  const ends = await backend
    .read(({ store }) => Promise.all(failed.map(({ id }) => endOfOutput(store, report, id))))
    .catch(() => []);
  return { ...result, commandOutput: ends.join('') };
}

async function endOfOutput(store: Store, { run }: RunReport, line: string): Promise<string> {
  const found = await readRunLine(store.table, run, line);
  const text = await readEncrypted(store, found && storedToolOutput(found)?.toolOutput);
  if (!text) return '';
  const end = printable(text.toString('utf8')).trimEnd().slice(-maxCharacters).split('\n').slice(-maxLines);
  return `\nEnd of the output of line ${line}:\n${end.map((one) => `  | ${one}\n`).join('')}`;
}
