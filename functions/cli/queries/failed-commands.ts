import { storedToolOutput } from '../../../shared/model/run/lines/run-line.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';
import { outputEnd, outputText } from '../../../shared/redact/output-end.ts';
import { failedCommandsOf, type OutputEnd, readShownOutputs } from '../../../shared/store/runs/lines/shown-output.ts';
import { readRunLine } from '../../../shared/store/runs/run-store.ts';
import type { Store } from '../../queries/reader.ts';
import { type CommandResult, reportsOf } from '../../queries/result.ts';
import { readEncrypted } from '../../queries/tool-text.ts';
import type { Backend } from '../backends/backend.ts';
import { inCi } from '../checkout/git/ci-variables.ts';
import type { Context } from '../model/context.ts';

/**
 * Adds the end of each failed command's output. Others read a CI job's log, so it gets only what the policy shows, and on stderr,
 * because stdout may become a comment. A user who may not read the output still has the line's hint.
 */
export async function withFailedCommands(
  result: CommandResult,
  backend: Backend,
  environment: Context['environment'],
): Promise<CommandResult> {
  const reports = reportsOf(result).filter((report) => failedCommandsOf(report).length > 0);
  if (reports.length === 0) return result;
  const read = inCi(environment) ? readShownOutputs : readOwnOutputs;
  async function textsOf(store: Store, report: RunReport): Promise<string[]> {
    const where = reports.length > 1 ? ` (${report.scope}, plan ${report.plan.name})` : '';
    return (await read(store, report)).map((end) => outputText(end, where));
  }
  const texts = await backend
    .read(({ store }) => Promise.all(reports.map((report) => textsOf(store, report))))
    .catch(() => []);
  return inCi(environment) ? withNotes(result, texts.flat()) : { ...result, commandOutput: texts.flat().join('') };
}

async function readOwnOutputs(store: Store, report: RunReport): Promise<OutputEnd[]> {
  const ends = failedCommandsOf(report).map(async (line) => {
    const found = await readRunLine(store.table, report.run, line);
    const text = await readEncrypted(store, found && storedToolOutput(found)?.toolOutput);
    return text ? [{ line, rows: outputEnd(text.toString('utf8')) }] : [];
  });
  return (await Promise.all(ends)).flat();
}

/** `dispatch` returns the result of another command, which has these notes already. */
const withNotes = (result: CommandResult, more: readonly string[]): CommandResult => ({
  ...result,
  diagnostics(screen) {
    const { error, notes = [] } = result.diagnostics?.(screen) ?? {};
    return { error, notes: [...notes, ...more.filter((note) => !notes.includes(note))] };
  },
});
