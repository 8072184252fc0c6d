import { definedFields } from '../../json/defined-fields.ts';
import type { Hotfix } from '../../model/approval/hotfix.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { createRun } from '../../store/runs/create-run.ts';

/** Starts a run that promotion held back again, as a hotfix. Safe to repeat. Returns the new run's id. */
export function startHotfixRun(
  ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids'>,
  { id, request, repository, plan, environment, scope, commit, branch, pullRequest }: Run,
  hotfix: Hotfix,
): Promise<string> {
  const { purpose, options, triggeredBy } = request;
  return createRun(ports, hotfix.start, {
    ...{ repository, plan, environment, scope, commit, branch, purpose, options },
    ...definedFields({ pullRequest, triggeredBy }),
    retryOf: id,
    approval: { hotfixes: [hotfix] },
  });
}
