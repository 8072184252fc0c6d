import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { refusedCommandText } from '../../render/github/refused-command.ts';
import { commentFlags } from '../../render/text/comment-flags.ts';
import type { Ports } from '../../runtime/ports.ts';
import { postComment } from './outbox-comment.ts';
import { tryPublish } from './published.ts';

/**
 * Answers a comment whose run was superseded before its first line, since the newer run does not do what it asked.
 * Returns false if the answer could not be stored.
 */
export async function showDroppedCommand(ports: Ports, run: Run, report: RunReport): Promise<boolean> {
  const { pullRequest, request, plan, environment } = run;
  const asked = lineCommandOf(run);
  const isDropped = report.status === 'superseded' && report.lines.length === 0;
  if (!isDropped || !asked || pullRequest === undefined || request.triggeredBy === undefined) return true;
  const problem = {
    code: 'SUPERSEDED',
    message: report.problem?.message ?? 'A newer run came first.',
    hint: `Comment \`/lockkeeper ${asked}${commentFlags({ environment, plan: plan.path, amongPlans: true })}\` again if you still need it.`,
  } as const;
  const text = refusedCommandText({ author: request.triggeredBy, asked, problem, place: { plan, environment } }, true);
  const marker = `<!-- lockkeeper dropped command: ${run.id} -->`;
  return tryPublish(ports, run, () =>
    postComment(ports, run.repository, pullRequest, { marker, body: `${marker}\n${text}` }, run.id),
  );
}

function lineCommandOf({ request: { options } }: Run): string | undefined {
  const { recreate, reconcile, adopt, accept } = options;
  if (recreate && recreate.length > 1) return ['apply', ...recreate].join(' --recreate ');
  const lines = {
    recreate: recreate?.[0],
    reconcile: Array.isArray(reconcile) ? reconcile[0] : undefined,
    adopt,
    accept,
  };
  const [verb, line] = Object.entries(lines).find(([, one]) => one !== undefined) ?? [];
  return verb && `${verb} ${line}`;
}
