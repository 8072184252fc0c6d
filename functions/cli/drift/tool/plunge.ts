import { readPlungeResource, readPlungeStream } from '../../../../shared/drift/readers/plunge-stream.ts';
import { driftArgs } from '../../../../shared/iac/plunge/commands.ts';
import { inputBytes } from '../../../../shared/json/input-bytes.ts';
import { UnreadableError } from '../../../../shared/json/unreadable.ts';
import { launchProblem, notObserved } from './not-observed.ts';
import type { ToolRead, ToolReadResult } from './tool-read.ts';

const of = { engine: 'plunge', read: 'refresh' } as const;

/** Runs `plunge drift` for one resource or the whole project. Based on a description of plunge; not tested against the real tool. */
export async function readPlunge(request: ToolRead): Promise<ToolReadResult> {
  const { call, context, line, resource } = request;
  const ended = await call(driftArgs(line.root.stack ?? '', resource), {}, 'plunge');
  const fault = launchProblem('plunge', ended.end);
  if (fault !== undefined) return notObserved(request, of, 'cannot-read', fault);
  if (ended.end !== 'output' && ended.end !== 'failed')
    return notObserved(request, of, 'read-failed', '`plunge drift` ended abnormally.');
  try {
    const bytes = inputBytes(ended.bytes);
    if (resource !== undefined) return { ...of, records: [readPlungeResource(bytes, resource, context)], notes: [] };
    const { records, notes } = readPlungeStream(bytes, context);
    return { ...of, records, notes };
  } catch (error) {
    if (!(error instanceof UnreadableError)) throw error;
    return notObserved(request, of, 'read-failed', `Cannot parse the output of \`plunge drift\`: ${error.says}.`);
  }
}
