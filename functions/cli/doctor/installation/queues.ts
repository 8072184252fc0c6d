import type { Remedies } from '../../backends/remote/remedies.ts';
import { type Finding, failure, passed } from '../report.ts';
import type { Probes } from './probes.ts';

const sections = { control: 'dead-control-steps', lines: 'dead-lines' } as const;
const outputsOf = {
  control: ['ControlQueueUrl', 'ControlDeadLetterQueueUrl'],
  lines: ['LinesQueueUrl', 'LinesDeadLetterQueueUrl'],
} as const;

/** Checks that a queue and its dead-letter queue have consumers, and that there are no dead letters. */
export async function queueFindings(
  probes: Pick<Probes, 'depth' | 'mappingState'>,
  queue: 'control' | 'lines',
  outputs: Readonly<Record<string, string>>,
  remedies: Remedies,
): Promise<Finding[]> {
  const [live, dead] = outputsOf[queue].map((name) => String(outputs[name])) as [string, string];
  const states = [
    [`${queue} queue`, await probes.mappingState(live)],
    [`dead letters of ${queue}`, await probes.mappingState(dead)],
  ] as const;
  const disabled = states
    .filter(([, state]) => !isEnabled(state))
    .map(([check, state]) => disabledFinding(check, state, remedies));
  return disabled.length > 0 ? disabled : [deadLetterFinding(queue, await probes.depth(dead))];
}

/** Transitional states count as enabled. */
const isEnabled = (state: string | undefined): boolean =>
  ['Enabled', 'Enabling', 'Creating', 'Updating'].includes(state ?? '');

function disabledFinding(check: string, state: string | undefined, remedies: Remedies): Finding {
  if (state === undefined) return failure(check, 'the queue has no event source mapping', ...remedies.revertDrift);
  const remedy =
    'Enable it: `aws lambda list-event-source-mappings`, then `aws lambda update-event-source-mapping --uuid … --enabled`.';
  return failure(check, `the event source mapping is ${state.toLowerCase()}`, remedy);
}

function deadLetterFinding(
  queue: 'control' | 'lines',
  { visible, inFlight }: Awaited<ReturnType<Probes['depth']>>,
): Finding {
  const count = visible + inFlight;
  if (count === 0) return passed(`${queue} queue`, 'consumer enabled; no dead letters');
  const remedy = `See docs/guides/runbook.md, section ${sections[queue]}.`;
  return failure(`${queue} queue`, `${count} dead ${count === 1 ? 'letter' : 'letters'}`, remedy);
}
