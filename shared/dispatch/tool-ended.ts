import type { ToolEndedMessage } from '../../events/control/control-message.ts';
import { tokenVariable } from '../iac/jobs/job-environment.ts';
import { parseToolToken } from '../iac/jobs/tool-token.ts';
import type { Ports } from '../runtime/ports.ts';
import { queueLines } from '../store/runs/phase.ts';
import { readIntactLines, readIntactRun } from '../store/runs/run-store.ts';

/** Queues a line as soon as its tool job ends. This only saves a polling delay: the line worker relies on its record and the mailbox, not on this event. */
export async function handleToolEnded(
  ports: Pick<Ports, 'table' | 'queues'>,
  { variables }: ToolEndedMessage,
): Promise<void> {
  const owner = parseToolToken(variables.find(({ name }) => name === tokenVariable)?.value ?? '');
  const run = owner && (await readIntactRun(ports.table, owner.run));
  if (!run) return;
  const line = (await readIntactLines(ports.table, run.id)).find(
    ({ spec, round, phase }) => spec.order === owner?.order && round === run.round && phase === run.phase,
  );
  if (line) await queueLines(ports, run, [line.spec.id]);
}
