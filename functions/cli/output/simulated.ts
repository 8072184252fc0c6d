import type { RunReport } from '../../../shared/model/run/report.ts';
import type { CommandResult } from '../../queries/result.ts';

const notice = 'Simulated: no real provider was called.';

/** Whether no line applied to the environment, or a stack was refused. */
export const simulatedNothing = ({ status, lines }: RunReport): boolean =>
  (status === 'complete' && lines.length === 0) || lines.some(({ problem }) => problem?.code === 'STACK_NOT_SIMULATED');

/** Marks a result of `--sim`. Only a run's text gets the notice; other output may be parsed, so it goes to stderr. */
export function markSimulated(result: CommandResult): CommandResult {
  const marked = { ...result, document: { ...result.document, simulated: true } };
  const remains = result.report?.notUndone.length ? ' Nothing that is listed as not undone really happened.' : '';
  if (result.report) return { ...marked, text: (screen) => `${result.text(screen)}${notice}${remains}\n` };
  return {
    ...marked,
    diagnostics(screen) {
      const { error, notes = [] } = result.diagnostics?.(screen) ?? {};
      return { error, notes: [...notes, notice] };
    },
  };
}
