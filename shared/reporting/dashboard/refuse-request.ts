import type { Problem } from '../../errors/error.ts';
import { problemText } from '../../render/github/sections.ts';
import { prose } from '../../render/text/escape.ts';
import { maskProblem } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { DashboardRequest } from '../../store/dashboard/dashboard-request.ts';
import { updateDashboardRequest } from '../../store/dashboard/request-store.ts';

/** Ends a request as refused or expired, and stores the message for the requester. */
export async function refuseDashboardRequest(ports: Ports, request: DashboardRequest, problem: Problem): Promise<void> {
  ports.log.info('dashboard request refused', { repository: request.repository, box: request.box, code: problem.code });
  await updateDashboardRequest(ports, request, { state: problem.code === 'EXPIRED' ? 'expired' : 'refused', say: requestResultText(ports, request, problem) });
}

const checkboxLabels: Readonly<Record<DashboardRequest['box'], string>> = { apply: 'Apply', repair: 'Repair', rescan: 'Rescan all' };

/** Formats a problem for the requester as masked Markdown. */
export function requestResultText(ports: Pick<Ports, 'redactor'>, { box, plan, environment, line }: DashboardRequest, problem: Problem): string {
  const where = box === 'rescan' ? '' : ` of ${line === undefined ? '' : `stack **${prose(line)}** of `}**${prose(plan)}** in **${prose(environment)}**`;
  return `${checkboxLabels[box]}${where}: ${problemText(maskProblem(ports, problem), false)}`;
}
