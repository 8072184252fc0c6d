import { flagWords } from '../../../advice/command.ts';
import { topicOfRun } from '../../../advice/reader.ts';
import type { Step } from '../../../errors/advice.ts';
import type { Problem } from '../../../errors/error.ts';
import type { RunReport } from '../../../model/run/report.ts';
import type { Run } from '../../../model/run/run.ts';
import { refusedCommandText } from '../../../render/github/refused-command.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { postComment } from '../outbox/outbox-comment.ts';
import { tryPublish } from '../outbox/published.ts';

/**
 * Answers a comment whose run was superseded before its first line, since the newer run does not do what it asked.
 * Returns false if the answer could not be stored.
 */
export async function showDroppedCommand(ports: Ports, run: Run, report: RunReport): Promise<boolean> {
  const { pullRequest, request, plan, environment } = run;
  const step = lineCommandOf(run);
  const isDropped = report.status === 'superseded' && report.lines.length === 0;
  if (!isDropped || !step || pullRequest === undefined || request.triggeredBy === undefined) return true;
  const problem: Problem = {
    code: 'SUPERSEDED',
    message: report.problem?.message ?? 'A newer run came first.',
    next: [{ ...step, when: 'If you still need it', how: 'again' }],
  };
  const asked =
    step.verb === 'apply' ? ['apply', ...flagWords(step.flags ?? {})].join(' ') : `${step.verb} ${step.line}`;
  const about = { ...topicOfRun(run), amongPlans: true, takesLineComments: true };
  const text = refusedCommandText(
    { author: request.triggeredBy, asked, problem, about, place: { plan, environment } },
    true,
  );
  const marker = `<!-- lockkeeper dropped command: ${run.id} -->`;
  return tryPublish(ports, run, () =>
    postComment(ports, run.repository, pullRequest, { marker, body: `${marker}\n${text}` }, run.id),
  );
}

function lineCommandOf({ request: { options } }: Run): Step | undefined {
  const { recreate = [], reconcile, adopt, accept } = options;
  if (recreate.length > 1) return { verb: 'apply', flags: { recreate } };
  const steps: Step[] = [
    { verb: 'recreate', line: recreate[0] },
    { verb: 'reconcile', line: Array.isArray(reconcile) ? reconcile[0] : undefined },
    { verb: 'adopt', line: adopt },
    { verb: 'accept', line: accept },
  ];
  return steps.find(({ line }) => line !== undefined);
}
