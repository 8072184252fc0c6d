/** The notification `run.waiting`: a run has stopped until a person acts. */
import { definedFields } from '../../../json/defined-fields.ts';
import type { RunLine } from '../../../model/run/lines/run-line.ts';
import type { RunReport } from '../../../model/run/report.ts';
import type { Run } from '../../../model/run/run.ts';
import { runScope } from '../../../model/run/run-scope.ts';
import { waitNotice } from '../../../render/notice.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { aboutRun, eventIdOf } from './announce.ts';
import { queueNotification } from './notification.ts';
import { hasReceivers } from './run-settled.ts';

const manualStep = { topic: 'approval', reason: 'manual-step' } as const;
const interruptedCommand = { topic: 'failed', reason: 'interrupted-command' } as const;

/** Sends each step once for a commit, however many rounds or repeated jobs wait for it. */
export async function notifyWaits(ports: Ports, run: Run, report: RunReport, lines: readonly RunLine[]): Promise<void> {
  for (const line of report.lines.filter(({ status, manual }) => status === 'waiting' && manual)) {
    const { topic, reason } = line.problem?.code === 'COMMAND_INTERRUPTED' ? interruptedCommand : manualStep;
    if (!(await hasReceivers(ports, run, report, topic))) continue;
    const type = 'run.waiting';
    const step = lines.find(({ spec }) => spec.id === line.id)?.result?.manual?.shown;
    const id = eventIdOf(type, [runScope(run), run.commit, line.id, JSON.stringify(step ?? null)]);
    const detail = { id, ...aboutRun(ports, run), line: line.id, reason };
    const shown = { ...ports.redactor.maskJson(report), ...definedFields({ installation: ports.installation }) };
    const notice = waitNotice(shown, line.id, run.request.triggeredBy);
    await queueNotification(ports, run, { topic, event: { type, detail }, notice });
  }
}
