import { readStateReport, sendAnswer } from '../../iac/jobs/state-report.ts';
import { isJobOpen } from '../../model/iac/tool-record.ts';
import { stateLimits } from './finish-apply.ts';
import { requireToolPorts } from './job/job.ts';
import { acceptState } from './state/accept-state.ts';
import type { StackApplyContext } from './state/record.ts';

/**
 * Judges the state that the line's running job has asked about, and lets the job go on if it is accepted. The ledger is written first. If the
 * state is refused or the answer is lost, the job ends without writing, and its outcome is judged in the same way.
 */
export async function answerJob(job: StackApplyContext): Promise<void> {
  const { ports, run, line, ledger } = job;
  const record = ledger.external;
  // An earlier run's job, which this line is waiting to stop, gets no answer.
  if (!isJobOpen(record) || record.run !== run.id || record.round !== line.round) return;
  const { objects } = requireToolPorts(ports);
  const found = await readStateReport(objects, record);
  if (!found) return;
  const judged = run.progress.stopping ? undefined : await acceptState(job, found);
  // mutation-point: stack.answer-only-accepted
  await sendAnswer(objects, record, judged && !judged.problem ? stateLimits(judged.job) : {});
}
